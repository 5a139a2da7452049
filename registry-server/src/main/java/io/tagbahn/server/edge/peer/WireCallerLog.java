// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Origin;
import io.tagbahn.model.Origin.Family;
import io.tagbahn.model.Secrets;
import io.tagbahn.model.Selector;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Where;
import io.tagbahn.server.callers.CallerIdentity;
import io.tagbahn.server.callers.CallerLogPage;
import io.tagbahn.server.callers.ConsulFilter;
import io.tagbahn.server.callers.Ledger;
import io.tagbahn.server.callers.LookupOutcome;
import io.tagbahn.server.callers.RecordedLookup;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.callers.RedactedQuery;
import io.tagbahn.server.callers.RowSelection;
import io.tagbahn.server.edge.WireQueries;
import io.tagbahn.server.inference.MeaningSince;
import io.tagbahn.thrift.peer.LookupConsulFilter;
import io.tagbahn.thrift.peer.LookupFilter;
import io.tagbahn.thrift.peer.LookupLedger;
import io.tagbahn.thrift.peer.LookupPart;
import io.tagbahn.thrift.peer.LookupQuestion;
import io.tagbahn.thrift.peer.LookupRow;
import io.tagbahn.thrift.peer.LookupRows;
import io.tagbahn.wire.WireQuery;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.thrift.TDeserializer;
import org.apache.thrift.TException;
import org.apache.thrift.TSerializer;
import org.apache.thrift.protocol.TCompactProtocol;
import org.jspecify.annotations.Nullable;

/** Maps the record of callers to and from its Thrift types. */
public final class WireCallerLog {

    private static final String EVERYTHING = "everything";
    private static final String CONCEPTS = "concepts";
    private static final String ENTRIES = "entries";
    private static final String SERVICE = "service";
    private static final String FOLDED_SERVICE = "folded-service";
    private static final String SEMANTIC = "semantic";
    private static final String QUERY = "query";
    private static final String DNS_LABEL = "dns-label";
    private static final String CONSUL_NAME = "consul-name";
    private static final String FILTERED_CONSUL_NAME = "filtered-consul-name";
    private static final String EUREKA_VIP = "eureka-vip";

    private WireCallerLog() {}

    /** Encodes a page for the data directory. */
    public static byte[] toBytes(CallerLogPage page) throws IOException {
        try {
            return new TSerializer(new TCompactProtocol.Factory()).serialize(toWire(page));
        } catch (TException e) {
            throw new IOException(e);
        }
    }

    /** @throws IOException if the bytes are not a result of {@link #toBytes} */
    public static CallerLogPage fromBytes(byte[] bytes) throws IOException {
        try {
            LookupRows wire = new LookupRows();
            // No list or string can be longer than the input.
            new TDeserializer(new TCompactProtocol.Factory(bytes.length, bytes.length)).deserialize(wire, bytes);
            return fromWire(wire);
        } catch (TException | RuntimeException e) {
            throw new IOException("it is damaged", e);
        }
    }

    static LookupFilter toWire(RowSelection selection, OptionalLong after) {
        LookupFilter wire = new LookupFilter(
                selection.namespaces().stream().map(Namespace::name).toList());
        selection.sinceMillis().ifPresent(wire::setSinceMillis);
        after.ifPresent(wire::setAfter);
        selection.digests().map(List::copyOf).ifPresent(wire::setDigests);
        if (selection.samples()) {
            wire.setSamples(true);
        }
        return wire;
    }

    static RowSelection fromWire(LookupFilter wire) {
        return new RowSelection(
                wire.getNamespaces().stream().map(Namespace::new).collect(Collectors.toSet()),
                wire.isSetSinceMillis() ? OptionalLong.of(wire.getSinceMillis()) : OptionalLong.empty(),
                Optional.ofNullable(wire.getDigests()).map(HashSet::new),
                wire.isSamples());
    }

    static LookupRows toWire(CallerLogPage page) {
        LookupRows wire = new LookupRows(
                page.lookups().stream().map(WireCallerLog::toWire).toList(), toWire(page.ledger()));
        page.next().ifPresent(wire::setNext);
        return wire;
    }

    static CallerLogPage fromWire(LookupRows wire) {
        // The rows are kept for a long time, and most of them have the same namespace and token.
        Map<String, Namespace> namespaces = new HashMap<>();
        return new CallerLogPage(
                wire.getRows().stream()
                        .map(row -> fromWire(row, namespaces.computeIfAbsent(row.getNs(), Namespace::new)))
                        .toList(),
                fromWire(wire.getLedger()),
                wire.isSetNext() ? OptionalLong.of(wire.getNext()) : OptionalLong.empty());
    }

