// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.testsupport;

import java.util.stream.Stream;

/** Divides the cases of a parameterized test between its own suite, which is the default or the extended one, and the slow suite. */
public final class Suites {

    /** The JUnit tag of a test that calls {@link #split}. Without it, the slow suite would not run its share. */
    public static final String SPLIT = "split";

    private Suites() {}

    /** Returns the first cases in the test's own suite, the others in the slow suite, and all of them if a test is run by name. */
    public static <T> Stream<T> split(int first, Stream<T> cases) {
        return switch (System.getProperty("test.cases", "all")) {
            case "first" -> cases.limit(first);
            case "others" -> cases.skip(first);
            default -> cases;
        };
    }
}
