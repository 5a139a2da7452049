// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.lab.measure;

import io.tagbahn.model.HostPort;
import io.tagbahn.net.EventLoops;
import io.tagbahn.rpc.PingPace;
import io.tagbahn.rpc.RpcClient;
import io.tagbahn.rpc.RpcClientConfig;
import io.tagbahn.thrift.CallContext;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.NodeStatus;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;

/** A {@link FleetClient}'s connection to one node, which opens with the first call. Confined to the event loop. */
@SuppressWarnings("FutureReturnValueIgnored") // a failed ping closes the connection by itself
final class FleetConnection {

    /** The Java client's defaults. */
    private static final RpcClientConfig CONFIG = RpcClientConfig.builder()
            .connectTimeout(Duration.ofSeconds(1))
            .reconnectDelayMax(Duration.ofSeconds(1))
            .whileDisconnected(RpcClientConfig.WhileDisconnected.FAIL)
            .build();

    final HostPort address;
    final RpcClient rpc;
    final PingPace pace = new PingPace();

    FleetConnection(EventLoops loops, HostPort address, SplittableRandom random, Runnable onLoss) {
        this.address = address;
        this.rpc = RpcClient.create(
                loops, new InetSocketAddress(address.host().address().orElseThrow(), address.port()), CONFIG, random);
        rpc.onConnectionLost(onLoss);
        rpc.tolerateSilence(pace::busySilence);
    }

    CompletionStage<NodeStatus> status(Duration timeout) {
        return rpc.call("status", new Discovery.status_args(new CallContext()), Discovery.status_result::new, timeout)
                .thenApply(Discovery.status_result::getSuccess);
    }

    void ping() {
        long sentNanos = System.nanoTime();
        status(pace.timeout()).whenComplete((status, error) -> {
            Duration took = Duration.ofNanos(System.nanoTime() - sentNanos);
            if (status == null) {
                pace.failed(took);
            } else {
                pace.responded(took, Duration.ofMillis(status.getPingMillis()));
            }
        });
    }
}
