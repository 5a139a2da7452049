// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Member;
import io.tagbahn.model.OntologyInfo;
import io.tagbahn.semantics.Closure;
import io.tagbahn.server.service.RegistrationView;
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

/**
 * The registry as it was read at one time. What it is asked by is indexed when that is first needed; otherwise it never
 * changes.
 */
final class RegistrySnapshot {

    /** By which things are looked up often, and whose values repeat or tell things apart. */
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

    private final Read read;
    private final long readNanos;
    private final long tookNanos;
    private final Map<Node, Map<Node, List<Node>>> indexes = new HashMap<>();
    private final Map<Node, DescribedResource> byNode = new LinkedHashMap<>();
    private final Map<Node, List<Node>> tagTermsAnswering = new HashMap<>();
    private boolean isPrepared;
    private boolean isInferred;

    /**
     * What was read.
     *
     * @param readAt when that began
     * @param degraded whether something may be missing
     */
    record Read(
            List<RegistrationView> registrations,
            List<Member> members,
            List<OntologyInfo> ontologies,
            Closure closure,
            Instant readAt,
            boolean degraded) {}

    /**
     * @param readNanos when reading began
     * @param tookNanos how long it took
     */
    RegistrySnapshot(Read read, long readNanos, long tookNanos) {
        this.read = read;
        this.readNanos = readNanos;
        this.tookNanos = tookNanos;
    }

    long ageNanos(long nowNanos) {
        return nowNanos - readNanos;
    }

    long tookNanos() {
        return tookNanos;
    }

    boolean isDegraded() {
        return read.degraded();
    }

    List<OntologyInfo> ontologies() {
        return read.ontologies();
    }

    private synchronized Map<Node, DescribedResource> things(Budget budget) {
        if (!isPrepared) {
            byNode.clear();
            add(new DescribedResource.OfRegistry(
                    read.readAt(), read.degraded(), read.closure().version()));
            read.members()
                    .forEach(member ->
                            add(new DescribedResource.OfMember(RegistryVocabulary.member(member.id()), member)));
            read.ontologies()
                    .forEach(info -> add(new DescribedResource.OfOntology(
                            RegistryVocabulary.iri(info.iri().value()), info)));
            Set<String> services = new TreeSet<>();
            Set<String> tags = new LinkedHashSet<>();
            for (RegistrationView registered : read.registrations()) {
                budget.step();
                services.add(registered.instance().serviceName().value());
                tags.addAll(registered.tags());
                add(new DescribedResource.OfInstance(
                        RegistryVocabulary.instance(registered.instance().id().value()), registered, read.readAt()));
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

    private void add(DescribedResource thing) {
        byNode.put(thing.node(), thing);
    }

    /** All things that there are. */
    Iterable<DescribedResource> all(Budget budget) {
        return things(budget).values();
    }

    /** The thing that tells of a subject: itself, or the instance that it is a part of. */
    Optional<DescribedResource> telling(Node subject, Budget budget) {
        if (!subject.isURI()) {
            return Optional.empty();
        }
        Map<Node, DescribedResource> things = things(budget);
        DescribedResource thing = things.get(subject);
        if (thing == null) {
            int part = subject.getURI().indexOf('#');
            thing = part > 0
                    ? things.get(RegistryVocabulary.iri(subject.getURI().substring(0, part)))
                    : null;
        }
        return Optional.ofNullable(thing);
    }

    static boolean isIndexed(Node predicate) {
        return INDEXED.contains(predicate);
    }

    /** The subjects that have this object under an indexed predicate. */
    List<Node> subjects(Node predicate, Node object, Budget budget) {
        return index(predicate, budget).getOrDefault(object, List.of());
    }

    /** The subjects by the object that they have under an indexed predicate. */
    synchronized Map<Node, List<Node>> index(Node predicate, Budget budget) {
        Map<Node, List<Node>> known = indexes.get(predicate);
        if (known != null) {
            return known;
        }
        Map<Node, List<Node>> index = new HashMap<>();
        for (DescribedResource thing : things(budget).values()) {
            if (thing.has(predicate)) {
                budget.step();
                thing.tell((subject, property, object) -> {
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

    /** The terms for which a term answers by the ontologies. */
    List<Node> answeredBy(Node term) {
        if (!term.isURI()) {
            return List.of(term);
        }
        Iri iri;
        try {
            iri = new Iri(term.getURI());
        } catch (InvalidArgument e) {
            return List.of(term); // no tag holds such a thing
        }
        List<Node> answered = new ArrayList<>();
        for (String above : read.closure().termsAnsweredInPlace(iri)) {
            answered.add(RegistryVocabulary.iri(above.substring(1, above.length() - 1)));
        }
        return answered;
    }

    /** The terms of all tags that answer for a term. */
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

    /** The terms that tags are made of. */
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
