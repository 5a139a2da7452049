// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Member;
import io.tagbahn.model.OntologyInfo;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.sparql.Budget;
import io.tagbahn.server.listing.RegistrationView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.jena.graph.Node;

/** A snapshot of the registry. Immutable, except that its indexes are built on first use. */
final class RegistrySnapshot {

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

    private final Contents contents;
    private final long readNanos;
    private final long tookNanos;
    private final Map<Node, Map<Node, List<Node>>> indexes = new HashMap<>();
    private final Map<Node, DescribedResource> byNode = new LinkedHashMap<>();
    private final Map<Node, List<Node>> tagTermsAnswering = new HashMap<>();
    private boolean isPrepared;
    private boolean isInferred;

    /**
     * The contents of a snapshot.
     *
     * @param readAt when reading started
     */
    record Contents(
            List<RegistrationView> registrations,
            List<Member> members,
            List<OntologyInfo> ontologies,
            Closure closure,
            Instant readAt,
            DegradedReason degradedReason) {}

    /**
     * @param readNanos when reading started
     * @param tookNanos how long reading took
     */
    RegistrySnapshot(Contents contents, long readNanos, long tookNanos) {
        this.contents = contents;
        this.readNanos = readNanos;
        this.tookNanos = tookNanos;
    }

    long ageNanos(long nowNanos) {
        return nowNanos - readNanos;
    }

    long tookNanos() {
        return tookNanos;
    }

    DegradedReason degradedReason() {
        return contents.degradedReason();
    }

    List<OntologyInfo> ontologies() {
        return contents.ontologies();
    }

    private synchronized Map<Node, DescribedResource> resources(Budget budget) {
        if (!isPrepared) {
            byNode.clear();
            add(new DescribedResource.OfRegistry(
                    contents.readAt(),
                    contents.degradedReason(),
                    contents.closure().version()));
            contents.members()
                    .forEach(member ->
                            add(new DescribedResource.OfMember(RegistryVocabulary.member(member.id()), member)));
            contents.ontologies()
                    .forEach(info -> add(new DescribedResource.OfOntology(
                            RegistryVocabulary.iri(info.iri().value()), info)));
            Set<String> services = new TreeSet<>();
            Set<String> tags = new LinkedHashSet<>();
            for (RegistrationView registration : contents.registrations()) {
                budget.step();
                services.add(registration.instance().serviceName().value());
                tags.addAll(registration.tags());
                add(new DescribedResource.OfInstance(
                        RegistryVocabulary.instance(registration.instance().id().value()),
                        registration,
                        contents.readAt()));
            }
            for (String name : services) {
                add(new DescribedResource.OfService(RegistryVocabulary.service(name), name));
            }
            for (String tag : tags) {
                budget.step();
                add(new DescribedResource.OfTag(RegistryVocabulary.tag(tag), tag));
            }
            isPrepared = true;
        }
        return byNode;
    }

    private void add(DescribedResource resource) {
        byNode.put(resource.node(), resource);
    }

    /** Returns all resources. */
    Iterable<DescribedResource> all(Budget budget) {
        return resources(budget).values();
    }

    /**
     * Returns the resource that generates a subject's triples: the subject itself, or the instance that it is part of.
     */
    Optional<DescribedResource> resourceOf(Node subject, Budget budget) {
        if (!subject.isURI()) {
            return Optional.empty();
        }
        Map<Node, DescribedResource> resources = resources(budget);
        DescribedResource resource = resources.get(subject);
        if (resource == null) {
            int part = subject.getURI().indexOf('#');
            resource = part > 0
                    ? resources.get(RegistryVocabulary.iri(subject.getURI().substring(0, part)))
                    : null;
        }
        return Optional.ofNullable(resource);
    }

    static boolean isIndexed(Node predicate) {
        return INDEXED.contains(predicate);
    }

    /** Returns the subjects that have this object for an indexed predicate. */
    List<Node> subjects(Node predicate, Node object, Budget budget) {
        return index(predicate, budget).getOrDefault(object, List.of());
    }

    /** Returns the index of a predicate, which maps objects to subjects. */
    synchronized Map<Node, List<Node>> index(Node predicate, Budget budget) {
        Map<Node, List<Node>> known = indexes.get(predicate);
        if (known != null) {
            return known;
        }
        Map<Node, List<Node>> index = new HashMap<>();
        for (DescribedResource resource : resources(budget).values()) {
            if (resource.has(predicate)) {
                budget.step();
                resource.emit((subject, property, object) -> {
                    if (property.equals(predicate)) {
                        index.computeIfAbsent(object, value -> new ArrayList<>(1))
                                .add(subject);
                    }
                });
            }
        }
        indexes.put(predicate, index);
        return index;
    }

    /** Returns the query terms that a term satisfies according to the ontologies. */
    List<Node> answeredBy(Node term) {
        if (!term.isURI()) {
            return List.of(term);
        }
        Iri iri;
        try {
            iri = new Iri(term.getURI());
        } catch (InvalidArgument e) {
            return List.of(term); // no tag can contain an invalid IRI
        }
        List<Node> answered = new ArrayList<>();
        for (String above : contents.closure().termsAnsweredInPlace(iri)) {
            answered.add(RegistryVocabulary.iri(above.substring(1, above.length() - 1)));
        }
        return answered;
    }

    /** Returns the terms, among those used in tags, that satisfy a query term. */
    synchronized List<Node> tagTermsAnswering(Node term, Budget budget) {
        if (!isInferred) {
            tagTermsAnswering.clear();
            for (Node each : tagTerms(budget)) {
                budget.step();
                for (Node answered : answeredBy(each)) {
                    tagTermsAnswering
                            .computeIfAbsent(answered, unused -> new ArrayList<>(1))
                            .add(each);
                }
            }
            isInferred = true;
        }
        return tagTermsAnswering.getOrDefault(term, List.of());
    }

    /** Returns all terms that are used in tags. */
    Set<Node> tagTerms(Budget budget) {
        Set<Node> terms = new HashSet<>();
        for (Node predicate : List.of(
                RegistryVocabulary.CONCEPT,
                RegistryVocabulary.SUBJECT,
                RegistryVocabulary.PREDICATE,
                RegistryVocabulary.OBJECT)) {
            terms.addAll(index(predicate, budget).keySet());
        }
        return terms;
    }
}
