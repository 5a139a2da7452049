// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference.explain;

import java.util.function.Supplier;

/**
 * Something that is true of an instance, as the predicate of a sentence. Instances with the same claim share one sentence,
 * which has the detail of the first.
 *
 * @param claim such as "is draining"
 * @param detail follows the claim, and starts with its own punctuation; computed only if it is shown
 */
public record Fact(String claim, Supplier<String> detail) {

    public static Fact of(String claim) {
        return new Fact(claim, () -> "");
    }

    /** @param reason is left out if it is empty */
    public static Fact of(String claim, String reason) {
        return new Fact(claim, () -> reason.isEmpty() ? "" : ": " + reason);
    }
}
