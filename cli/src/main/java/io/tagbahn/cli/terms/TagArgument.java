// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.terms;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Tag;

/** Parses a tag given on the command line. */
public final class TagArgument {

    private TagArgument() {}

    /** @throws InvalidArgument if the tag is invalid; the message quotes it */
    public static Tag parse(String text, TermExpander terms) {
        try {
            return Tag.parse(terms.tag(text));
        } catch (InvalidArgument e) {
            throw e.at("tag '" + text + "'");
        }
    }
}
