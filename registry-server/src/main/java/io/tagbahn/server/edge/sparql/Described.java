// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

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
import io.tagbahn.server.service.Registered;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.TreeMap;
import org.apache.jena.datatypes.TypeMapper;
import org.apache.jena.datatypes.xsd.XSDDatatype;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;

/** A thing of which something is told; its triples are made when they are asked for. */
sealed interface Described {

    /** The subject of its triples. */
    Node node();

    /** Tells all that there is to tell. */
    void tell(Sink sink);

    /** Whether it may have a property at all. */
    boolean has(Node predicate);

    /** Takes in what is told, a predicate and an object of it at a time. */
    interface Sink {
        void take(Node subject, Node predicate, Node object);
    }

    /** An instance with its ports and metadata, which are things of their own below it. */
    record OfInstance(Node node, Registered registered, Instant readAt) implements Described {

        private static final Set<Node> PREDICATES = Set.of(
                Terms.A,
                Terms.ID,
                Terms.SERVICE,
                Terms.SERVICE_NAME,
                Terms.HOST,
                Terms.PORT,
                Terms.NAMED_PORT,
                Terms.METADATA,
                Terms.KEY,
                Terms.VALUE,
                Terms.NAME,
                Terms.NODE,
                Terms.ZONE,
                Terms.REGION,
                Terms.WEIGHT,
                Terms.STATUS,
                Terms.OWN_STATUS,
                Terms.OPERATOR_STATUS,
                Terms.OPERATOR_REASON,
                Terms.HEALTH_REASON,
                Terms.GENERATION,
                Terms.LEASE_SECONDS,
                Terms.LEASE_ENDS,
                Terms.TAG);

        @Override
        public boolean has(Node predicate) {
            return PREDICATES.contains(predicate);
        }

        @Override
        public void tell(Sink sink) {
            Instance instance = registered.instance();
            sink.take(node, Terms.A, Terms.INSTANCE_CLASS);
            sink.take(node, Terms.ID, Terms.text(instance.id().value()));
            sink.take(node, Terms.SERVICE, Terms.service(instance.serviceName().value()));
            sink.take(
                    node, Terms.SERVICE_NAME, Terms.text(instance.serviceName().value()));
            sink.take(node, Terms.HOST, Terms.text(instance.host().toString()));
            sink.take(node, Terms.PORT, Terms.integer(instance.port()));
            tellPlace(node, instance.locality(), sink);
            sink.take(node, Terms.WEIGHT, Terms.integer(instance.weight()));
            sink.take(node, Terms.STATUS, Terms.of(registered.status()));
            sink.take(node, Terms.OWN_STATUS, Terms.of(instance.status()));
            registered.operatorStatus().ifPresent(status -> sink.take(node, Terms.OPERATOR_STATUS, Terms.of(status)));
            registered.operatorReason().ifPresent(reason -> sink.take(node, Terms.OPERATOR_REASON, Terms.text(reason)));
            registered.failing().ifPresent(reason -> sink.take(node, Terms.HEALTH_REASON, Terms.text(reason)));
            sink.take(node, Terms.GENERATION, Terms.integer(registered.generation()));
            sink.take(node, Terms.LEASE_SECONDS, seconds(registered.lease()));
            sink.take(node, Terms.LEASE_ENDS, time(readAt.plus(registered.left())));
            for (String tag : registered.tags()) {
                sink.take(node, Terms.TAG, Terms.tag(tag));
            }
            tellParts(instance, sink);
        }

        private void tellParts(Instance instance, Sink sink) {
            new TreeMap<>(instance.namedPorts()).forEach((name, port) -> {
                Node part = Terms.iri(node.getURI() + "#port-" + Terms.encoded(name));
                sink.take(node, Terms.NAMED_PORT, part);
                sink.take(part, Terms.A, Terms.NAMED_PORT_CLASS);
                sink.take(part, Terms.NAME, Terms.text(name));
                sink.take(part, Terms.PORT, Terms.integer(port));
            });
            new TreeMap<>(instance.metadata()).forEach((key, value) -> {
                Node part = Terms.iri(node.getURI() + "#metadata-" + Terms.encoded(key));
                sink.take(node, Terms.METADATA, part);
                sink.take(part, Terms.A, Terms.METADATUM);
                sink.take(part, Terms.KEY, Terms.text(key));
                sink.take(part, Terms.VALUE, Terms.text(value));
            });
        }
    }

    /** What instances of one name have in common. */
    record OfService(Node node, String name) implements Described {

        @Override
        public boolean has(Node predicate) {
            return predicate.equals(Terms.A) || predicate.equals(Terms.NAME);
        }

        @Override
        public void tell(Sink sink) {
            sink.take(node, Terms.A, Terms.SERVICE_CLASS);
            sink.take(node, Terms.NAME, Terms.text(name));
        }
    }

    /** A tag, taken apart. */
    record OfTag(Node node, String spelling) implements Described {

        private static final Set<Node> PREDICATES =
                Set.of(Terms.A, Terms.SPELLING, Terms.CONCEPT, Terms.SUBJECT, Terms.PREDICATE, Terms.OBJECT);

