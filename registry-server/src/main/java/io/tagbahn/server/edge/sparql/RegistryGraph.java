// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.graph.impl.GraphBase;
import org.apache.jena.util.iterator.ExtendedIterator;
import org.apache.jena.util.iterator.NiceIterator;
import org.apache.jena.util.iterator.WrappedIterator;

/** Presents a registry snapshot as an RDF graph for one query. */
final class RegistryGraph extends GraphBase {

    private final RegistrySnapshot copy;
    private final InferredMatches meant;
    private final Budget budget;

    RegistryGraph(RegistrySnapshot copy, InferredMatches meant, Budget budget) {
        this.copy = copy;
        this.meant = meant;
        this.budget = budget;
    }

    @Override
    protected ExtendedIterator<Triple> graphBaseFind(Triple pattern) {
        budget.step();
        Node subject = pattern.getMatchSubject();
        Node predicate = pattern.getMatchPredicate();
        Node object = pattern.getMatchObject();
        if (predicate != null && InferredMatches.PREDICATES.contains(predicate)) {
            return iterator(meant(subject, predicate, object));
        }
        if (predicate != null && predicate.equals(RegistryVocabulary.ANSWERS_FOR)) {
            return iterator(answering(subject, object));
        }
        if (subject != null) {
            List<Triple> told = new ArrayList<>();
            copy.telling(subject, budget).ifPresent(thing -> tell(thing, pattern, told));
            return iterator(told);
        }
        if (predicate != null && RegistrySnapshot.isIndexed(predicate)) {
            return object == null
                    ? new Indexed(predicate)
                    : iterator(found(copy.subjects(predicate, object, budget), predicate, object));
        }
        if (predicate != null && object != null) {
            if (predicate.equals(RegistryVocabulary.METADATA) || predicate.equals(RegistryVocabulary.NAMED_PORT)) {
                List<Triple> told = new ArrayList<>();
                copy.telling(object, budget).ifPresent(thing -> tell(thing, pattern, told));
                return iterator(told);
            }
        }
        return new Told(pattern);
    }

    private ExtendedIterator<Triple> iterator(List<Triple> triples) {
        return WrappedIterator.create(triples.iterator()).mapWith(triple -> {
            budget.step();
            return triple;
        });
    }

    private void tell(DescribedResource thing, Triple pattern, List<Triple> into) {
        thing.tell((subject, predicate, object) -> {
            budget.step();
            if (isLike(pattern.getMatchSubject(), subject)
                    && isLike(pattern.getMatchPredicate(), predicate)
                    && isLike(pattern.getMatchObject(), object)) {
                into.add(Triple.create(subject, predicate, object));
            }
        });
    }

    private static boolean isLike(Node wanted, Node told) {
        return wanted == null || wanted.sameTermAs(told) || wanted.sameValueAs(told);
    }

    private static List<Triple> found(List<Node> subjects, Node predicate, Node object) {
        List<Triple> triples = new ArrayList<>(subjects.size());
        for (Node subject : subjects) {
            triples.add(Triple.create(subject, predicate, object));
        }
        return triples;
    }

    private List<Triple> meant(Node subject, Node predicate, Node object) {
        List<Triple> triples = new ArrayList<>();
        for (Node tag : meant.tags(predicate, object, budget)) {
            if (subject == null || subject.equals(tag)) {
                triples.add(Triple.create(tag, predicate, object));
            }
        }
        return triples;
    }

    private List<Triple> answering(Node subject, Node object) {
        if (subject == null && object != null) {
            return found(copy.tagTermsAnswering(object, budget), RegistryVocabulary.ANSWERS_FOR, object);
        }
        List<Triple> triples = new ArrayList<>();
        Iterable<Node> terms = subject == null ? copy.tagTerms(budget) : List.of(subject);
        for (Node term : terms) {
            for (Node answered : copy.answeredBy(term)) {
                budget.hold();
                if (object == null || object.equals(answered)) {
                    triples.add(Triple.create(term, RegistryVocabulary.ANSWERS_FOR, answered));
                }
            }
        }
        return triples;
    }

    /** Iterates over all triples with one predicate, using its index. */
    private final class Indexed extends NiceIterator<Triple> {
        private final Node predicate;
        private final Iterator<Map.Entry<Node, List<Node>>> entries;
        private Node object = Node.ANY;
        private Iterator<Node> subjects = List.<Node>of().iterator();

        Indexed(Node predicate) {
            this.predicate = predicate;
            this.entries = copy.index(predicate, budget).entrySet().iterator();
        }

        @Override
        public boolean hasNext() {
            while (!subjects.hasNext() && entries.hasNext()) {
                Map.Entry<Node, List<Node>> entry = entries.next();
                object = entry.getKey();
                subjects = entry.getValue().iterator();
            }
            return subjects.hasNext();
        }

        @Override
        public Triple next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            budget.step();
            return Triple.create(subjects.next(), predicate, object);
        }
    }

    /** Scans the triples of all resources. */
    private final class Told extends NiceIterator<Triple> {
        private final Triple pattern;
        private final Iterator<DescribedResource> things;
        private List<Triple> told = List.of();
        private int next;

        Told(Triple pattern) {
            this.pattern = pattern;
            this.things = copy.all(budget).iterator();
        }

        @Override
        public boolean hasNext() {
            Node predicate = pattern.getMatchPredicate();
            while (next == told.size() && things.hasNext()) {
                budget.step();
                DescribedResource thing = things.next();
                if (predicate == null || thing.has(predicate)) {
                    told = new ArrayList<>();
                    next = 0;
                    tell(thing, pattern, told);
                }
            }
            return next < told.size();
        }

        @Override
        public Triple next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            return told.get(next++);
        }
    }
}
