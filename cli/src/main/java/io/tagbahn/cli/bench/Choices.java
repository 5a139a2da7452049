// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.bench;

import io.tagbahn.cli.console.UsageError;
import java.util.List;

/** Parses the values of options that select from a fixed list. */
final class Choices {

    private Choices() {}

    /** Like {@link #select}, but also accepts {@code none}. */
    static <T> List<T> selectOrNone(String option, List<String> given, List<T> choices) {
        return given.equals(List.of("none")) ? List.of() : select(option, given, choices);
    }

    /** Returns the choices whose {@code toString} was given, in their own order; all of them if none was given. */
    static <T> List<T> select(String option, List<String> given, List<T> choices) {
        List<String> names = choices.stream().map(Object::toString).toList();
        for (String name : given) {
            if (!names.contains(name)) {
                throw new UsageError(option + " must be one of " + String.join(", ", names) + ", got '" + name + "'");
            }
        }
        return choices.stream()
                .filter(choice -> given.isEmpty() || given.contains(String.valueOf(choice)))
                .toList();
    }
}
