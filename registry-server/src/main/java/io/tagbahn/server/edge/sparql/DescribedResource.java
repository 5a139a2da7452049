// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Literal;
import io.tagbahn.model.Locality;
import io.tagbahn.model.Member;
import io.tagbahn.model.OntologyInfo;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Term;
import io.tagbahn.server.listing.RegistrationView;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.TreeMap;
import org.apache.jena.datatypes.TypeMapper;
import org.apache.jena.datatypes.xsd.XSDDatatype;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;

/** A resource in the registry graph. Its triples are generated on demand. */
sealed interface DescribedResource {

    /** Returns the subject of the resource's triples. */
    Node node();

    /** Sends all triples of the resource to the sink. */
    void emit(Sink sink);

    /** Returns whether the resource can have triples with this predicate. */
    boolean has(Node predicate);

    /** Receives triples one at a time. */
    interface Sink {
        void accept(Node subject, Node predicate, Node object);
    }

    /** An instance. Its named ports and metadata entries are sub-resources, identified by IRI fragments. */
    record OfInstance(Node node, RegistrationView registration, Instant readAt) implements DescribedResource {

        private static final Set<Node> PREDICATES = Set.of(
                RegistryVocabulary.A,
                RegistryVocabulary.ID,
                RegistryVocabulary.SERVICE,
                RegistryVocabulary.SERVICE_NAME,
                RegistryVocabulary.HOST,
                RegistryVocabulary.PORT,
                RegistryVocabulary.NAMED_PORT,
                RegistryVocabulary.METADATA,
                RegistryVocabulary.KEY,
                RegistryVocabulary.VALUE,
                RegistryVocabulary.NAME,
                RegistryVocabulary.NODE,
                RegistryVocabulary.ZONE,
                RegistryVocabulary.REGION,
                RegistryVocabulary.WEIGHT,
                RegistryVocabulary.STATUS,
                RegistryVocabulary.OWN_STATUS,
                RegistryVocabulary.OPERATOR_STATUS,
                RegistryVocabulary.OPERATOR_REASON,
                RegistryVocabulary.HEALTH_REASON,
                RegistryVocabulary.GENERATION,
                RegistryVocabulary.LEASE_SECONDS,
                RegistryVocabulary.LEASE_ENDS,
                RegistryVocabulary.TAG);

        @Override
        public boolean has(Node predicate) {
            return PREDICATES.contains(predicate);
        }

        @Override
        public void emit(Sink sink) {
            Instance instance = registration.instance();
            sink.accept(node, RegistryVocabulary.A, RegistryVocabulary.INSTANCE_CLASS);
            sink.accept(
                    node,
                    RegistryVocabulary.ID,
                    RegistryVocabulary.text(instance.id().value()));
            sink.accept(
                    node,
                    RegistryVocabulary.SERVICE,
                    RegistryVocabulary.service(instance.serviceName().value()));
            sink.accept(
                    node,
                    RegistryVocabulary.SERVICE_NAME,
                    RegistryVocabulary.text(instance.serviceName().value()));
            sink.accept(
                    node,
                    RegistryVocabulary.HOST,
                    RegistryVocabulary.text(instance.host().toString()));
            sink.accept(node, RegistryVocabulary.PORT, RegistryVocabulary.integer(instance.port()));
            emitLocality(node, instance.locality(), sink);
            sink.accept(node, RegistryVocabulary.WEIGHT, RegistryVocabulary.integer(registration.weight()));
            sink.accept(node, RegistryVocabulary.STATUS, RegistryVocabulary.of(registration.status()));
            sink.accept(node, RegistryVocabulary.OWN_STATUS, RegistryVocabulary.of(instance.status()));
            registration
                    .operatorStatus()
                    .ifPresent(status ->
                            sink.accept(node, RegistryVocabulary.OPERATOR_STATUS, RegistryVocabulary.of(status)));
            registration
                    .operatorReason()
                    .ifPresent(reason ->
                            sink.accept(node, RegistryVocabulary.OPERATOR_REASON, RegistryVocabulary.text(reason)));
            registration
                    .failing()
                    .ifPresent(reason ->
                            sink.accept(node, RegistryVocabulary.HEALTH_REASON, RegistryVocabulary.text(reason)));
            sink.accept(node, RegistryVocabulary.GENERATION, RegistryVocabulary.integer(registration.generation()));
            if (!registration.persistent()) {
                sink.accept(node, RegistryVocabulary.LEASE_SECONDS, seconds(registration.lease()));
                sink.accept(node, RegistryVocabulary.LEASE_ENDS, time(readAt.plus(registration.remaining())));
            }
            for (String tag : registration.tags()) {
                sink.accept(node, RegistryVocabulary.TAG, RegistryVocabulary.tag(tag));
            }
            emitParts(instance, sink);
        }

