// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.rpc.RpcService;
import io.tagbahn.server.edge.ThriftMethods;
import io.tagbahn.server.protocol.ProtocolVersion;
import io.tagbahn.thrift.peer.Gossip;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Serves the Thrift methods for seed lookup and for membership messages over TCP. */
public final class GossipEdge {

    private GossipEdge() {}

    /** Receives membership messages. */
    @FunctionalInterface
    public interface Receiver {
        /** @return the response, or an empty array if there is none */
        CompletionStage<byte[]> accept(HostPort sender, byte[] message);
    }

    /**
     * Returns the service, on the public port, that tells a joining node this node's member address.
     *
     * @param encrypted whether traffic between members is encrypted
     * @param address of the member port; throws {@link io.tagbahn.model.NotReady} until it is open
     * @param isNew whether this node has never been in a cluster
     */
    public static RpcService seed(
            String cluster, boolean encrypted, Supplier<HostPort> address, BooleanSupplier isNew, LongSupplier ticker) {
        VersionCheck versions = new VersionCheck(ticker);
        return new ThriftMethods()
                .method(
                        "memberAddress",
                        Gossip.memberAddress_args::new,
                        Gossip.memberAddress_result::new,
                        Gossip.memberAddress_result::setSuccess,
                        (arguments, call) -> {
                            // This comes first, so that a node rejects nobody before it can say whether it is new.
                            HostPort own = address.get();
                            if (!cluster.equals(arguments.getCluster())) {
                                throw new Unauthorized("this node belongs to another cluster; check cluster.name");
                            }
                            versions.check(arguments.getVersion(), call.peer());
                            checkKeys(encrypted, arguments.isEncrypted());
                            return CompletableFuture.completedFuture(own.toString());
                        })
                .method(
                        "isNewNode",
                        Gossip.isNewNode_args::new,
                        Gossip.isNewNode_result::new,
                        (result, answer) -> result.setSuccess(answer),
                        (arguments, call) -> CompletableFuture.completedFuture(isNew.getAsBoolean()))
                .build();
    }

    private static void checkKeys(boolean here, boolean there) {
        if (here && !there) {
            throw new Unauthorized(
                    "this cluster encrypts traffic between nodes; set cluster.keys-dir on the joining node");
        }
        if (!here && there) {
            throw new Unauthorized("traffic between the nodes of this cluster is unencrypted, but the joining node "
                    + "has cluster.keys-dir set; give keys to all nodes or to none");
        }
    }

    /**
     * Returns the service, on the member port, that receives membership messages.
     *
     * @param receiver throws {@link io.tagbahn.model.NotReady} until gossip has started
     */
    public static RpcService streams(Supplier<Receiver> receiver, LongSupplier ticker) {
        VersionCheck versions = new VersionCheck(ticker);
        return new ThriftMethods()
                .method(
                        "exchange",
                        Gossip.exchange_args::new,
                        Gossip.exchange_result::new,
                        (result, answer) -> result.setSuccess(answer),
                        (arguments, call) -> {
                            ProtocolVersion.of(arguments.getMessage())
                                    .ifPresent(version -> versions.check(version, call.peer()));
                            versions.checkRelease(arguments.getMessage(), call.peer());
                            return receiver.get().accept(HostPort.parse(arguments.getSender()), arguments.getMessage());
                        })
                .build();
    }
}
