// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import io.tagbahn.model.Iri;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagWarning;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.description.OwnedIri;
import java.util.ArrayList;
import java.util.List;

/** Finds the likely mistakes in a tag: unknown terms, former names, and conflicts with a domain or range. */
record TagLint(TermClosure closure) {

    List<String> unknownTerms(Tag tag) {
        List<Iri> terms = tag instanceof Statement statement
                ? Facts.writtenTerms(statement)
                : tag instanceof Iri iri ? List.of(iri) : List.of();
        return terms.stream().filter(this::isUnknown).map(Iri::ntriples).toList();
    }

    private boolean isUnknown(Iri term) {
        return closure.hasOntologies() && !closure.knows(term);
    }

    List<TagWarning> warnings(Tag tag, boolean isDescribed) {
        List<TagWarning> found = new ArrayList<>();
        if (tag instanceof Iri iri) {
            warnAbout(tag, iri, found);
        } else if (tag instanceof Statement statement) {
            // A description is full of links and undeclared properties, which are no mistakes.
            boolean mayBeUnknown = (isDescribed || OwnedIri.isOwned(statement.subject()))
                    && !statement.predicate().equals(Statement.RDF_TYPE);
            for (Iri term : Facts.writtenTerms(statement)) {
                if (!mayBeUnknown
                        || closure.knows(term)
                        || closure.probablyMeant(term).isPresent()) {
                    warnAbout(tag, term, found);
                }
            }
            found.addAll(DomainRangeCheck.of(closure, statement));
        } else {
            closure.concepts().namedByTag(tag.spelling()).forEach(concept -> warnAbout(tag, concept, found));
        }
        return found;
    }

    private void warnAbout(Tag tag, Iri term, List<TagWarning> found) {
        if (isUnknown(term)) {
            found.add(new TagWarning(tag.spelling(), closure.unknown(term)));
        }
        closure.concepts().deprecation(term).ifPresent(warning -> found.add(new TagWarning(tag.spelling(), warning)));
    }
}
