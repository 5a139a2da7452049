// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.net.EventLoops;
import io.tagbahn.rpc.RpcClientConfig;
import io.tagbahn.rpc.RpcWarmUp;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.DiscoveryQuery;
import io.tagbahn.thrift.DiscoveryResult;
import io.tagbahn.wire.WireContext;
import io.tagbahn.wire.WireInstance;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.thrift.TException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the code of a lookup while a client is created. A new JVM needs about a second of CPU time for its first call over TLS, which would
 * otherwise use up that call's deadline and count as a failure of the node.
 */
public final class ThriftWarmUp {

    private static final Logger log = LoggerFactory.getLogger(ThriftWarmUp.class);

    /** Timeouts of this length leave room for loading. A short-lived command has them, and saves the extra work. */
    private static final Duration AMPLE_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration WAIT_MAX = Duration.ofSeconds(30);

    private static volatile boolean lookupLoaded;

    private ThriftWarmUp() {}

    /** Loads what this client needs and no earlier one has loaded. A failure only leaves that work to the first call. */
    public static void run(RegistryClientConfig config, RpcClientConfig rpc, EventLoops loops) {
        boolean shortReads = config.call().readTimeout().compareTo(AMPLE_TIMEOUT) < 0;
        boolean shortHandshakes = rpc.connectTimeout().compareTo(AMPLE_TIMEOUT) < 0;
        boolean loadsTls = config.tls().isPresent() && (shortReads || shortHandshakes);
        if (!loadsTls && (lookupLoaded || !shortReads)) {
            return;
        }
        // On the caller's thread, Netty's thread-local state would keep an undeployed application's class loader alive.
        ExecutorService loop = loops.group();
        Future<?> loaded = loop.submit(() -> {
            loadLookup(rpc, loops);
            if (loadsTls) {
                RpcWarmUp.loadTls();
            }
            return null;
        });
        try {
            loaded.get(WAIT_MAX.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            log.info("cannot warm up the client, so its first call will take longer: {}", e.toString());
        }
    }

    private static void loadLookup(RpcClientConfig rpc, EventLoops loops) throws TException {
        RpcWarmUp.createChannel(loops);
        DiscoveryQuery query =
                new DiscoveryQuery("sample").setContext(WireContext.toWire(CallContext.NONE.withDeadline(WAIT_MAX)));
        RpcWarmUp.encodeAndDecode(new Discovery.discover_args(query), rpc);
        Instance instance = Instance.of(new ServiceName("sample"), HostPort.parse("192.0.2.1:80"));
        var result =
                new Discovery.discover_result().setSuccess(new DiscoveryResult(List.of(WireInstance.toPeer(instance))));
        RpcWarmUp.encodeAndDecode(result, rpc);
        ThriftNode.throwError(result);
        ThriftNode.fromWire(result.getSuccess());
        lookupLoaded = true;
    }
}