        private void emitParts(Instance instance, Sink sink) {
            new TreeMap<>(instance.namedPorts()).forEach((name, port) -> {
                Node part = RegistryVocabulary.iri(node.getURI() + "#port-" + RegistryVocabulary.encoded(name));
                sink.accept(node, RegistryVocabulary.NAMED_PORT, part);
                sink.accept(part, RegistryVocabulary.A, RegistryVocabulary.NAMED_PORT_CLASS);
                sink.accept(part, RegistryVocabulary.NAME, RegistryVocabulary.text(name));
                sink.accept(part, RegistryVocabulary.PORT, RegistryVocabulary.integer(port));
            });
            new TreeMap<>(instance.metadata()).forEach((key, value) -> {
                Node part = RegistryVocabulary.iri(node.getURI() + "#metadata-" + RegistryVocabulary.encoded(key));
                sink.accept(node, RegistryVocabulary.METADATA, part);
                sink.accept(part, RegistryVocabulary.A, RegistryVocabulary.METADATUM);
                sink.accept(part, RegistryVocabulary.KEY, RegistryVocabulary.text(key));
                sink.accept(part, RegistryVocabulary.VALUE, RegistryVocabulary.text(value));
            });
        }
    }

    /** A service: the instances that share a name. */
    record OfService(Node node, String name) implements DescribedResource {

        @Override
        public boolean has(Node predicate) {
            return predicate.equals(RegistryVocabulary.A) || predicate.equals(RegistryVocabulary.NAME);
        }

        @Override
        public void emit(Sink sink) {
            sink.accept(node, RegistryVocabulary.A, RegistryVocabulary.SERVICE_CLASS);
            sink.accept(node, RegistryVocabulary.NAME, RegistryVocabulary.text(name));
        }
    }

    /** A tag and its components. */
    record OfTag(Node node, String spelling) implements DescribedResource {

        private static final Set<Node> PREDICATES = Set.of(
                RegistryVocabulary.A,
                RegistryVocabulary.SPELLING,
                RegistryVocabulary.CONCEPT,
                RegistryVocabulary.SUBJECT,
                RegistryVocabulary.PREDICATE,
                RegistryVocabulary.OBJECT);

        @Override
        public boolean has(Node predicate) {
            return PREDICATES.contains(predicate);
        }

        @Override
        public void emit(Sink sink) {
            sink.accept(node, RegistryVocabulary.A, RegistryVocabulary.TAG_CLASS);
            sink.accept(node, RegistryVocabulary.SPELLING, RegistryVocabulary.text(spelling));
            Tag tag = Tag.parse(spelling);
            if (tag instanceof Iri iri) {
                sink.accept(node, RegistryVocabulary.A, RegistryVocabulary.CONCEPT_TAG);
                sink.accept(node, RegistryVocabulary.CONCEPT, RegistryVocabulary.iri(iri.value()));
            } else if (tag instanceof Statement statement) {
                sink.accept(node, RegistryVocabulary.A, RegistryVocabulary.STATEMENT_TAG);
                sink.accept(
                        node,
                        RegistryVocabulary.SUBJECT,
                        RegistryVocabulary.iri(statement.subject().value()));
                sink.accept(
                        node,
                        RegistryVocabulary.PREDICATE,
                        RegistryVocabulary.iri(statement.predicate().value()));
                sink.accept(node, RegistryVocabulary.OBJECT, node(statement.object()));
                if (statement.predicate().equals(Statement.RDF_TYPE) && statement.object() instanceof Iri concept) {
                    sink.accept(node, RegistryVocabulary.CONCEPT, RegistryVocabulary.iri(concept.value()));
                }
            } else if (tag instanceof ServiceName) {
                sink.accept(node, RegistryVocabulary.A, RegistryVocabulary.NAME_TAG);
            }
        }

        private static Node node(Term term) {
            if (term instanceof Iri iri) {
                return RegistryVocabulary.iri(iri.value());
            }
            if (term instanceof Literal literal) {
                return literal.language().isPresent()
                        ? NodeFactory.createLiteralLang(
                                literal.lexical(), literal.language().get())
                        : NodeFactory.createLiteralDT(
                                literal.lexical(),
                                TypeMapper.getInstance()
                                        .getSafeTypeByName(literal.datatype().value()));
            }
            throw new IllegalArgumentException("unknown term type: " + term);
        }
    }

    /** A cluster member. */
    record OfMember(Node node, Member member) implements DescribedResource {

