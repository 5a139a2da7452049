// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import io.tagbahn.model.Iri;
import io.tagbahn.model.Literal;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagWarning;
import io.tagbahn.model.Term;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.description.DescriptionText;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.shapes.ShapeText;
import io.tagbahn.semantics.internal.view.CanonicalTerms;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Warns about the values in one registration that conflict with a range or a functional property. Each property gets
 * one warning of a kind, because a price list repeats its mistake in every row.
 */
final class ValueCheck {

    /** A node runs this check on an event loop. */
    private static final int TAGS_MAX = 1_000;

    private static final String FUNCTIONAL = Facts.OWL + "FunctionalProperty";
    private static final List<String> INTEGERS = List.of(Facts.XSD + "integer");
    private static final Pattern FRACTION = Pattern.compile("\\.0*+[1-9]\\d*+$");

    private final TermClosure closure;
    private final Collection<Tag> tags;
    private final Map<List<Object>, TagWarning> found = new LinkedHashMap<>();
    private final Map<List<Iri>, Term> firstValues = new HashMap<>();
    private final Set<Iri> subjects = new HashSet<>();

    ValueCheck(TermClosure closure, Collection<Tag> tags) {
        this.closure = closure;
        this.tags = tags;
    }

    List<TagWarning> warnings() {
        boolean hasFunctional = closure.node(FUNCTIONAL) >= 0;
        for (Tag tag : tags.stream().limit(TAGS_MAX).toList()) {
            if (tag instanceof Statement fact) {
                checkRange(fact, closure.ranges(fact.predicate().value()));
                if (hasFunctional && closure.isUnder(fact.predicate().value(), FUNCTIONAL)) {
                    checkSingle(fact);
                }
            }
        }
        return List.copyOf(found.values());
    }

    private void checkSingle(Statement fact) {
        Term first = firstValues.putIfAbsent(List.of(fact.subject(), fact.predicate()), fact.object());
        if (first != null && !first.equals(fact.object())) {
            warn(fact, "is a second value", "which allows one (owl:FunctionalProperty); the first is " + shown(first));
        }
    }

    private void checkRange(Statement fact, Set<String> ranges) {
        if (ranges.isEmpty()) {
            return;
        }
        String problem = "";
        if (fact.object() instanceof Literal value) {
            if (ranges.stream().noneMatch(range -> admits(range, value))) {
                problem = ranges.stream().anyMatch(ValueCheck::isDatatype)
                        ? "has the wrong datatype"
                        : "is a literal in place of an IRI";
            }
        } else if (ranges.stream().allMatch(range -> isDatatype(range) && !range.endsWith("anyURI"))) {
            problem = "is a resource in place of a literal";
        } else if (isUnknown((Iri) fact.object(), ranges)) {
            problem = "is an unknown value";
        }
        if (!problem.isEmpty()) {
            warn(fact, problem, "whose range is " + DomainRangeCheck.listed(ranges) + " (rdfs:range)");
        }
    }

    private static boolean isDatatype(String range) {
        return range.startsWith(Facts.XSD);
    }

    /** Datatypes whose values a selector can compare count as one. Schema.org allows text for every property. */
    private boolean admits(String range, Literal value) {
        String datatype = value.datatype().value();
        if (!isDatatype(range)) {
            return Vocabulary.isReserved(range)
                    || Facts.isOfSchemaOrg(range)
                    || range.equals(datatype)
                    || !closure.defines(range)
                    || closure.isUnder(range, Facts.RDFS + "Datatype");
        }
        List<String> allowed = CanonicalTerms.datatypesOf(range);
        return Facts.isOfSchemaOrg(datatype)
                || (!Collections.disjoint(
                                allowed,
                                CanonicalTerms.datatypesOf(
                                        value.language().isPresent() ? Facts.XSD + "string" : datatype))
                        && !(allowed.equals(INTEGERS)
                                && FRACTION.matcher(value.lexical()).find()));
    }

    /**
     * A value must be known only if the ontologies list members of the range, and the registration does not describe
     * it.
     */
    private boolean isUnknown(Iri value, Set<String> ranges) {
        if (closure.knows(value)
                || OwnedIri.isOwned(value)
                || closure.probablyMeant(value).isPresent() // a misspelling has its own warning
                || !ranges.stream().allMatch(range -> hasMembers(range, value))) {
            return false;
        }
        if (subjects.isEmpty()) {
            tags.stream().filter(Statement.class::isInstance).forEach(tag -> subjects.add(((Statement) tag).subject()));
        }
        return !subjects.contains(value);
    }

    private boolean hasMembers(String range, Iri value) {
        return Vocabulary.namespace(range).equals(Vocabulary.namespace(value.value()))
                && closure.coversOthers(new Iri(range));
    }

    private void warn(Statement fact, String problem, String rule) {
        found.computeIfAbsent(
                List.of(fact.predicate(), problem),
                _ -> new TagWarning(
                        fact.spelling(),
                        shown(fact.object()) + " " + problem + " for " + fact.predicate() + ", " + rule));
    }

    private static String shown(Term term) {
        return ShapeText.cut(DescriptionText.withOriginalNames(term.ntriples()));
    }
}
