// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.thrift;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.NotReady;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.net.EventLoops;
import io.tagbahn.rpc.RpcClient;
import io.tagbahn.rpc.RpcClientConfig;
import io.tagbahn.rpc.RpcLimits;
import io.tagbahn.rpc.RpcServer;
import io.tagbahn.rpc.RpcService;
import io.tagbahn.server.edge.ThriftMethods;
import io.tagbahn.thrift.DeregisterQuery;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.LeaseRef;
import io.tagbahn.wire.WireErrors;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class UndeclaredErrorsTest {

    /** Overloaded would tell the caller that nothing was changed. */
    @Test
    void writeWithUnknownOutcomeIsNotReportedAsShed() {
        RpcService service = new ThriftMethods()
                .method(
                        "deregister",
                        Discovery.deregister_args::new,
                        Discovery.deregister_result::new,
                        (arguments, call) -> CompletableFuture.failedFuture(new OutcomeUnknown("a home timed out")))
                .build();
        InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (EventLoops loops = EventLoops.start("test", 1, System::nanoTime);
                RpcServer server = RpcServer.start(loops, anyPort, service, RpcLimits.defaults());
                RpcClient client = RpcClient.create(
                        loops, server.address(), RpcClientConfig.defaults(), new SplittableRandom(1))) {
            Discovery.deregister_result result = client.call(
                            "deregister",
                            new Discovery.deregister_args(new DeregisterQuery(new LeaseRef("a", 1))),
                            Discovery.deregister_result::new,
                            Duration.ofSeconds(30))
                    .toCompletableFuture()
                    .join();

            assertThat(WireErrors.error(result).orElseThrow())
                    .isInstanceOf(NotReady.class)
                    .hasMessageContaining("may still take effect");
        }
    }
}
