// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.client.internal.cache.DiscoveryCache;
import io.tagbahn.client.internal.cache.MissingHosts;
import io.tagbahn.client.internal.leases.LeaseKeeper;
import io.tagbahn.client.internal.transport.Callbacks;
import io.tagbahn.client.internal.transport.ClientCounters;
import io.tagbahn.client.internal.transport.ContextSource;
import io.tagbahn.client.internal.transport.NodePicker;
import io.tagbahn.client.internal.transport.PollingContext;
import io.tagbahn.client.internal.transport.RegistryCalls;
import io.tagbahn.client.internal.transport.RestartDetector;
import io.tagbahn.client.internal.transport.Timing;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** A client's retry and lease logic in virtual time, over in-memory nodes. */
public final class SimulatedClient {

    public final SteppedTimer timer;
    final InMemoryRegistry registry;
    public final List<InMemoryNode> nodes;
    final NodePicker picker;
    public boolean closed;
    public final ClientCounters tally = new ClientCounters();
    final RestartDetector restarts;
    public final RegistryCalls guard;
    final LeaseKeeper keeper;
    final PollingContext loops;
    public final DiscoveryCache kept;

    public SimulatedClient(RegistryClientConfig config, int nodeCount, long seed) {
        this(config, nodeCount, seed, new SteppedTimer());
    }

    private SimulatedClient(RegistryClientConfig config, int nodeCount, long seed, SteppedTimer timer) {
        this(config, nodeCount, seed, timer, new InMemoryRegistry(timer));
    }

    SimulatedClient(
            RegistryClientConfig config, int nodeCount, long seed, SteppedTimer timer, InMemoryRegistry registry) {
        this.timer = timer;
        this.registry = registry;
        SplittableRandom random = new SplittableRandom(seed);
        nodes = Stream.iterate(1, number -> number + 1)
                .limit(nodeCount)
                .map(number -> new InMemoryNode(number, registry, timer, random.split()))
                .toList();
        Map<HostPort, Integer> addresses = new LinkedHashMap<>();
        nodes.forEach(node -> addresses.put(node.address(), 3));
        picker = new NodePicker(
                addresses,
                address -> nodes.stream()
                        .filter(node -> node.address().equals(address))
                        .findFirst()
                        .orElseThrow(),
                config.call().avoidFailedFor(),
                config.call().avoidFailedMax(),
                timer,
                random.split());
        restarts = new RestartDetector(picker, config.kept().refillTime(), timer);
        guard = new RegistryCalls(
                picker, config.call(), contextsOf(config), restarts, new Timing(timer, timer, random.split()), tally);
        loops = new PollingContext(guard, timer, timer, random.split(), () -> closed);
        kept = new DiscoveryCache(loops, config.kept(), new MissingHosts(loops));
        keeper = new LeaseKeeper(
                guard,
                config,
                new Timing(timer, timer, random.split()),
                new Callbacks(new DirectExecutor()),
                timer,
                config.token().isFixed());
    }

    public static ContextSource contextsOf(RegistryClientConfig config) {
        return timeout ->
                CompletableFuture.completedFuture(config.context(config.token().token(), Optional.empty()));
    }

    public static Instance instance(String name, int port) {
        return Instance.of(new ServiceName(name), HostPort.parse("10.1.0.1:" + port));
    }

    static List<Tag> tags(String... texts) {
        return Stream.of(texts).map(Tag::parse).toList();
    }

    /** The exception of a completed future. */
    public static Throwable failure(CompletableFuture<?> answer) {
        return answer.handle((value, error) -> {
                    if (error == null) {
                        throw new AssertionError("succeeded with " + value);
                    }
                    return Futures.cause(error);
                })
                .getNow(new AssertionError("no answer has come"));
    }
}
