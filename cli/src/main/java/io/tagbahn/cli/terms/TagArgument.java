// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.terms;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Tag;

/** A tag that was typed. */
public final class TagArgument {

    private TagArgument() {}

    /** @throws InvalidArgument showing the text */
    public static Tag parse(String text, TermExpander terms) {
        try {
            return Tag.parse(terms.tag(text));
        } catch (InvalidArgument e) {
            throw e.at("tag '" + text + "'");
        }
    }
}