        @Override
        public boolean has(Node predicate) {
            return PREDICATES.contains(predicate);
        }

        @Override
        public void tell(Sink sink) {
            sink.take(node, Terms.A, Terms.TAG_CLASS);
            sink.take(node, Terms.SPELLING, Terms.text(spelling));
            Tag tag = Tag.parse(spelling);
            if (tag instanceof Iri iri) {
                sink.take(node, Terms.A, Terms.CONCEPT_TAG);
                sink.take(node, Terms.CONCEPT, Terms.iri(iri.value()));
            } else if (tag instanceof Statement statement) {
                sink.take(node, Terms.A, Terms.STATEMENT_TAG);
                sink.take(node, Terms.SUBJECT, Terms.iri(statement.subject().value()));
                sink.take(node, Terms.PREDICATE, Terms.iri(statement.predicate().value()));
                sink.take(node, Terms.OBJECT, node(statement.object()));
                if (statement.predicate().equals(Statement.RDF_TYPE) && statement.object() instanceof Iri concept) {
                    sink.take(node, Terms.CONCEPT, Terms.iri(concept.value()));
                }
            } else if (tag instanceof ServiceName) {
                sink.take(node, Terms.A, Terms.NAME_TAG);
            }
        }

        private static Node node(Term term) {
            if (term instanceof Iri iri) {
                return Terms.iri(iri.value());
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
            throw new IllegalArgumentException("no such term: " + term);
        }
    }

    /** A node of the cluster. */
    record OfMember(Node node, Member member) implements Described {

        private static final Set<Node> PREDICATES = Set.of(
                Terms.A,
                Terms.ID,
                Terms.HOST,
                Terms.PORT,
                Terms.STATE,
                Terms.SHARE,
                Terms.NODE,
                Terms.ZONE,
                Terms.REGION);

        @Override
        public boolean has(Node predicate) {
            return PREDICATES.contains(predicate);
        }

        @Override
        public void tell(Sink sink) {
            sink.take(node, Terms.A, Terms.MEMBER_CLASS);
            sink.take(node, Terms.ID, Terms.text(member.id()));
            sink.take(node, Terms.HOST, Terms.text(member.address().host().toString()));
            sink.take(node, Terms.PORT, Terms.integer(member.address().port()));
            sink.take(node, Terms.STATE, Terms.of(member.state()));
            member.ringShare()
                    .ifPresent(share ->
                            sink.take(node, Terms.SHARE, Terms.typed(Double.toString(share), XSDDatatype.XSDdouble)));
            tellPlace(node, member.locality(), sink);
        }
    }

    /** A document that the registry holds. */
    record OfOntology(Node node, OntologyInfo info) implements Described {

        private static final Set<Node> PREDICATES = Set.of(Terms.A, Terms.TRIPLES, Terms.CONTENT_HASH, Terms.VERSION);

        @Override
        public boolean has(Node predicate) {
            return PREDICATES.contains(predicate);
        }

        @Override
        public void tell(Sink sink) {
            sink.take(node, Terms.A, Terms.ONTOLOGY_CLASS);
            sink.take(node, Terms.TRIPLES, Terms.integer(info.triples()));
            sink.take(node, Terms.CONTENT_HASH, Terms.text(info.contentHash()));
            sink.take(node, Terms.VERSION, Terms.integer(info.version()));
        }
    }

    /** The registry as it was read. */
    record OfRegistry(Instant readAt, boolean degraded, String ontologyVersion) implements Described {

        private static final Set<Node> PREDICATES =
                Set.of(Terms.A, Terms.READ_AT, Terms.DEGRADED, Terms.ONTOLOGY_VERSION);

        @Override
        public Node node() {
            return Terms.REGISTRY;
        }

        @Override
        public boolean has(Node predicate) {
            return PREDICATES.contains(predicate);
        }

        @Override
        public void tell(Sink sink) {
            sink.take(node(), Terms.A, Terms.REGISTRY_CLASS);
            sink.take(node(), Terms.READ_AT, time(readAt));
            sink.take(node(), Terms.DEGRADED, Terms.typed(Boolean.toString(degraded), XSDDatatype.XSDboolean));
            sink.take(node(), Terms.ONTOLOGY_VERSION, Terms.text(ontologyVersion));
        }
    }

    private static void tellPlace(Node node, Locality place, Sink sink) {
        place.node().ifPresent(name -> sink.take(node, Terms.NODE, Terms.text(name)));
        place.zone().ifPresent(name -> sink.take(node, Terms.ZONE, Terms.text(name)));
        place.region().ifPresent(name -> sink.take(node, Terms.REGION, Terms.text(name)));
    }

    private static Node time(Instant time) {
        return Terms.typed(time.toString(), XSDDatatype.XSDdateTime);
    }

    private static Node seconds(Duration duration) {
        return Terms.typed(BigDecimal.valueOf(duration.toMillis(), 3).toPlainString(), XSDDatatype.XSDdecimal);
    }
}
