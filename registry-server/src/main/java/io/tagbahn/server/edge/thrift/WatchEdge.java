// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.thrift;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.CatalogResponse;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.rpc.RpcCall;
import io.tagbahn.rpc.RpcService;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.edge.ThriftMethods;
import io.tagbahn.server.edge.WireQueries;
import io.tagbahn.server.service.lookup.WatchService;
import io.tagbahn.server.watch.Delta;
import io.tagbahn.thrift.CatalogQuery;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.RowRange;
import io.tagbahn.thrift.SemanticQuery;
import io.tagbahn.thrift.WatchDelta;
import io.tagbahn.thrift.WatchQuery;
import io.tagbahn.thrift.WatchResult;
import io.tagbahn.wire.WireCatalog;
import io.tagbahn.wire.WireQuery;
import io.tagbahn.wire.WireSemantics;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The Thrift methods for watches and the catalog. */
final class WatchEdge {

    private final WatchService watches;
    private final ThriftAdmission admission;

    private WatchEdge(WatchService watches, ThriftAdmission admission) {
        this.watches = watches;
        this.admission = admission;
    }

    static RpcService serviceOf(WatchService watches, ThriftAdmission admission) {
        WatchEdge edge = new WatchEdge(watches, admission);
        ThriftMethods service = new ThriftMethods();
        service.method(
                "catalog",
                Discovery.catalog_args::new,
                Discovery.catalog_result::new,
                Discovery.catalog_result::setSuccess,
                (arguments, call) -> edge.catalog(arguments.getQuery(), call).thenApply(WireCatalog::toWire));
        service.method(
                "watch",
                Discovery.watch_args::new,
                Discovery.watch_result::new,
                Discovery.watch_result::setSuccess,
                (arguments, call) -> edge.watch(arguments.getQuery(), call));
        return service.build();
    }

    private CompletionStage<CatalogResponse> catalog(CatalogQuery query, RpcCall call) {
        return watches.catalog(
                WireCatalog.fromWire(query),
                query.isSetLimit() ? OptionalInt.of(query.getLimit()) : OptionalInt.empty(),
                wait(query.isSetWaitMillis(), query.getWaitMillis()),
                query.isAllowPartial(),
                context(query.getContext(), call));
    }

    private CompletionStage<WatchResult> watch(WatchQuery query, RpcCall call) {
        Optional<String> token = Optional.ofNullable(query.getToken()).filter(text -> !text.isEmpty());
        WatchService.Position position = new WatchService.Position(token, query.isDelta());
        Optional<Duration> wait = wait(query.isSetWaitMillis(), query.getWaitMillis());
        CallContext context = admission.admitWithAddress(query.getContext(), call);
        if (query.getTarget().isSetServiceTags()) {
            return watches.watchTags(query.getTarget().getServiceTags(), position, wait, context)
                    .thenApply(update -> toWire(update, false));
        }
        if (query.getTarget().isSetSemantic()) {
            SemanticQuery semantic = query.getTarget().getSemantic();
            MatchQuery matchQuery;
            try {
                matchQuery = WireQueries.fromWire(semantic);
            } catch (InvalidArgument e) {
                throw e.within("target.semantic");
            }
            return watches.watchSemantic(matchQuery, WireSemantics.near(semantic), position, wait, context)
                    .thenApply(update -> toWire(update, matchQuery.explain()));
        }
        if (query.getTarget().isSetQuery()) {
            return watches.watchQuery(WireQuery.fromWire(query.getTarget().getQuery()), position, wait, context)
                    .thenApply(update -> toWire(update, false));
        }
        throw new InvalidArgument("target", "must set one of serviceTags, semantic and query");
    }

    private static WatchResult toWire(WatchService.Update update, boolean explained) {
        WatchResult result = new WatchResult(update.token(), update.changed());
        update.tags().ifPresent(found -> result.setTags(ThriftEdge.toWire(found)));
        update.semantic().ifPresent(found -> result.setSemantic(SemanticEdge.toWire(found, explained)));
        update.query().ifPresent(found -> result.setQuery(WireQuery.toWire(found)));
        update.delta().ifPresent(delta -> result.setDelta(toWire(delta)));
        return result;
    }

    private static WatchDelta toWire(Delta delta) {
        List<RowRange> ranges = delta.ranges().stream()
                .map(range -> new RowRange(range.start(), range.count()))
                .toList();
        return new WatchDelta(delta.base(), delta.baseRows(), ranges, delta.removed());
    }

    private static Optional<Duration> wait(boolean present, long millis) {
        return present ? Optional.of(Duration.ofMillis(millis)) : Optional.empty();
    }

    private CallContext context(io.tagbahn.thrift.@Nullable CallContext wire, RpcCall call) {
        return admission.admit(wire, call);
    }
}
