// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router;

import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.Tag;

/** Parses the ways to name a target. Each method throws {@link InvalidArgument} if the text is not of its kind. */
public final class Targets {

    private Targets() {}

    public static CallTarget service(String name) {
        try {
            return CallTarget.named(name);
        } catch (InvalidServiceName e) {
            throw new InvalidArgument("service", String.valueOf(e.getMessage()));
        }
    }

    /** Targets the instances with exactly this tag. */
    public static CallTarget tag(String tag) {
        return CallTarget.tagged(Tag.parse(tag).spelling());
    }

    /** Targets the instances that offer the concept or a more specific one. */
    public static CallTarget concept(String concept) {
        return CallTarget.concept(concept);
    }

    /** Targets the instances with a tag that implies the statement, whose terms may be {@code *}. */
    public static CallTarget statement(String statement) {
        return CallTarget.concept(statement);
    }
}
