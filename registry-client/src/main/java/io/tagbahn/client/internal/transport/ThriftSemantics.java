// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.client.OntologyFile;
import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticMatch;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.CatalogRequest;
import io.tagbahn.model.CatalogResponse;
import io.tagbahn.model.ChangeOptions;
import io.tagbahn.model.ConceptPage;
import io.tagbahn.model.ConceptQuery;
import io.tagbahn.model.Freshness;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Locality;
import io.tagbahn.model.Match;
import io.tagbahn.model.OntologyDocument;
import io.tagbahn.model.OntologyInfo;
import io.tagbahn.model.OntologyReceipt;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.semantics.Gzip;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.MemoryBudget;
import io.tagbahn.thrift.CatalogQuery;
import io.tagbahn.thrift.ChangeOntologyQuery;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.OntologyQuery;
import io.tagbahn.thrift.PutOntologyQuery;
import io.tagbahn.thrift.SemanticQuery;
import io.tagbahn.thrift.SemanticResult;
import io.tagbahn.thrift.WatchQuery;
import io.tagbahn.thrift.WatchResult;
import io.tagbahn.thrift.WatchTarget;
import io.tagbahn.wire.WireCatalog;
import io.tagbahn.wire.WireConcepts;
import io.tagbahn.wire.WireContext;
import io.tagbahn.wire.WireDiagnostics;
import io.tagbahn.wire.WireDiscovery;
import io.tagbahn.wire.WireInstance;
import io.tagbahn.wire.WireOntology;
import io.tagbahn.wire.WireQuery;
import io.tagbahn.wire.WireSemantics;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.zip.GZIPOutputStream;

/** {@link SemanticNode} over Thrift. */
public final class ThriftSemantics implements SemanticNode {

    private static final String GZIP = "gzip";

    /** Larger documents are sent gzip-compressed. */
    private static final int COMPRESS_ABOVE_BYTES = 64 << 10;

    private final ThriftNode node;

    ThriftSemantics(ThriftNode node) {
        this.node = node;
    }

    @Override
    public CompletionStage<SemanticAnswer> semanticDiscover(
            MatchQuery query, Optional<Locality> near, CallContext context) {
        SemanticQuery wire = WireSemantics.toWire(query).setContext(WireContext.toWire(context));
        near.ifPresent(place -> wire.setNear(WireInstance.toWire(place)));
        return node.call(
                "semanticDiscover",
                new Discovery.semanticDiscover_args(wire),
                Discovery.semanticDiscover_result::new,
                context,
                result -> fromWire(ThriftNode.present(result.getSuccess())));
    }

    public static SemanticAnswer fromWire(SemanticResult wire) {
        List<SemanticMatch> matches = new ArrayList<>(wire.getMatchesSize());
        wire.getMatches().forEach(each -> {
            Match match = WireSemantics.fromWire(each);
            matches.add(new SemanticMatch(
                    match.tag(),
                    match.degree(),
                    match.distance(),
                    match.explanation(),
                    WireInstance.fromPeers(each.getPeers())));
        });
        return new SemanticAnswer(
                matches,
                wire.getOntologyVersion(),
                WireDiscovery.fromWire(wire.isDegraded(), wire.getDegradedReason()),
                WireDiagnostics.fromWire(wire.getDiagnostics(), wire.getTermWarnings()),
                Freshness.NOW);
    }

    @Override
    public CompletionStage<QueryResult> query(InstanceQuery query, CallContext context) {
        return node.call(
                "query",
                new Discovery.query_args(WireQuery.toWire(query).setContext(WireContext.toWire(context))),
                Discovery.query_result::new,
                context,
                result -> fromWire(query, ThriftNode.present(result.getSuccess())));
    }

    /** An older node ignores the mode and the rank, and so answers another query. Another node may support them. */
    private static QueryResult fromWire(InstanceQuery query, io.tagbahn.thrift.QueryResult wire) {
        if (query.hasModeOrRank() && !wire.isSupportsModeAndRank()) {
            throw new RegistryFault("the node does not support the mode and rank of a query; upgrade it");
        }
        return WireQuery.fromWire(wire);
    }

