// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.access;

import io.tagbahn.model.Iri;
import io.tagbahn.model.TagPattern;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.semantics.internal.closure.Concepts;
import io.tagbahn.semantics.internal.closure.TermClosure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the limits of a new token that are valid but probably match nothing. */
public final class RuleWarnings {

    private RuleWarnings() {}

    /** Warns of each value that looks like a pattern. Limits have no wildcards. */
    public static List<String> ofWildcards(TokenLimits limits) {
        List<String> warnings = new ArrayList<>();
        addWildcards(warnings, "name", limits.names(), "name-prefix");
        addWildcards(warnings, "name-prefix", limits.namePrefixes(), "name-prefix");
        addWildcards(warnings, "tag", limits.tags(), "tag-prefix");
        addWildcards(warnings, "tag-prefix", limits.tagPrefixes(), "tag-prefix");
        return warnings;
    }

    private static void addWildcards(List<String> warnings, String key, List<String> values, String prefixKey) {
        for (String value : values) {
            int star = value.indexOf('*');
            if (star >= 0) {
                String fix = star == 0
                        ? "list each value, or leave the limit out to allow all"
                        : "did you mean " + prefixKey + "=" + Permissions.abbreviate(value.substring(0, star)) + "?";
                warnings.add("the * in " + key + "=" + Permissions.abbreviate(value) + " is not a wildcard; " + fix);
            }
        }
    }

    /**
     * Warns of each former name, and of each concept that no ontology knows. That is no error, because its ontology may be
     * loaded later.
     */
    public static List<String> ofConcepts(TokenLimits limits, TermClosure closure) {
        List<String> warnings = new ArrayList<>();
        for (Iri concept : limits.concepts()) {
            closure.concepts().deprecation(concept).ifPresent(warnings::add);
            // The limits hold prefix:name beside its expansion, and only the expansion has to be known.
            boolean isExpanded = closure.concepts()
                            .resolveBriefly(new TagPattern.Concept(concept))
                            .size()
                    > 1;
            if (!isExpanded && !closure.knows(concept)) {
                warnings.add("no ontology knows the concept " + Permissions.abbreviate(concept.value())
                        + ", so the limit covers only a tag of exactly that spelling"
                        + closest(concept, closure)
                                .map(name -> "; did you mean '" + name + "'?")
                                .orElse(""));
            }
        }
        return warnings;
    }

    private static Optional<String> closest(Iri unknown, TermClosure closure) {
        Concepts concepts = closure.concepts();
        return closure.probablyMeant(unknown)
                .map(concepts::nameOf)
                .or(() -> concepts.closest(Concepts.shortName(unknown)).stream().findFirst());
    }
}
