// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.bench;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.model.NotReady;
import java.time.Duration;

/** A progress bar with the estimated remaining time, on standard error. */
final class ProgressLine {

    private static final int BAR_CHARS = 30;

    /** Below this fraction, the elapsed time is too short for an estimate. */
    private static final double ESTIMATE_SHARE_MIN = 0.005;

    private final Environment environment;
    private final long startNanos;
    private final boolean overwriting;
    private String last = "";
    private int lastChars;
    private boolean isLineOpen;

    ProgressLine(Environment environment) {
        this.environment = environment;
        this.startNanos = environment.nanos().getAsLong();
        this.overwriting = environment.errIsTerminal().getAsBoolean()
                && !environment.variable("TERM").orElse("dumb").equals("dumb");
    }

    /**
     * Updates the progress bar.
     *
     * @param share the completed fraction, from 0 to 1
     * @param now the current step
     * @throws NotReady if the command was interrupted
     */
    void at(double share, String now) {
        environment.stop().check();
        if (!overwriting && now.equals(last) && share < 1) {
            return; // without a terminal, print only when the step changes
        }
        last = now;
        int full = (int) (share * BAR_CHARS);
        String line = "[" + "#".repeat(full) + ".".repeat(BAR_CHARS - full) + "] " + left(share) + "  " + now;
        if (!overwriting) {
            environment.err().println(line);
        } else {
            environment.err().print("\r" + line + " ".repeat(Math.max(0, lastChars - line.length())));
            lastChars = line.length();
            isLineOpen = true;
            if (share >= 1) {
                endLine();
            }
        }
        environment.err().flush();
    }

    /** Ends the line of the bar, so that a message can follow it. */
    void endLine() {
        if (isLineOpen) {
            environment.err().println();
            isLineOpen = false;
        }
    }

    private String left(double share) {
        if (share < ESTIMATE_SHARE_MIN) {
            return "      ";
        }
        double spentNanos = environment.nanos().getAsLong() - startNanos;
        Duration left = Duration.ofNanos((long) (spentNanos * (1 - share) / share));
        return left.toMinutes() > 0
                ? "%d min %02d s left".formatted(left.toMinutes(), left.toSecondsPart())
                : "%d s left".formatted(left.toSeconds());
    }
}
