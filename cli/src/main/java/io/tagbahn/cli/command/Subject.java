// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.UsageError;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What a command acts on, which may be given as an argument or with an option. */
final class Subject {

    private Subject() {}

    /** @throws UsageError if both are given */
    static Optional<String> of(@Nullable String argument, String option, @Nullable String value) {
        if (argument != null && value != null) {
            throw new UsageError("unexpected argument '" + argument + "', because " + option + " is given too");
        }
        return Optional.ofNullable(argument != null ? argument : value);
    }
}