    @Override
    public CompletionStage<CatalogResponse> catalog(CatalogRequest request, Duration wait, CallContext context) {
        CatalogQuery query = WireCatalog.toWire(request)
                .setAllowPartial(true)
                .setWaitMillis(wait.toMillis())
                .setContext(WireContext.toWire(context));
        Discovery.catalog_args arguments = new Discovery.catalog_args(query);
        Function<Discovery.catalog_result, CatalogResponse> page =
                result -> WireCatalog.fromWire(ThriftNode.present(result.getSuccess()), request);
        return wait.isZero()
                ? node.call("catalog", arguments, Discovery.catalog_result::new, context, page)
                : node.longPoll("catalog", arguments, Discovery.catalog_result::new, context, page);
    }

    @Override
    public CompletionStage<WatchUpdate> watch(
            WatchedTarget target, Optional<String> token, boolean takesDelta, Duration wait, CallContext context) {
        WatchQuery query = new WatchQuery(toWire(target))
                .setDelta(takesDelta)
                .setWaitMillis(wait.toMillis())
                .setContext(WireContext.toWire(context));
        token.ifPresent(query::setToken);
        CompletionStage<WatchUpdate> poll = node.longPoll(
                "watch", new Discovery.watch_args(query), Discovery.watch_result::new, context, result -> {
                    WatchResult wire = ThriftNode.present(result.getSuccess());
                    return new WatchUpdate(
                            wire.getToken(),
                            Optional.ofNullable(wire.getTags()).map(WireDiscovery::fromWire),
                            Optional.ofNullable(wire.getSemantic()).map(ThriftSemantics::fromWire),
                            target instanceof WatchedTarget.Query watched && wire.isSetQuery()
                                    ? Optional.of(fromWire(watched.query(), wire.getQuery()))
                                    : Optional.empty(),
                            Optional.ofNullable(wire.getDelta()).map(ThriftSemantics::fromWire));
                });
        return Futures.cancelling(
                poll, poll.exceptionallyCompose(error -> CompletableFuture.failedFuture(unsupportedTarget(error))));
    }

    private static WatchDelta fromWire(io.tagbahn.thrift.WatchDelta wire) {
        List<WatchDelta.Range> ranges = wire.getRanges().stream()
                .map(range -> new WatchDelta.Range(range.getStart(), range.getCount()))
                .toList();
        return new WatchDelta(wire.getBase(), wire.getBaseRows(), ranges);
    }

    /** An older node rejects a kind of target that it does not know. Another node may support it, so that is not final. */
    private static Throwable unsupportedTarget(Throwable error) {
        return Futures.cause(error) instanceof InvalidArgument invalid
                        && invalid.field().equals("target")
                ? new RegistryFault("the node does not support watching this kind of query; upgrade it", invalid)
                : error;
    }

    private static WatchTarget toWire(WatchedTarget target) {
        if (target instanceof WatchedTarget.Tags tags) {
            return WatchTarget.serviceTags(tags.tags());
        }
        if (target instanceof WatchedTarget.Semantic semantic) {
            SemanticQuery wire = WireSemantics.toWire(semantic.query());
            semantic.near().ifPresent(place -> wire.setNear(WireInstance.toWire(place)));
            return WatchTarget.semantic(wire);
        }
        if (target instanceof WatchedTarget.Query query) {
            return WatchTarget.query(WireQuery.toWire(query.query()));
        }
        throw new IllegalArgumentException("unknown watch target: " + target);
    }

    @Override
    public CompletionStage<OntologyReceipt> putOntology(OntologyFile file, ChangeOptions options, CallContext context) {
        boolean compressed = file.document().length > COMPRESS_ABOVE_BYTES;
        PutOntologyQuery query = new PutOntologyQuery(
                        file.iri().value(),
                        ByteBuffer.wrap(compressed ? compress(file.document()) : file.document()),
                        file.mediaType())
                .setContext(WireContext.toWire(context));
        if (compressed) {
            query.setContentEncoding(GZIP);
        }
        if (options.ifSafe() || options.adjustsCheck()) {
            ChangeOntologyQuery change = new ChangeOntologyQuery(query.getIri())
                    .setDocument(query.bufferForDocument())
                    .setMediaType(query.getMediaType())
                    .setContentEncoding(query.getContentEncoding());
            return change(change, options, context);
        }
        if (options.dryRun()) {
            query.setDryRun(true);
        }
        return node.call(
                "putOntology",
                new Discovery.putOntology_args(query),
                Discovery.putOntology_result::new,
                context,
                result -> WireOntology.fromWire(ThriftNode.present(result.getSuccess())));
    }

