// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.matching;

import io.tagbahn.model.Degree;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Match;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPattern;
import io.tagbahn.model.Term;
import io.tagbahn.semantics.internal.closure.Hierarchy;
import io.tagbahn.semantics.internal.closure.Leaves;
import io.tagbahn.semantics.internal.closure.Score;
import io.tagbahn.semantics.internal.closure.TagFacts;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.description.DescriptionText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Builds the explanation of a match: the axioms that lead from the pattern to the tag, position by position. */
final class Explanation {

    private final TermClosure closure;
    private final Degree degree;
    private final List<String> axioms = new ArrayList<>();

    /** The subjects of the steps that a reasoner derived. */
    private final List<String> derivedSubjects = new ArrayList<>();

    private Explanation(TermClosure closure, Degree degree) {
        this.closure = closure;
        this.degree = degree;
    }

    /** @param otherWay see {@link Score#isOtherWay} */
    static List<String> of(TermClosure closure, TagPattern pattern, Tag tag, Degree degree, boolean otherWay) {
        Explanation explanation = new Explanation(closure, degree);
        if (pattern instanceof TagPattern.Concept concept) {
            explanation.term(concept.concept(), advertised(tag, otherWay));
        } else if (pattern instanceof TagPattern.Shape shape && tag instanceof Statement statement) {
            Term subject = otherWay ? statement.object() : statement.subject();
            Term object = otherWay ? statement.subject() : statement.object();
            shape.subject().ifPresent(requested -> explanation.term(requested, subject));
            if (shape.predicate().isPresent()) {
                explanation.predicate(shape.predicate().get(), statement.predicate(), otherWay);
            } else if (otherWay) {
                explanation.anySwapped(statement.predicate());
            }
            shape.object().ifPresent(requested -> explanation.term(requested, object));
        }
        if (closure.facts().isPresent()) {
            explanation.appendFacts(closure.facts().get());
            explanation.axioms.replaceAll(DescriptionText::withOriginalNames);
        }
        return explanation.axioms;
    }

    private static Term advertised(Tag tag, boolean bySubject) {
        if (tag instanceof Statement statement) {
            return bySubject ? statement.subject() : statement.object();
        }
        if (tag instanceof Iri iri) {
            return iri;
        }
        throw new IllegalArgumentException("a plain name is not a concept: " + tag.spelling());
    }

    private void term(Term requested, Term advertised) {
        if (requested instanceof Iri from && advertised instanceof Iri to && !from.equals(to)) {
            List<Leaves.Link> ofTag = closure.leaves().linksOf(to.value());
            List<Leaves.Link> ofQuery = closure.leaves().linksOf(from.value());
            if (!ofTag.isEmpty()) {
                LeafPath path = shortest(ofTag.stream(), from);
                append(path.rest().reversed());
                append(path.link());
            } else if (!ofQuery.isEmpty()) {
                LeafPath path = shortest(ofQuery.stream().filter(link -> !link.isType()), to);
                append(path.link());
                append(path.rest());
            } else {
                appendPath(closure.terms(), closure.node(from), closure.node(to));
            }
        }
    }

    /**
     * A path upwards from a leaf: its link, and the axioms from the parent on, which take this many steps between
     * classes.
     */
    private record LeafPath(Leaves.Link link, List<Integer> rest, int steps) {}

    private LeafPath shortest(Stream<Leaves.Link> links, Iri top) {
        return links.flatMap(link -> pathThrough(link, top).stream())
                .min(Comparator.comparingInt(LeafPath::steps)
                        .thenComparingInt(path -> path.rest().size()))
                .orElseThrow();
    }

    private Optional<LeafPath> pathThrough(Leaves.Link link, Iri top) {
        int parent = closure.node(link.parent());
        int goal = closure.node(top);
        if (parent < 0 || goal < 0) {
            return link.parent().equals(top.value()) ? Optional.of(new LeafPath(link, List.of(), 0)) : Optional.empty();
        }
        Hierarchy terms = closure.terms();
        int steps = terms.classOf(parent) == terms.classOf(goal)
                ? 0
                : terms.broader(terms.classOf(parent)).distance(terms.classOf(goal));
        return steps < 0 ? Optional.empty() : Optional.of(new LeafPath(link, terms.path(parent, goal), steps));
    }

    private void predicate(Iri requested, Iri advertised, boolean swapped) {
        if (swapped || !requested.equals(advertised)) {
            appendPath(
                    closure.predicates(),
                    closure.predicateNode(closure.node(requested), false),
                    closure.predicateNode(closure.node(advertised), swapped));
        }
    }

    private void anySwapped(Iri advertised) {
        int swapped = closure.predicateNode(closure.node(advertised), true);
        append(closure.predicates()
                .pathToNearest(swapped, closure::isNamedForward)
                .reversed());
    }

    private void appendPath(Hierarchy hierarchy, int requested, int advertised) {
        int requestedClass = hierarchy.classOf(requested);
        int advertisedClass = hierarchy.classOf(advertised);
        if (requestedClass == advertisedClass) {
            append(hierarchy.path(requested, advertised));
            return;
        }
        int up = hierarchy.narrower(requestedClass).distance(advertisedClass);
        int down = hierarchy.broader(requestedClass).distance(advertisedClass);
        boolean isNarrower = switch (degree) {
            case EXACT, SPECIALISES -> true;
            case GENERALISES -> false;
            case OVERLAP -> down < 0 || (up >= 0 && up <= down);
        };
        if (isNarrower) {
            append(hierarchy.pathFromInstance(advertised, requested).reversed());
        } else {
            append(hierarchy.path(requested, advertised));
        }
    }

    private void append(Leaves.Link link) {
        axioms.add(link.axiom().ntriples() + (link.isDerived() ? Match.DERIVED : Match.TAG));
        if (link.isDerived()) {
            derivedSubjects.add(link.axiom().subject());
        }
    }

    private void append(List<Integer> path) {
        for (int axiom : path) {
            String step = closure.step(axiom);
            axioms.add(step);
            if (step.endsWith(Match.DERIVED)) {
                derivedSubjects.add(closure.axioms().get(axiom).subject());
            }
        }
    }

    private void appendFacts(TagFacts facts) {
        for (String subject : derivedSubjects) {
            for (String step : facts.stepsAbout(subject)) {
                if (!axioms.contains(step)) {
                    axioms.add(step);
                }
            }
        }
    }
}
