// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import io.tagbahn.semantics.sparql.Budget;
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

    private final RegistrySnapshot snapshot;
    private final InferredMatches inferred;
    private final Budget budget;

    RegistryGraph(RegistrySnapshot snapshot, InferredMatches inferred, Budget budget) {
        this.snapshot = snapshot;
        this.inferred = inferred;
        this.budget = budget;
    }

    @Override
    protected ExtendedIterator<Triple> graphBaseFind(Triple pattern) {
        budget.step();
        Node subject = pattern.getMatchSubject();
        Node predicate = pattern.getMatchPredicate();
        Node object = pattern.getMatchObject();
        if (predicate != null && InferredMatches.PREDICATES.contains(predicate)) {
            return iterator(inferred(subject, predicate, object));
        }
        if (predicate != null && predicate.equals(RegistryVocabulary.ANSWERS_FOR)) {
            return iterator(answering(subject, object));
        }
        if (subject != null) {
            List<Triple> generated = new ArrayList<>();
            snapshot.resourceOf(subject, budget).ifPresent(resource -> collect(resource, pattern, generated));
            return iterator(generated);
        }
        if (predicate != null && RegistrySnapshot.isIndexed(predicate)) {
            return object == null
                    ? new Indexed(predicate)
                    : iterator(found(snapshot.subjects(predicate, object, budget), predicate, object));
        }
        if (predicate != null && object != null) {
            if (predicate.equals(RegistryVocabulary.METADATA) || predicate.equals(RegistryVocabulary.NAMED_PORT)) {
                List<Triple> generated = new ArrayList<>();
                snapshot.resourceOf(object, budget).ifPresent(resource -> collect(resource, pattern, generated));
                return iterator(generated);
            }
        }
        return new FullScan(pattern);
    }

    private ExtendedIterator<Triple> iterator(List<Triple> triples) {
        return WrappedIterator.create(triples.iterator()).mapWith(triple -> {
            budget.step();
            return triple;
        });
    }

    private void collect(DescribedResource resource, Triple pattern, List<Triple> into) {
        resource.emit((subject, predicate, object) -> {
            budget.step();
            if (matches(pattern.getMatchSubject(), subject)
                    && matches(pattern.getMatchPredicate(), predicate)
                    && matches(pattern.getMatchObject(), object)) {
                into.add(Triple.create(subject, predicate, object));
            }
        });
    }

    private static boolean matches(Node wanted, Node generated) {
        return wanted == null || wanted.sameTermAs(generated) || wanted.sameValueAs(generated);
    }

    private static List<Triple> found(List<Node> subjects, Node predicate, Node object) {
        List<Triple> triples = new ArrayList<>(subjects.size());
        for (Node subject : subjects) {
            triples.add(Triple.create(subject, predicate, object));
        }
        return triples;
    }

    private List<Triple> inferred(Node subject, Node predicate, Node object) {
        List<Triple> triples = new ArrayList<>();
        for (Node tag : inferred.tags(predicate, object, budget)) {
            if (subject == null || subject.equals(tag)) {
                triples.add(Triple.create(tag, predicate, object));
            }
        }
        return triples;
    }

    private List<Triple> answering(Node subject, Node object) {
        if (subject == null && object != null) {
            return found(snapshot.tagTermsAnswering(object, budget), RegistryVocabulary.ANSWERS_FOR, object);
        }
        List<Triple> triples = new ArrayList<>();
        Iterable<Node> terms = subject == null ? snapshot.tagTerms(budget) : List.of(subject);
        for (Node term : terms) {
            for (Node answered : snapshot.answeredBy(term)) {
                budget.retainRow();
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
            this.entries = snapshot.index(predicate, budget).entrySet().iterator();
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
    private final class FullScan extends NiceIterator<Triple> {
        private final Triple pattern;
        private final Iterator<DescribedResource> resources;
        private List<Triple> generated = List.of();
        private int next;

        FullScan(Triple pattern) {
            this.pattern = pattern;
            this.resources = snapshot.all(budget).iterator();
        }

        @Override
        public boolean hasNext() {
            Node predicate = pattern.getMatchPredicate();
            while (next == generated.size() && resources.hasNext()) {
                budget.step();
                DescribedResource resource = resources.next();
                if (predicate == null || resource.has(predicate)) {
                    generated = new ArrayList<>();
                    next = 0;
                    collect(resource, pattern, generated);
                }
            }
            return next < generated.size();
        }

        @Override
        public Triple next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            return generated.get(next++);
        }
    }
}
