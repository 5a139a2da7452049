// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Member;
import io.tagbahn.model.OntologyInfo;
import io.tagbahn.semantics.Closure;
import io.tagbahn.server.service.Registered;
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
final class RegistryCopy {

    /** By which things are looked up often, and whose values repeat or tell things apart. */
    private static final Set<Node> INDEXED = Set.of(
            Terms.A,
            Terms.ID,
            Terms.SERVICE,
            Terms.SERVICE_NAME,
            Terms.NAME,
            Terms.HOST,
            Terms.NODE,
            Terms.ZONE,
            Terms.REGION,
            Terms.STATUS,
            Terms.OPERATOR_STATUS,
            Terms.TAG,
            Terms.KEY,
            Terms.SPELLING,
            Terms.CONCEPT,
            Terms.SUBJECT,
            Terms.PREDICATE,
            Terms.OBJECT);

    private final Read read;
    private final long readNanos;
    private final long tookNanos;
    private final Map<Node, Map<Node, List<Node>>> indexes = new HashMap<>();
    private final Map<Node, Described> byNode = new LinkedHashMap<>();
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
            List<Registered> registrations,
            List<Member> members,
            List<OntologyInfo> ontologies,
            Closure closure,
            Instant readAt,
            boolean degraded) {}

    /**
     * @param readNanos when reading began
     * @param tookNanos how long it took
     */
    RegistryCopy(Read read, long readNanos, long tookNanos) {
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

    private synchronized Map<Node, Described> things(Budget budget) {
        if (!isPrepared) {
            byNode.clear();
            add(new Described.OfRegistry(
                    read.readAt(), read.degraded(), read.closure().version()));
            read.members().forEach(member -> add(new Described.OfMember(Terms.member(member.id()), member)));
            read.ontologies()
                    .forEach(info ->
                            add(new Described.OfOntology(Terms.iri(info.iri().value()), info)));
            Set<String> services = new TreeSet<>();
            Set<String> tags = new LinkedHashSet<>();
            for (Registered registered : read.registrations()) {
                budget.stepForAll();
                services.add(registered.instance().serviceName().value());
                tags.addAll(registered.tags());
                add(new Described.OfInstance(
                        Terms.instance(registered.instance().id().value()), registered, read.readAt()));
            }
            for (String name : services) {
                add(new Described.OfService(Terms.service(name), name));
            }
            for (String tag : tags) {
                budget.stepForAll();
                add(new Described.OfTag(Terms.tag(tag), tag));
            }
            isPrepared = true;
        }
        return byNode;
    }

    private void add(Described thing) {
        byNode.put(thing.node(), thing);
    }

    /** All things that there are. */
    Iterable<Described> all(Budget budget) {
        return things(budget).values();
    }

    /** The thing that tells of a subject: itself, or the instance that it is a part of. */
    Optional<Described> telling(Node subject, Budget budget) {
        if (!subject.isURI()) {
            return Optional.empty();
        }
        Map<Node, Described> things = things(budget);
        Described thing = things.get(subject);
        if (thing == null) {
            int part = subject.getURI().indexOf('#');
            thing = part > 0 ? things.get(Terms.iri(subject.getURI().substring(0, part))) : null;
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
        for (Described thing : things(budget).values()) {
            if (thing.has(predicate)) {
                budget.stepForAll();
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
            answered.add(Terms.iri(above.substring(1, above.length() - 1)));
        }
        return answered;
    }

    /** The terms of all tags that answer for a term. */
    synchronized List<Node> tagTermsAnswering(Node term, Budget budget) {
        if (!isInferred) {
            tagTermsAnswering.clear();
            for (Node each : tagTerms(budget)) {
                budget.stepForAll();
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
        for (Node predicate : List.of(Terms.CONCEPT, Terms.SUBJECT, Terms.PREDICATE, Terms.OBJECT)) {
            terms.addAll(index(predicate, budget).keySet());
        }
        return terms;
    }
}
