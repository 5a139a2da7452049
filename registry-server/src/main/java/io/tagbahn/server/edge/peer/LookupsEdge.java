// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import io.tagbahn.rpc.RpcService;
import io.tagbahn.server.callers.Ledger;
import io.tagbahn.server.callers.LookupPage;
import io.tagbahn.server.callers.LookupSelection;
import io.tagbahn.server.callers.cluster.LookupPeer;
import io.tagbahn.server.edge.ThriftMethods;
import io.tagbahn.thrift.peer.Lookups;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/** The calls between nodes about the record of lookups: the service of this node, and the client of another's. */
public final class LookupsEdge implements LookupPeer {

    private final PeerClient client;

    /** Creates a client whose calls share a node's connection. */
    public LookupsEdge(PeerClient client) {
        this.client = client;
    }

    /** @param cluster the cluster name; calls from other clusters are rejected */
    public static RpcService serviceOf(LookupPeer local, String cluster, String id, LongSupplier ticker) {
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
                                            WireLookups.fromWire(arguments.getFilter()),
                                            arguments.getFilter().isSetAfter()
                                                    ? OptionalLong.of(arguments
                                                            .getFilter()
                                                            .getAfter())
                                                    : OptionalLong.empty(),
                                            PeerCaller.deadlineNanos(arguments.getCaller(), ticker))
                                    .thenApply(WireLookups::toWire);
                        })
                .method(
                        "storeLookups",
                        Lookups.storeLookups_args::new,
                        Lookups.storeLookups_result::new,
                        Lookups.storeLookups_result::setSuccess,
                        (arguments, call) -> {
                            here.check(arguments.getCaller(), call);
                            return local.store(
                                            WireLookups.fromWire(arguments.getRows()),
                                            arguments.isDurably(),
                                            PeerCaller.deadlineNanos(arguments.getCaller(), ticker))
                                    .thenApply(WireLookups::toWire);
                        })
                .build();
    }

    @Override
    public CompletionStage<LookupPage> lookups(LookupSelection selection, OptionalLong after, long deadlineNanos) {
        return client.call(
                "recordedLookups",
                deadlineNanos,
                from -> new Lookups.recordedLookups_args(from, WireLookups.toWire(selection, after)),
                Lookups.recordedLookups_result::new,
                result -> WireLookups.fromWire(result.getSuccess()));
    }

    @Override
    public CompletionStage<Ledger> store(LookupPage page, boolean durably, long deadlineNanos) {
        return client.call(
                "storeLookups",
                deadlineNanos,
                from -> new Lookups.storeLookups_args(from, WireLookups.toWire(page), durably),
                Lookups.storeLookups_result::new,
                result -> WireLookups.fromWire(result.getSuccess()));
    }
}