    static LookupLedger toWire(Ledger ledger) {
        Map<String, Long> dropped = new TreeMap<>();
        ledger.droppedUntilMillis().forEach((namespace, millis) -> dropped.put(namespace.name(), millis));
        return new LookupLedger(
                ledger.startMillis(),
                ledger.parts().stream()
                        .map(part -> new LookupPart(
                                part.node(), part.run(), part.state().name(), part.atMillis()))
                        .toList(),
                dropped);
    }

    static Ledger fromWire(LookupLedger wire) {
        Map<Namespace, Long> dropped = new HashMap<>();
        wire.getDroppedUntilMillis().forEach((name, millis) -> dropped.put(new Namespace(name), millis));
        return new Ledger(
                wire.getStartMillis(),
                wire.getParts().stream()
                        .map(part -> new Ledger.Part(
                                part.getNode(),
                                part.getRun(),
                                constant(Ledger.State.class, "state", part.getState()),
                                part.getAtMillis()))
                        .toList(),
                dropped);
    }

    private static LookupRow toWire(RecordedLookup lookup) {
        CallerIdentity caller = lookup.caller();
        InetAddress address = caller.address();
        LookupRow wire = new LookupRow()
                .setName(caller.name())
                .setInferred(caller.isInferred())
                .setAddress(address == null ? new byte[0] : address.getAddress())
                .setTokenId(caller.tokenId())
                .setApi(caller.api().name())
                .setNs(caller.namespace().name())
                .setFallback(caller.fallback())
                .setInteractive(caller.interactive())
                .setMeaningSince(caller.since().version())
                .setQuestion(toWire(lookup.query()))
                .setNetwork(lookup.network())
                .setFirstSeenMillis(lookup.firstSeenMillis())
                .setLastSeenMillis(lookup.lastSeenMillis())
                .setWatching(lookup.watching())
                .setLastFound(lookup.lastFound())
                .setOutcome(
                        lookup.outcome() == LookupOutcome.UNKNOWN
                                ? null
                                : lookup.outcome().name())
                .setFamily(
                        lookup.family() == Family.ANY ? null : lookup.family().name());
        if (lookup.foundMillis() != 0) {
            wire.setFoundMillis(lookup.foundMillis());
        }
        if (lookup.waivedMillis() != 0) {
            wire.setWaivedMillis(lookup.waivedMillis());
        }
        return wire;
    }

    private static RecordedLookup fromWire(LookupRow wire, Namespace namespace) {
        CallerIdentity caller = new CallerIdentity(
                wire.getName().isEmpty() ? "" : Secrets.redact(wire.getName()),
                wire.isInferred(),
                address(wire.getAddress()),
                wire.getTokenId().intern(),
                constant(Origin.Api.class, "api", wire.getApi()),
                namespace,
                wire.isFallback(),
                wire.isInteractive(),
                wire.getMeaningSince() == 0 ? MeaningSince.EVER : new MeaningSince(wire.getMeaningSince()));
        return new RecordedLookup(
                caller,
                RedactedQuery.of(fromWire(wire.getQuestion())),
                wire.getNetwork(),
                wire.getFirstSeenMillis(),
                wire.getLastSeenMillis(),
                wire.isWatching(),
                wire.getLastFound(),
                wire.isSetOutcome()
                        ? constant(LookupOutcome.class, "outcome", wire.getOutcome())
                        : LookupOutcome.UNKNOWN,
                wire.isSetFamily() ? constant(Family.class, "family", wire.getFamily()) : Family.ANY,
                wire.getFoundMillis(),
                wire.getWaivedMillis());
    }

    private static @Nullable InetAddress address(byte[] bytes) {
        try {
            return bytes.length == 0 ? null : InetAddress.getByAddress(bytes);
        } catch (UnknownHostException e) {
            throw new InvalidArgument("address", "must have 4 or 16 bytes, got " + bytes.length);
        }
    }

    private static <E extends Enum<E>> E constant(Class<E> type, String field, String name) {
        try {
            return Enum.valueOf(type, name);
        } catch (IllegalArgumentException e) {
            throw new InvalidArgument(field, "is unknown: " + name);
        }
    }

