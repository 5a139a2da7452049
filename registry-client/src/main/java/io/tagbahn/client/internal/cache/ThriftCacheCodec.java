// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.cache;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticMatch;
import io.tagbahn.client.ServicePeers;
import io.tagbahn.client.internal.cache.DiscoveryCache.CachedResult;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.ScopedQuery;
import io.tagbahn.client.internal.transport.SemanticAnswers;
import io.tagbahn.client.internal.transport.ThriftNode;
import io.tagbahn.client.internal.transport.ThriftQueries;
import io.tagbahn.client.internal.transport.ThriftSemantics;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Match;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.TagPeers;
import io.tagbahn.thrift.DiscoveryQuery;
import io.tagbahn.thrift.DiscoveryResult;
import io.tagbahn.thrift.SemanticQuery;
import io.tagbahn.thrift.SemanticResult;
import io.tagbahn.thrift.ServicePeer;
import io.tagbahn.thrift.TagDiscoveryQuery;
import io.tagbahn.thrift.TagDiscoveryResult;
import io.tagbahn.wire.WireDiagnostics;
import io.tagbahn.wire.WireDiscovery;
import io.tagbahn.wire.WireInstance;
import io.tagbahn.wire.WireQuery;
import io.tagbahn.wire.WireSemantics;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.thrift.TBase;
import org.apache.thrift.TDeserializer;
import org.apache.thrift.TException;
import org.apache.thrift.TSerializer;
import org.apache.thrift.protocol.TCompactProtocol;

/** Encodes cached queries and results, using their Thrift wire types. */
public final class ThriftCacheCodec {

    /** The digest of a client without a token, whose namespace is the default one unless it names another. */
    public static final long NO_TOKEN = 0;

    private static final int NAMED = 1;
    private static final int TAGGED = 2;
    private static final int SEMANTIC = 3;
    private static final int RANKED = 4;
    /** Precedes an entry with its namespace and fallback setting. */
    private static final int SCOPED = 5;
    /** Precedes an entry with the digest of the token that chose its namespace. */
    private static final int TOKEN_BOUND = 6;
    /** A semantic entry that the client has inferred. It ends with the identity of that inference. */
    private static final int INFERRED = 7;

    /** No cached result is larger than this. */
    private static final int PART_BYTES_MAX = 256 << 20;

    private ThriftCacheCodec() {}

    /** Returns whether a client that does not know namespaces may serve this result. */
    public static boolean isPlain(CachedResult<?> cached) {
        return !(cached.query() instanceof ScopedQuery) && !isTokenBound(cached);
    }

    /** A query that names no namespace gets that of its token, so its result may be wrong for another token. */
    private static <A> boolean isTokenBound(CachedResult<A> cached) {
        boolean named = cached.query() instanceof ScopedQuery<A> scoped
                && scoped.namespace().isPresent();
        return !named
                && !cached.query()
                        .origin(cached.result())
                        .orElse(Namespace.DEFAULT)
                        .isDefault();
    }

