// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import static io.tagbahn.server.edge.sparql.RegistryVocabulary.integer;
import static io.tagbahn.server.edge.sparql.RegistryVocabulary.text;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.server.edge.http.PercentEncoding;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.store.InstanceView;
import java.math.BigDecimal;
import java.net.URLDecoder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.datatypes.xsd.XSDDatatype;
import org.apache.jena.graph.Node;
import org.jspecify.annotations.Nullable;

/**
 * An instance. Its named ports and metadata entries are parts, identified by IRI fragments. It does not emit the end of its
 * lease, which is soon outdated; see {@link LeaseEnds}.
 */
final class DescribedInstance implements DescribedResource {

    /** For each predicate, the function that passes on an instance's objects. */
    private static final Map<Node, BiConsumer<DescribedInstance, Consumer<Node>>> PROPERTIES = new LinkedHashMap<>();

    static {
        one(RegistryVocabulary.A, _ -> RegistryVocabulary.INSTANCE_CLASS);
        one(RegistryVocabulary.ID, each -> text(each.id().value()));
        one(RegistryVocabulary.SERVICE, DescribedInstance::service);
        one(RegistryVocabulary.SERVICE_NAME, each -> text(each.serviceName()));
        one(RegistryVocabulary.HOST, each -> text(each.instance().host().toString()));
        one(RegistryVocabulary.PORT, each -> integer(each.instance().port()));
        optionalText(RegistryVocabulary.NODE, view -> view.instance().locality().node());
        optionalText(RegistryVocabulary.ZONE, view -> view.instance().locality().zone());
        optionalText(
                RegistryVocabulary.REGION, view -> view.instance().locality().region());
        one(RegistryVocabulary.WEIGHT, each -> integer(each.registration.weight()));
        one(RegistryVocabulary.STATUS, each -> RegistryVocabulary.of(each.registration.status()));
        one(
                RegistryVocabulary.OWN_STATUS,
                each -> RegistryVocabulary.of(each.instance().status()));
        optional(
                RegistryVocabulary.OPERATOR_STATUS,
                view -> view.operatorStatus().map(RegistryVocabulary::of));
        optionalText(RegistryVocabulary.OPERATOR_REASON, RegistrationView::operatorReason);
        optionalText(RegistryVocabulary.HEALTH_REASON, RegistrationView::failing);
        one(RegistryVocabulary.GENERATION, each -> integer(each.registration.generation()));
        optional(RegistryVocabulary.LEASE_SECONDS, DescribedInstance::leaseSeconds);
        PROPERTIES.put(RegistryVocabulary.TAG, (each, objects) -> each.tags.forEach(tag -> objects.accept(tag.node())));
        PROPERTIES.put(
                RegistryVocabulary.NAMED_PORT,
                (each, objects) -> each.namedPorts().forEach(part -> objects.accept(part.node())));
        PROPERTIES.put(
                RegistryVocabulary.METADATA,
                (each, objects) -> each.metadata().forEach(part -> objects.accept(part.node())));
    }

    private static final Set<Node> OF_NAMED_PORTS =
            Set.of(RegistryVocabulary.A, RegistryVocabulary.NAME, RegistryVocabulary.PORT);

    private static final Set<Node> OF_METADATA =
            Set.of(RegistryVocabulary.A, RegistryVocabulary.KEY, RegistryVocabulary.VALUE);

    static final Set<Node> PREDICATES = Stream.of(
                    PROPERTIES.keySet(), OF_NAMED_PORTS, OF_METADATA, Set.of(RegistryVocabulary.LEASE_ENDS))
            .flatMap(Set::stream)
            .collect(Collectors.toUnmodifiableSet());

    private static final String PORT_FRAGMENT = "#port-";
    private static final String METADATA_FRAGMENT = "#metadata-";
    private static final int NODES_BYTES = 240;
    private static final int TAG_REFERENCE_BYTES = 8;

    private final Node node;
    private final RegistrationView registration;
    private final List<DescribedTag> tags;
    private final Instant readAt;
    private final long bytes;

    /** @param readAt when reading of the registration started */
    DescribedInstance(RegistrationView registration, List<DescribedTag> tags, Instant readAt) {
        this.node = RegistryVocabulary.instance(registration.instance().id().value());
        this.registration = registration.with(registration.instance(), List.of());
        this.tags = tags;
        this.readAt = readAt;
        this.bytes =
                2L * InstanceView.encodedBytesMax(registration.instance()) + (long) TAG_REFERENCE_BYTES * tags.size();
    }

