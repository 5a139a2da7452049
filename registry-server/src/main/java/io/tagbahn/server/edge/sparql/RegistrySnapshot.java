// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Member;
import io.tagbahn.model.OntologyInfo;
import io.tagbahn.semantics.internal.sparql.Budget;
import io.tagbahn.server.edge.sparql.DescribedResource.OfMember;
import io.tagbahn.server.edge.sparql.DescribedResource.OfOntology;
import io.tagbahn.server.edge.sparql.DescribedResource.OfRegistry;
import io.tagbahn.server.protocol.LogPositions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.graph.Node;
import org.jspecify.annotations.Nullable;

/** A snapshot of a namespace. Immutable, except that its indexes are built on first use. */
final class RegistrySnapshot {

    private static final int SNAPSHOT_BYTES = 4096;

    private static final Set<Node> OF_CLUSTER = Stream.of(
                    OfRegistry.PREDICATES, OfMember.PREDICATES, OfOntology.PREDICATES)
            .flatMap(Set::stream)
            .collect(Collectors.toUnmodifiableSet());

    /**
     * How a snapshot was taken.
     *
     * @param startNanos when reading started
     * @param position from which the logs report all later changes
     * @param overrideCount the overrides that had been requested through this node
     * @param isListed whether all registrations were read, and not only those that had changed
     */
    record Reading(long startNanos, long tookNanos, LogPositions position, long overrideCount, boolean isListed) {}

    private final Reading reading;
    private final DegradedReason degradedReason;
    private final List<OntologyInfo> ontologies;
    private final RegistrationTables tables;
    private final TagTerms terms;
    private final ResourceTable cluster;
    private final InferredGraph inferred;

    RegistrySnapshot(
            Reading reading,
            OfRegistry registry,
            List<Member> members,
            List<OntologyInfo> ontologies,
            RegistrationTables tables,
            TagTerms terms,
            InferredGraph inferred) {
        this.inferred = inferred;
        this.reading = reading;
        this.degradedReason = registry.degradedReason();
        this.ontologies = ontologies;
        this.tables = tables;
        this.terms = terms;
        List<DescribedResource> resources = new ArrayList<>(List.of(registry));
        members.forEach(member -> resources.add(new OfMember(RegistryVocabulary.member(member.id()), member)));
        ontologies.forEach(info ->
                resources.add(new OfOntology(RegistryVocabulary.iri(info.iri().value()), info)));
        this.cluster = new ResourceTable(resources, OF_CLUSTER);
    }

    Reading reading() {
        return reading;
    }

    long ageNanos(long nowNanos) {
        return nowNanos - reading.startNanos();
    }

    boolean isListed() {
        return reading.isListed();
    }

    DegradedReason degradedReason() {
        return degradedReason;
    }

    List<OntologyInfo> ontologies() {
        return ontologies;
    }

    RegistrationTables tables() {
        return tables;
    }

    TagTerms terms() {
        return terms;
    }

    InferredGraph inferred() {
        return inferred;
    }

    /** Returns the approximate memory, with the indexes that have been built. */
    long bytes() {
        return SNAPSHOT_BYTES + tables.bytes() + terms.indexBytes() + cluster.indexBytes() + inferred.bytes();
    }

    /** Returns the tables that can have triples with a predicate, or all for null. */
    List<ResourceTable> tablesWith(@Nullable Node predicate) {
        List<ResourceTable> found = new ArrayList<>(2);
        for (ResourceTable table : List.of(cluster, tables.instances(), tables.services(), tables.tags())) {
            if (table.has(predicate)) {
                found.add(table);
            }
        }
        return found;
    }

    /** Returns the resource or the part of an instance that a node names, if there is one. */
    @Nullable
    DescribedResource resource(Node node, Budget budget) {
        if (!node.isURI()) {
            return null;
        }
        String iri = node.getURI();
        DescribedResource resource = null;
        if (iri.startsWith(RegistryVocabulary.INSTANCE_PREFIX)) {
            resource = tables.instances().get(node, budget);
            if (resource == null && owner(node, budget) instanceof DescribedInstance owner) {
                resource = owner.part(node);
            }
        } else if (iri.startsWith(RegistryVocabulary.TAG_PREFIX)) {
            resource = tables.tags().get(node, budget);
        } else if (iri.startsWith(RegistryVocabulary.SERVICE_PREFIX)) {
            resource = tables.services().get(node, budget);
        }
        return resource == null ? cluster.get(node, budget) : resource;
    }

    /** Returns the instance of which a node may name a part, if there is one. */
    @Nullable
    DescribedResource owner(Node part, Budget budget) {
        int fragment = part.isURI() ? part.getURI().indexOf('#') : -1;
        return fragment > 0
                ? tables.instances().get(RegistryVocabulary.iri(part.getURI().substring(0, fragment)), budget)
                : null;
    }
}
