// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import io.tagbahn.rpc.RpcService;
import io.tagbahn.server.callers.CallerLogPage;
import io.tagbahn.server.callers.Ledger;
import io.tagbahn.server.callers.RowSelection;
import io.tagbahn.server.callers.cluster.CallerLogPeer;
import io.tagbahn.server.edge.ThriftMethods;
import io.tagbahn.thrift.peer.Lookups;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/** The calls between nodes about the record of callers: the service of this node, and the client of another's. */
public final class CallerLogEdge implements CallerLogPeer {

    private final PeerClient client;

    /** Creates a client whose calls share a node's connection. */
    public CallerLogEdge(PeerClient client) {
        this.client = client;
    }

    /** @param cluster the cluster name; calls from other clusters are rejected */
    public static RpcService serviceOf(CallerLogPeer local, String cluster, String id, LongSupplier ticker) {
        PeerCaller here = new PeerCaller(cluster, id);
        return new ThriftMethods()
                .method(
                        "recordedLookups",
                        Lookups.recordedLookups_args::new,
                        Lookups.recordedLookups_result::new,
                        Lookups.recordedLookups_result::setSuccess,
                        (arguments, call) -> {
                            here.check(arguments.getCaller(), call);
                            return local.lookups(
                                            WireCallerLog.fromWire(arguments.getFilter()),
                                            arguments.getFilter().isSetAfter()
                                                    ? OptionalLong.of(arguments
                                                            .getFilter()
                                                            .getAfter())
                                                    : OptionalLong.empty(),
                                            PeerCaller.deadlineNanos(arguments.getCaller(), ticker))
                                    .thenApply(WireCallerLog::toWire);
                        })
                .method(
                        "storeLookups",
                        Lookups.storeLookups_args::new,
                        Lookups.storeLookups_result::new,
                        Lookups.storeLookups_result::setSuccess,
                        (arguments, call) -> {
                            here.check(arguments.getCaller(), call);
                            return local.store(
                                            WireCallerLog.fromWire(arguments.getRows()),
                                            arguments.isDurably(),
                                            PeerCaller.deadlineNanos(arguments.getCaller(), ticker))
                                    .thenApply(WireCallerLog::toWire);
                        })
                .build();
    }

    @Override
    public CompletionStage<CallerLogPage> lookups(RowSelection selection, OptionalLong after, long deadlineNanos) {
        return client.call(
                "recordedLookups",
                deadlineNanos,
                from -> new Lookups.recordedLookups_args(from, WireCallerLog.toWire(selection, after)),
                Lookups.recordedLookups_result::new,
                result -> WireCallerLog.fromWire(result.getSuccess()));
    }

    @Override
    public CompletionStage<Ledger> store(CallerLogPage page, boolean durably, long deadlineNanos) {
        return client.call(
                "storeLookups",
                deadlineNanos,
                from -> new Lookups.storeLookups_args(from, WireCallerLog.toWire(page), durably),
                Lookups.storeLookups_result::new,
                result -> WireCallerLog.fromWire(result.getSuccess()));
    }
}