    /** @param nowMillis epoch time, used to store ages as timestamps that a later process can interpret */
    public static byte[] toBytes(List<CachedResult<?>> results, long nowMillis, long tokenDigest) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        writeSection(results.stream().filter(each -> !isInferred(each.query())).toList(), nowMillis, tokenDigest, out);
        // Earlier releases stop reading after the first section, and would refuse a file with these entries in it.
        List<CachedResult<?>> inferred =
                results.stream().filter(each -> isInferred(each.query())).toList();
        if (!inferred.isEmpty()) {
            writeSection(inferred, nowMillis, tokenDigest, out);
        }
        return bytes.toByteArray();
    }

    private static boolean isInferred(LookupQuery<?> query) {
        return query instanceof ScopedQuery<?> scoped
                ? isInferred(scoped.query())
                : query instanceof LookupQuery.Semantic semantic
                        && semantic.inference().isPresent();
    }

    private static void writeSection(
            List<CachedResult<?>> results, long nowMillis, long tokenDigest, DataOutputStream out) throws IOException {
        out.writeInt(results.size());
        for (CachedResult<?> each : results) {
            out.writeLong(nowMillis - each.age().toMillis());
            if (isTokenBound(each)) {
                out.writeByte(TOKEN_BOUND);
                out.writeLong(tokenDigest);
            }
            write(each.query(), each, out);
        }
        out.writeLong(tokenDigest); // earlier releases neither write nor read this
    }

    private static void write(LookupQuery<?> request, CachedResult<?> cached, DataOutputStream out) throws IOException {
        switch (request) {
            case ScopedQuery<?> scoped -> {
                out.writeByte(SCOPED);
                out.writeUTF(scoped.namespace().map(Namespace::name).orElse(""));
                out.writeBoolean(scoped.fallback());
                write(scoped.query(), cached, out);
            }
            case LookupQuery.Named named -> {
                ServicePeers result = (ServicePeers) cached.result();
                write(NAMED, new DiscoveryQuery(named.name().value()), toWire(result), out);
            }
            case LookupQuery.Tagged tagged -> {
                TagPeers result = (TagPeers) cached.result();
                write(TAGGED, new TagDiscoveryQuery(tagged.tags()), toWire(result), out);
            }
            case LookupQuery.Semantic semantic -> {
                SemanticQuery query = ThriftSemantics.toWire(semantic.query(), semantic.near());
                SemanticResult result = toWire(
                        (SemanticAnswer) cached.result(), semantic.query().explain());
                if (semantic.query().pattern().spelling().startsWith(LookupQuery.Semantic.SELECTOR_PREFIX)) {
                    result.setDiagnostics(List.of()).unsetTermWarnings(); // they may quote a bound value
                }
                write(isInferred(semantic) ? INFERRED : SEMANTIC, query, result, out);
                if (isInferred(semantic)) {
                    out.writeUTF(semantic.inference().orElseThrow());
                }
            }
            case LookupQuery.Ranked ranked ->
                write(RANKED, WireQuery.toWire(ranked.query()), WireQuery.toWire((QueryResult) cached.result()), out);
            default -> throw new IllegalArgumentException("unknown query type: " + request);
        }
    }

    private static void write(int kind, TBase<?, ?> request, TBase<?, ?> result, DataOutputStream out)
            throws IOException {
        out.writeByte(kind);
        try {
            for (TBase<?, ?> part : List.<TBase<?, ?>>of(request, result)) {
                byte[] bytes = new TSerializer(new TCompactProtocol.Factory()).serialize(part);
                out.writeInt(bytes.length);
                out.write(bytes);
            }
        } catch (TException e) {
            throw new IOException("cannot encode a cache entry", e);
        }
    }

    private static DiscoveryResult toWire(ServicePeers result) {
        return new DiscoveryResult(peers(result.instances()))
                .setDegraded(result.degraded())
                .setDegradedReason(WireDiscovery.toWire(result.degradedReason()));
    }

    private static TagDiscoveryResult toWire(TagPeers result) {
        Map<String, List<ServicePeer>> peers = new HashMap<>();
        result.instances().forEach((tag, instances) -> peers.put(tag, peers(instances)));
        return new TagDiscoveryResult(peers)
                .setDegraded(result.degraded())
                .setDegradedReason(WireDiscovery.toWire(result.degradedReason()));
    }

    private static SemanticResult toWire(SemanticAnswer result, boolean explained) {
        List<io.tagbahn.thrift.SemanticMatch> matches = result.matches().stream()
                .map(match -> WireSemantics.toWire(
                        new Match(match.tag(), match.degree(), match.distance(), SavedRows.explanationWithRow(match)),
                        peers(match.instances()),
                        explained || !match.row().storable().isEmpty()))
                .toList();
        return new SemanticResult(matches, result.ontologyVersion())
                .setDegraded(result.degraded())
                .setDegradedReason(WireDiscovery.toWire(result.degradedReason()))
                .setDiagnostics(result.diagnostics())
                .setTermWarnings(WireDiagnostics.termWarnings(result.diagnostics()));
    }

    private static List<ServicePeer> peers(List<Instance> instances) {
        return instances.stream().map(WireInstance::toPeer).toList();
    }

    /**
     * Decodes the results, except those whose namespace may have been chosen by another token.
     *
     * @throws IOException if the bytes were not produced by {@link #toBytes} or contain an invalid value
     */
    public static List<CachedResult<?>> fromBytes(DataInputStream in, long nowMillis, long tokenDigest)
            throws IOException {
        List<CachedResult<?>> results = new ArrayList<>(readSection(in, nowMillis, tokenDigest));
        if (in.available() > 0) {
            results.addAll(readSection(in, nowMillis, tokenDigest));
        }
        return results;
    }

    private static List<CachedResult<?>> readSection(DataInputStream in, long nowMillis, long tokenDigest)
            throws IOException {
        int count = in.readInt();
        List<CachedResult<?>> results = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                Duration age = Duration.ofMillis(Math.max(0, nowMillis - in.readLong()));
                int kind = in.readByte();
                boolean isUsable = kind != TOKEN_BOUND || in.readLong() == tokenDigest;
                CachedResult<?> cached = readScoped(kind == TOKEN_BOUND ? in.readByte() : kind, in, age);
                if (isUsable) {
                    results.add(cached);
                }
            }
        } catch (RuntimeException e) {
            throw new IOException("cache entry " + results.size() + " is invalid", e);
        }
        boolean isOfAnotherToken = in.available() > 0 && in.readLong() != tokenDigest;
        return isOfAnotherToken
                ? results.stream()
                        .flatMap(each -> forAnotherToken(each, tokenDigest))
                        .toList()
                : results;
    }

    /**
     * Returns what a client with another token may use of a result. A query that names no namespace may mean another one
     * for that token, so its result is valid only as that of the default namespace, and only if it came from there.
     */
    private static <A> Stream<CachedResult<?>> forAnotherToken(CachedResult<A> cached, long tokenDigest) {
        ScopedQuery<A> scope = cached.query() instanceof ScopedQuery<A> scoped
                ? scoped
                : new ScopedQuery<>(Optional.empty(), true, cached.query());
        Optional<Namespace> origin = scope.origin(cached.result());
        if (scope.namespace().isPresent()) {
            return Stream.of(cached);
        }
        if (origin.isEmpty()) {
            return Stream.empty();
        }
        CachedResult<?> ofDefault =
                new CachedResult<>(scope.query(), cached.result(), cached.age()).scoped(origin, scope.fallback());
        return tokenDigest == NO_TOKEN ? Stream.of(ofDefault, cached) : Stream.of(ofDefault);
    }

    private static CachedResult<?> readScoped(int kind, DataInputStream in, Duration age) throws IOException {
        if (kind != SCOPED) {
            return read(kind, in, age);
        }
        Optional<Namespace> namespace =
                Optional.of(in.readUTF()).filter(name -> !name.isEmpty()).map(Namespace::new);
        boolean fallback = in.readBoolean();
        return read(in.readByte(), in, age).scoped(namespace, fallback);
    }

    private static CachedResult<?> read(int kind, DataInputStream in, Duration age) throws IOException {
        return switch (kind) {
            case NAMED -> {
                ServiceName name =
                        new ServiceName(part(in, new DiscoveryQuery()).getServiceName());
                ServicePeers result = ThriftNode.fromWire(part(in, new DiscoveryResult()));
                yield new CachedResult<>(new LookupQuery.Named(name), result, age);
            }
            case TAGGED -> {
                List<String> tags = part(in, new TagDiscoveryQuery()).getServiceTags();
                TagPeers result = WireDiscovery.fromWire(part(in, new TagDiscoveryResult()));
                yield new CachedResult<>(new LookupQuery.Tagged(tags), result, age);
            }
            case SEMANTIC, INFERRED -> {
                SemanticQuery request = part(in, new SemanticQuery());
                SemanticAnswer result = ThriftSemantics.fromWire(part(in, new SemanticResult()));
                Optional<String> inference = kind == INFERRED ? Optional.of(in.readUTF()) : Optional.empty();
                var query = new LookupQuery.Semantic(
                        ThriftQueries.fromWire(request), WireSemantics.near(request), inference);
                List<SemanticMatch> matches =
                        result.matches().stream().map(SavedRows::restore).toList();
                yield new CachedResult<>(query, SemanticAnswers.withMatches(result, matches), age);
            }
            case RANKED -> {
                var query = new LookupQuery.Ranked(WireQuery.fromWire(part(in, new io.tagbahn.thrift.InstanceQuery())));
                yield new CachedResult<>(query, WireQuery.fromWire(part(in, new io.tagbahn.thrift.QueryResult())), age);
            }
            default -> throw new IOException("unknown cache entry kind " + kind);
        };
    }

    private static <T extends TBase<?, ?>> T part(DataInputStream in, T empty) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > PART_BYTES_MAX) {
            throw new IOException("invalid struct length " + length);
        }
        byte[] bytes = in.readNBytes(length);
        try {
            new TDeserializer(new TCompactProtocol.Factory()).deserialize(empty, bytes);
        } catch (TException e) {
            throw new IOException("cannot decode a cache entry", e);
        }
        return empty;
    }
}
