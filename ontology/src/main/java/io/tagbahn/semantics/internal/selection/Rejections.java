// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import io.tagbahn.semantics.internal.query.Rejection;
import java.util.List;
import java.util.Optional;

/**
 * Why providers have no row in the result of a selector's query.
 *
 * @param providers those that meet the most conditions first; the rank of each is its position in {@code reasons}
 * @param ofOthers applies to each provider that has no row and is not listed, because it meets no condition
 * @param lastCondition the condition that removes the last providers, if the query has no row
 */
public record Rejections(
        Providers providers, List<Rejection> reasons, Rejection ofOthers, Optional<String> lastCondition) {

    /** Says why the query has no row, or nothing if it has one. */
    public Optional<String> sentence() {
        return lastCondition.map(last -> "no provider is left after " + last);
    }
}
