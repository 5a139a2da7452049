// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.testsupport;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Sets Awaitility's defaults before any test runs. Most conditions hold at once or within milliseconds, so the first polls
 * are quick. Later polls slow down to leave the CPU to the code under test, and the timeout allows for a busy machine.
 */
public final class PollingDefaults implements LauncherSessionListener {

    private static final long INTERVAL_STEP_MILLIS = 5;
    private static final long INTERVAL_MILLIS_MAX = 100;

    /** JUnit's service loader calls this constructor. */
    public PollingDefaults() {}

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        Awaitility.setDefaultPollDelay(Duration.ZERO);
        Awaitility.setDefaultPollInterval(
                (polls, previous) -> Duration.ofMillis(Math.min(INTERVAL_MILLIS_MAX, polls * INTERVAL_STEP_MILLIS)));
        Awaitility.setDefaultTimeout(Timeouts.PATIENCE);
    }
}
