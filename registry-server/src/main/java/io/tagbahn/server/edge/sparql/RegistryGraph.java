// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import io.tagbahn.semantics.internal.sparql.Budget;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.jena.atlas.iterator.Iter;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.graph.impl.GraphBase;
import org.apache.jena.util.iterator.ExtendedIterator;
import org.apache.jena.util.iterator.NiceIterator;
import org.jspecify.annotations.Nullable;

/** Presents a registry snapshot as an RDF graph for one query. */
final class RegistryGraph extends GraphBase {

    /** Predicates that queries often use to look up resources by value. */
    private static final Set<Node> INDEXED = Set.of(
            RegistryVocabulary.A,
            RegistryVocabulary.ID,
            RegistryVocabulary.SERVICE,
            RegistryVocabulary.SERVICE_NAME,
            RegistryVocabulary.NAME,
            RegistryVocabulary.HOST,
            RegistryVocabulary.NODE,
            RegistryVocabulary.ZONE,
            RegistryVocabulary.REGION,
            RegistryVocabulary.STATUS,
            RegistryVocabulary.OPERATOR_STATUS,
            RegistryVocabulary.TAG,
            RegistryVocabulary.KEY,
            RegistryVocabulary.SPELLING,
            RegistryVocabulary.CONCEPT,
            RegistryVocabulary.SUBJECT,
            RegistryVocabulary.PREDICATE,
            RegistryVocabulary.OBJECT);

    private static final Pattern PORT = Pattern.compile("[0-9]{1,5}");

    private final RegistrySnapshot snapshot;
    private final InferredMatches inferred;
    private final LeaseEnds leases;
    private final Budget budget;

    RegistryGraph(RegistrySnapshot snapshot, InferredMatches inferred, LeaseEnds leases, Budget budget) {
        this.snapshot = snapshot;
        this.inferred = inferred;
        this.leases = leases;
        this.budget = budget;
    }

    @Override
    protected ExtendedIterator<Triple> graphBaseFind(Triple pattern) {
        budget.step();
        Iterator<Triple> triples =
                triples(wanted(pattern.getSubject()), wanted(pattern.getPredicate()), wanted(pattern.getObject()));
        return new NiceIterator<>() {
            @Override
            public boolean hasNext() {
                return triples.hasNext();
            }

            @Override
            public Triple next() {
                budget.step();
                return triples.next();
            }
        };
    }

    /** Returns null for the wildcard. */
    private static @Nullable Node wanted(Node term) {
        return Node.ANY.equals(term) ? null : term;
    }

    private Iterator<Triple> triples(@Nullable Node subject, @Nullable Node predicate, @Nullable Node object) {
        if (predicate != null && InferredMatches.PREDICATES.contains(predicate)) {
            Set<Node> tags = inferred.tags(predicate, object, budget);
            return found(
                    subject == null ? tags : tags.contains(subject) ? List.of(subject) : List.of(), predicate, object);
        }
        if (RegistryVocabulary.ANSWERS_FOR.equals(predicate)) {
            return answering(subject, object);
        }
        if (subject != null) {
            return generated(snapshot.resource(subject, budget), predicate, object);
        }
        if (object != null
                && (RegistryVocabulary.METADATA.equals(predicate) || RegistryVocabulary.NAMED_PORT.equals(predicate))) {
            return generated(snapshot.owner(object, budget), predicate, object);
        }
        List<ResourceTable> tables = snapshot.tablesWith(predicate);
        return tables.size() == 1
                ? inTable(tables.getFirst(), predicate, object)
                : Iter.flatMap(tables.iterator(), table -> inTable(table, predicate, object));
    }

    private Iterator<Triple> inTable(ResourceTable table, @Nullable Node predicate, @Nullable Node object) {
        if (predicate == null || !isIndexed(predicate, object)) {
            return Iter.flatMap(table.resources().iterator(), resource -> {
                budget.step();
                List<Triple> triples = new ArrayList<>();
                collect(resource, predicate, object, triples);
                resource.parts(predicate).forEach(part -> collect(part, predicate, object, triples));
                return triples.iterator();
            });
        }
        return object == null
                ? Iter.flatMap(
                        table.index(predicate, budget).entrySet().iterator(),
                        entry -> found(entry.getValue(), predicate, entry.getKey()))
                : found(table.index(predicate, budget).getOrDefault(object, List.of()), predicate, object);
    }

    /** Ports and metadata values match by value, so an index finds them only in the form in which they are generated. */
    private static boolean isIndexed(Node predicate, @Nullable Node object) {
        if (INDEXED.contains(predicate)) {
            return true;
        }
        if (object == null || !object.isLiteral()) {
            return false;
        }
        String text = object.getLiteralLexicalForm();
        return predicate.equals(RegistryVocabulary.PORT)
                ? PORT.matcher(text).matches() && object.equals(RegistryVocabulary.integer(Integer.parseInt(text)))
                : predicate.equals(RegistryVocabulary.VALUE) && object.equals(RegistryVocabulary.text(text));
    }

    private Iterator<Triple> generated(
            @Nullable DescribedResource resource, @Nullable Node predicate, @Nullable Node object) {
        if (resource == null) {
            return Collections.emptyIterator();
        }
        List<Triple> triples = new ArrayList<>();
        collect(resource, predicate, object, triples);
        return triples.iterator();
    }

    private void collect(
            DescribedResource resource, @Nullable Node predicate, @Nullable Node object, List<Triple> into) {
        DescribedResource.Sink sink = (subject, property, value) -> {
            budget.step();
            if (object == null || object.sameTermAs(value) || object.sameValueAs(value)) {
                into.add(Triple.create(subject, property, value));
            }
        };
        resource.emit(predicate, sink);
        if (resource instanceof DescribedInstance instance
                && (predicate == null || predicate.equals(RegistryVocabulary.LEASE_ENDS))
                && (object == null || object.isLiteral())) {
            leases.of(instance)
                    .ifPresent(end ->
                            sink.accept(instance.node(), RegistryVocabulary.LEASE_ENDS, RegistryVocabulary.time(end)));
        }
    }

    private static Iterator<Triple> found(Collection<Node> subjects, Node predicate, @Nullable Node object) {
        return Iter.map(subjects.iterator(), subject -> Triple.create(subject, predicate, object));
    }

    private Iterator<Triple> answering(@Nullable Node subject, @Nullable Node object) {
        TagTerms terms = snapshot.terms();
        if (subject == null && object != null) {
            return found(terms.answering(object, budget), RegistryVocabulary.ANSWERS_FOR, object);
        }
        List<Triple> triples = new ArrayList<>();
        for (Node term : subject == null ? terms.all(budget) : List.of(subject)) {
            for (Node answered : terms.answeredBy(term)) {
                budget.retainRow(1);
                if (object == null || object.equals(answered)) {
                    triples.add(Triple.create(term, RegistryVocabulary.ANSWERS_FOR, answered));
                }
            }
        }
        return triples.iterator();
    }
}
