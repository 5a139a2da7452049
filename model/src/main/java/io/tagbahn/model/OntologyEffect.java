// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.ArrayList;
import java.util.List;

/**
 * The effect that a document would have on the registered tags.
 *
 * @param tagsGaining number of tags whose set of matching concepts grows
 * @param tagsLosing number of tags whose set of matching concepts shrinks; a tag can count in both
 * @param examples a few human-readable examples
 */
public record OntologyEffect(int tagsGaining, int tagsLosing, List<String> examples) {

    /** Maximum number of examples. */
    public static final int EXAMPLES_MAX = 10;

    /** No change. */
    public static final OntologyEffect NONE = new OntologyEffect(0, 0, List.of());

    public OntologyEffect {
        examples = List.copyOf(examples);
    }

    /** Adds the effect on a disjoint set of tags. */
    public OntologyEffect plus(OntologyEffect other) {
        List<String> both = new ArrayList<>(examples);
        for (String example : other.examples) {
            if (both.size() < EXAMPLES_MAX) {
                both.add(example);
            }
        }
        return new OntologyEffect(tagsGaining + other.tagsGaining, tagsLosing + other.tagsLosing, both);
    }
}