    @Override
    public CompletionStage<OntologyDocument> getOntology(Iri iri, int bytesMax, CallContext context) {
        OntologyQuery query = query(iri, context).setAcceptEncoding(GZIP);
        return node.call(
                        "getOntology",
                        new Discovery.getOntology_args(query),
                        Discovery.getOntology_result::new,
                        context,
                        result -> {
                            io.tagbahn.thrift.OntologyDocument wire = ThriftNode.present(result.getSuccess());
                            OntologyInfo info = WireOntology.fromWire(wire.getInfo());
                            Optional<byte[]> document = wire.isSetContentEncoding()
                                    ? decompress(wire.getDocument(), bytesMax)
                                    : Optional.of(wire.getDocument());
                            return document.map(bytes -> new OntologyDocument(info, bytes, wire.getMediaType()));
                        })
                .thenApply(document -> document.orElseThrow(OntologyBudget::refusal));
    }

    @Override
    public CompletionStage<List<OntologyInfo>> listOntologies(CallContext context) {
        return node.call(
                "listOntologies",
                new Discovery.listOntologies_args(WireContext.toWire(context)),
                Discovery.listOntologies_result::new,
                context,
                result -> ThriftNode.present(result.getSuccess()).stream()
                        .map(WireOntology::fromWire)
                        .toList());
    }

    @Override
    public CompletionStage<ConceptPage> concepts(ConceptQuery query, CallContext context) {
        return node.call(
                "concepts",
                new Discovery.concepts_args(WireConcepts.toWire(query).setContext(WireContext.toWire(context))),
                Discovery.concepts_result::new,
                context,
                result -> WireConcepts.fromWire(ThriftNode.present(result.getSuccess())));
    }

    @Override
    public CompletionStage<Void> removeOntology(Iri iri, CallContext context) {
        return node.callVoid(
                "removeOntology",
                new Discovery.removeOntology_args(query(iri, context)),
                Discovery.removeOntology_result::new,
                context);
    }

    @Override
    public CompletionStage<OntologyReceipt> removeOntology(Iri iri, ChangeOptions options, CallContext context) {
        return change(new ChangeOntologyQuery(iri.value()).setRemove(true), options, context);
    }

    private CompletionStage<OntologyReceipt> change(
            ChangeOntologyQuery query, ChangeOptions options, CallContext context) {
        options.callersSince().ifPresent(period -> query.setCallersSinceMillis(period.toMillis()));
        query.setIgnoreCallers(List.copyOf(options.ignoredCallers())).setAllowIncomplete(options.allowIncomplete());
        query.setDryRun(options.dryRun()).setIfSafe(options.ifSafe()).setContext(WireContext.toWire(context));
        return node.call(
                "changeOntology",
                new Discovery.changeOntology_args(query),
                Discovery.changeOntology_result::new,
                context,
                result -> WireOntology.fromWire(ThriftNode.present(result.getSuccess())));
    }

    private static OntologyQuery query(Iri iri, CallContext context) {
        return new OntologyQuery(iri.value()).setContext(WireContext.toWire(context));
    }

    private static byte[] compress(byte[] document) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(document.length / 4 + 64);
        try (GZIPOutputStream gzip = new GZIPOutputStream(out)) {
            gzip.write(document);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // cannot happen with an in-memory stream
        }
        return out.toByteArray();
    }

    private static Optional<byte[]> decompress(byte[] compressed, int bytesMax) {
        try {
            return Gzip.decompress(compressed, bytesMax, MemoryBudget.UNLIMITED);
        } catch (IOException e) {
            throw new RegistryFault("the registry sent a document with invalid gzip data", e);
        }
    }
}
