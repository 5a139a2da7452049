// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.testsupport;

import java.time.Duration;

/** The timeout that all tests share. It needs no library, so the processes that tests start can use it too. */
public final class Timeouts {

    /** How long a test waits for something that must happen. Only a failing test waits that long. */
    public static final Duration PATIENCE = Duration.ofMinutes(1);

    private Timeouts() {}
}
