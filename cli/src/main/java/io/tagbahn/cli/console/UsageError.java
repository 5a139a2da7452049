// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.console;

import java.time.Duration;
import java.util.Locale;

/** A usage error that the option parser cannot detect. The message says how to fix it. */
public final class UsageError extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public UsageError(String message) {
        super(message, null, false, false);
    }

    /** Returns the refusal of a destructive command whose target comes from a blank environment variable. */
    public static UsageError blankVariable(String variable, String option) {
        return new UsageError("the environment variable " + variable + " is empty, and this command can delete or"
                + " replace data; give it a value, pass " + option + ", or unset it to use the default");
    }

    /** Formats a duration for a message, such as {@code 7d}, {@code 25h} or {@code 0.5s}. */
    public static String format(Duration duration) {
        if (duration.toDays() > 1 && duration.equals(Duration.ofDays(duration.toDays()))) {
            return duration.toDays() + "d";
        }
        return duration.toString().substring("PT".length()).toLowerCase(Locale.ROOT);
    }
}