        private static final Set<Node> PREDICATES = Set.of(
                RegistryVocabulary.A,
                RegistryVocabulary.ID,
                RegistryVocabulary.HOST,
                RegistryVocabulary.PORT,
                RegistryVocabulary.STATE,
                RegistryVocabulary.SHARE,
                RegistryVocabulary.NODE,
                RegistryVocabulary.ZONE,
                RegistryVocabulary.REGION);

        @Override
        public boolean has(Node predicate) {
            return PREDICATES.contains(predicate);
        }

        @Override
        public void emit(Sink sink) {
            sink.accept(node, RegistryVocabulary.A, RegistryVocabulary.MEMBER_CLASS);
            sink.accept(node, RegistryVocabulary.ID, RegistryVocabulary.text(member.id()));
            sink.accept(
                    node,
                    RegistryVocabulary.HOST,
                    RegistryVocabulary.text(member.address().host().toString()));
            sink.accept(
                    node,
                    RegistryVocabulary.PORT,
                    RegistryVocabulary.integer(member.address().port()));
            sink.accept(node, RegistryVocabulary.STATE, RegistryVocabulary.of(member.state()));
            member.ringShare()
                    .ifPresent(share -> sink.accept(
                            node,
                            RegistryVocabulary.SHARE,
                            RegistryVocabulary.typed(Double.toString(share), XSDDatatype.XSDdouble)));
            emitLocality(node, member.locality(), sink);
        }
    }

    /** A stored ontology document. */
    record OfOntology(Node node, OntologyInfo info) implements DescribedResource {

        private static final Set<Node> PREDICATES = Set.of(
                RegistryVocabulary.A,
                RegistryVocabulary.TRIPLES,
                RegistryVocabulary.CONTENT_HASH,
                RegistryVocabulary.VERSION);

        @Override
        public boolean has(Node predicate) {
            return PREDICATES.contains(predicate);
        }

        @Override
        public void emit(Sink sink) {
            sink.accept(node, RegistryVocabulary.A, RegistryVocabulary.ONTOLOGY_CLASS);
            sink.accept(node, RegistryVocabulary.TRIPLES, RegistryVocabulary.integer(info.triples()));
            sink.accept(node, RegistryVocabulary.CONTENT_HASH, RegistryVocabulary.text(info.contentHash()));
            sink.accept(node, RegistryVocabulary.VERSION, RegistryVocabulary.integer(info.version()));
        }
    }

    /** The registry snapshot itself. */
    record OfRegistry(Instant readAt, DegradedReason degradedReason, String ontologyVersion)
            implements DescribedResource {

        private static final Set<Node> PREDICATES = Set.of(
                RegistryVocabulary.A,
                RegistryVocabulary.READ_AT,
                RegistryVocabulary.DEGRADED,
                RegistryVocabulary.DEGRADED_REASON,
                RegistryVocabulary.ONTOLOGY_VERSION);

        @Override
        public Node node() {
            return RegistryVocabulary.REGISTRY;
        }

        @Override
        public boolean has(Node predicate) {
            return PREDICATES.contains(predicate);
        }

        @Override
        public void emit(Sink sink) {
            sink.accept(node(), RegistryVocabulary.A, RegistryVocabulary.REGISTRY_CLASS);
            sink.accept(node(), RegistryVocabulary.READ_AT, time(readAt));
            sink.accept(
                    node(),
                    RegistryVocabulary.DEGRADED,
                    RegistryVocabulary.typed(Boolean.toString(degradedReason.isDegraded()), XSDDatatype.XSDboolean));
            if (degradedReason.isDegraded()) {
                sink.accept(node(), RegistryVocabulary.DEGRADED_REASON, RegistryVocabulary.text(degradedReason.name()));
            }
            sink.accept(node(), RegistryVocabulary.ONTOLOGY_VERSION, RegistryVocabulary.text(ontologyVersion));
        }
    }

    private static void emitLocality(Node node, Locality place, Sink sink) {
        place.node().ifPresent(name -> sink.accept(node, RegistryVocabulary.NODE, RegistryVocabulary.text(name)));
        place.zone().ifPresent(name -> sink.accept(node, RegistryVocabulary.ZONE, RegistryVocabulary.text(name)));
        place.region().ifPresent(name -> sink.accept(node, RegistryVocabulary.REGION, RegistryVocabulary.text(name)));
    }

    private static Node time(Instant time) {
        return RegistryVocabulary.typed(time.toString(), XSDDatatype.XSDdateTime);
    }

    private static Node seconds(Duration duration) {
        return RegistryVocabulary.typed(
                BigDecimal.valueOf(duration.toMillis(), 3).toPlainString(), XSDDatatype.XSDdecimal);
    }
}
