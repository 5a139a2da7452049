// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import io.tagbahn.model.Iri;
import io.tagbahn.model.Statement;
import io.tagbahn.model.TagWarning;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Warns about statements that conflict with a property's domain or range. Such statements are still registered, and
 * match as usual.
 */
final class DomainRangeCheck {

    private DomainRangeCheck() {}

    static List<TagWarning> of(TermClosure closure, Statement statement) {
        List<TagWarning> found = new ArrayList<>();
        String property = statement.predicate().value();
        Set<String> domains = closure.domains(property);
        if (!domains.isEmpty() && isOutside(closure, statement.subject(), domains)) {
            found.add(new TagWarning(
                    statement.spelling(),
                    statement.subject() + " is not a " + listed(domains) + ", the domain of " + statement.predicate()
                            + " (rdfs:domain)"));
        }
        Set<String> ranges = closure.ranges(property);
        if (!ranges.isEmpty() && statement.object() instanceof Iri object && isOutside(closure, object, ranges)) {
            found.add(new TagWarning(
                    statement.spelling(),
                    object + " is not a " + listed(ranges) + ", the range of " + statement.predicate()
                            + " (rdfs:range)"));
        }
        return found;
    }

    /** Returns true if a known term is unrelated to all the classes: not equal, narrower, broader or an instance. */
    private static boolean isOutside(TermClosure closure, Iri term, Set<String> classes) {
        if (!closure.knows(term)) {
            return false; // unknown terms get their own warning
        }
        Set<String> answered = closure.matchedBy(term);
        for (String named : classes) {
            if (Vocabulary.isReserved(named) || answered.contains("<" + named + ">")) {
                return false;
            }
            // A broader term is no conflict: some works may be books.
            if (closure.matchedBy(new Iri(named)).contains(term.ntriples())) {
                return false;
            }
        }
        return true;
    }

    static String listed(Set<String> classes) {
        return classes.stream()
                .sorted()
                .limit(3)
                .map(name -> "<" + name + ">")
                .reduce((one, other) -> one + " or " + other)
                .orElse("");
    }
}