    private static void one(Node predicate, Function<DescribedInstance, Node> object) {
        PROPERTIES.put(predicate, (each, objects) -> objects.accept(object.apply(each)));
    }

    private static void optional(Node predicate, Function<RegistrationView, Optional<Node>> object) {
        PROPERTIES.put(
                predicate, (each, objects) -> object.apply(each.registration).ifPresent(objects));
    }

    private static void optionalText(Node predicate, Function<RegistrationView, Optional<String>> object) {
        optional(predicate, object.andThen(value -> value.map(RegistryVocabulary::text)));
    }

    private static Optional<Node> leaseSeconds(RegistrationView view) {
        return view.persistent()
                ? Optional.empty()
                : Optional.of(RegistryVocabulary.typed(
                        BigDecimal.valueOf(view.lease().toMillis(), 3).toPlainString(), XSDDatatype.XSDdecimal));
    }

    @Override
    public Node node() {
        return node;
    }

    /** Returns the registration without its {@link #tags}. */
    RegistrationView registration() {
        return registration;
    }

    List<DescribedTag> tags() {
        return tags;
    }

    /** Returns the approximate memory of the registration, without the tags, which instances share. */
    long bytes() {
        return bytes;
    }

    /** Returns the approximate memory of the IRI and the other objects that present the registration. */
    long nodeBytes() {
        return (long) NODES_BYTES + node.getURI().length();
    }

    Instant readAt() {
        return readAt;
    }

    private Instance instance() {
        return registration.instance();
    }

    InstanceId id() {
        return instance().id();
    }

    String serviceName() {
        return instance().serviceName().value();
    }

    Node service() {
        return RegistryVocabulary.service(serviceName());
    }

    @Override
    public void emit(Sink sink) {
        PROPERTIES.keySet().forEach(predicate -> emit(predicate, sink));
    }

    @Override
    public void emit(@Nullable Node predicate, Sink sink) {
        if (predicate == null) {
            emit(sink);
            return;
        }
        BiConsumer<DescribedInstance, Consumer<Node>> property = PROPERTIES.get(predicate);
        if (property != null) {
            property.accept(this, object -> sink.accept(node, predicate, object));
        }
    }

    @Override
    public List<DescribedResource> parts(@Nullable Node predicate) {
        List<DescribedResource> parts = new ArrayList<>();
        if (predicate == null || OF_NAMED_PORTS.contains(predicate)) {
            parts.addAll(namedPorts());
        }
        if (predicate == null || OF_METADATA.contains(predicate)) {
            parts.addAll(metadata());
        }
        return parts;
    }

    private List<DescribedResource> namedPorts() {
        List<DescribedResource> parts = new ArrayList<>();
        new TreeMap<>(instance().namedPorts())
                .forEach((name, port) -> parts.add(new OfNamedPort(partIri(PORT_FRAGMENT, name), name, port)));
        return parts;
    }

    private List<DescribedResource> metadata() {
        List<DescribedResource> parts = new ArrayList<>();
        new TreeMap<>(instance().metadata())
                .forEach((key, value) -> parts.add(new OfMetadatum(partIri(METADATA_FRAGMENT, key), key, value)));
        return parts;
    }

    /** Returns the part that an IRI names, if there is one. The IRI must be this instance's, with a fragment. */
    @Nullable
    DescribedResource part(Node iri) {
        String text = iri.getURI();
        String name;
        try {
            name = URLDecoder.decode(
                    text.substring(text.indexOf('-', node.getURI().length()) + 1), UTF_8);
        } catch (IllegalArgumentException e) {
            return null; // no part has a malformed escape
        }
        String value = instance().metadata().get(name);
        if (value != null && iri.equals(partIri(METADATA_FRAGMENT, name))) {
            return new OfMetadatum(iri, name, value);
        }
        Integer port = instance().namedPorts().get(name);
        return port != null && iri.equals(partIri(PORT_FRAGMENT, name)) ? new OfNamedPort(iri, name, port) : null;
    }

    private Node partIri(String kind, String name) {
        return RegistryVocabulary.iri(node.getURI() + kind + PercentEncoding.encoded(name));
    }
}