    private static LookupQuestion toWire(RecordedQuery query) {
        if (query instanceof RecordedQuery.Inferred inferred) {
            return toWire(inferred.asLookup())
                    .setSelection(WireQueries.toWire(inferred.report()))
                    .setSelectedMillis(inferred.atMillis());
        }
        if (query instanceof RecordedQuery.AtPort named) {
            return toWire(named.base()).setPort(named.port());
        }
        if (query instanceof RecordedQuery.Compound compound) {
            return new LookupQuestion(QUERY, List.of(), Map.of(), List.of())
                    .setQuery(WireQuery.toWire(compound.query()));
        }
        Selector selector = query.selector();
        LookupQuestion wire = new LookupQuestion()
                .setNames(query.terms())
                .setConditions(selector.where().conditions())
                .setTags(selector.tags().stream().map(Tag::spelling).toList());
        return switch (query) {
            case RecordedQuery.Everything listing -> wire.setKind(listing.withConcepts() ? CONCEPTS : EVERYTHING);
            case RecordedQuery.Service service -> wire.setKind(service.anyCase() ? FOLDED_SERVICE : SERVICE);
            case RecordedQuery.Semantic semantic ->
                wire.setKind(SEMANTIC).setNames(List.of()).setSemantic(WireQueries.toWire(semantic.query()));
            case RecordedQuery.ConsulName consul -> {
                consul.filter()
                        .filter(filter -> !filter.equals(ConsulFilter.NONE))
                        .ifPresent(filter -> wire.setConsulFilter(new LookupConsulFilter(
                                filter.document().name(), filter.expression(), filter.nodeMeta(), filter.passing())));
                yield wire.setKind(
                                consul.filter().map(ConsulFilter::isSelective).orElse(true)
                                        ? FILTERED_CONSUL_NAME
                                        : CONSUL_NAME)
                        .setTags(consul.tags());
            }
            case RecordedQuery.DnsLabel _ -> wire.setKind(DNS_LABEL);
            case RecordedQuery.EurekaVip vip ->
                wire.setKind(EUREKA_VIP)
                        .setVipKind(
                                vip.kind() == RecordedQuery.EurekaVip.Kind.EITHER
                                        ? null
                                        : vip.kind().name());
            default -> wire.setKind(ENTRIES);
        };
    }

    private static RecordedQuery fromWire(LookupQuestion wire) {
        if (wire.isSetSelection()) {
            return new RecordedQuery.Inferred(WireQueries.fromWire(wire.getSelection()), wire.getSelectedMillis());
        }
        return wire.isSetPort() ? new RecordedQuery.AtPort(base(wire), wire.getPort()) : base(wire);
    }

    private static RecordedQuery base(LookupQuestion wire) {
        String kind = wire.getKind();
        if (kind.equals(QUERY) && wire.isSetQuery()) {
            return new RecordedQuery.Compound(WireQuery.fromWire(wire.getQuery()));
        }
        if (kind.equals(SEMANTIC) && wire.isSetSemantic()) {
            return new RecordedQuery.Semantic(WireQueries.fromWire(wire.getSemantic()), selector(wire));
        }
        return switch (kind) {
            case EVERYTHING -> RecordedQuery.Everything.INSTANCES;
            case CONCEPTS -> RecordedQuery.Everything.WITH_CONCEPTS;
            case ENTRIES ->
                new RecordedQuery.Entries(wire.getNames(), selector(wire).where());
            case SERVICE, FOLDED_SERVICE ->
                new RecordedQuery.Service(name(wire), kind.equals(FOLDED_SERVICE), selector(wire));
            case DNS_LABEL -> new RecordedQuery.DnsLabel(name(wire));
            case CONSUL_NAME, FILTERED_CONSUL_NAME ->
                new RecordedQuery.ConsulName(name(wire), wire.getTags(), consulFilter(wire));
            case EUREKA_VIP ->
                new RecordedQuery.EurekaVip(
                        name(wire),
                        wire.isSetVipKind()
                                ? constant(RecordedQuery.EurekaVip.Kind.class, "vipKind", wire.getVipKind())
                                : RecordedQuery.EurekaVip.Kind.EITHER);
            default -> throw new InvalidArgument("kind", "is unknown, or lacks its query: " + kind);
        };
    }

    private static Optional<ConsulFilter> consulFilter(LookupQuestion wire) {
        if (!wire.isSetConsulFilter()) {
            return wire.getKind().equals(CONSUL_NAME) ? Optional.of(ConsulFilter.NONE) : Optional.empty();
        }
        LookupConsulFilter filter = wire.getConsulFilter();
        return Optional.of(new ConsulFilter(
                constant(ConsulFilter.Document.class, "document", filter.getDocument()),
                filter.getExpression(),
                filter.getNodeMeta(),
                filter.isPassing()));
    }

    private static Selector selector(LookupQuestion wire) {
        return wire.getConditions().isEmpty() && wire.getTags().isEmpty()
                ? Selector.NONE
                : new Selector(new Where(wire.getConditions()), Tag.parseAll("tags", wire.getTags()));
    }

    private static String name(LookupQuestion wire) {
        if (wire.getNames().size() != 1) {
            throw new InvalidArgument(
                    "names", "must have one name, got " + wire.getNames().size());
        }
        return wire.getNames().get(0);
    }
}
