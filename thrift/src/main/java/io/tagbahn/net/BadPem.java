// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import java.nio.file.Path;

/** A certificate or key file is missing, unreadable or invalid. */
public final class BadPem extends Exception {

    private static final long serialVersionUID = 1L;

    BadPem(Path file, String why) {
        super(file + ": " + why);
    }

    BadPem(Path file, int line, String why) {
        super(file + ":" + line + ": " + why);
    }
}
