// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.client.internal.hosts.HostRetention;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Unreachable;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import io.tagbahn.testsupport.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After a restart of the only node, callers keep the instances that it has lost, but not those that have left. */
@Tag("slow")
final class RegistryRestartTest {

    private static final CallTarget BOOKS = CallTarget.named("books");
    private static final List<String> IDS = List.of("lost", "back", "left", "back-and-left", "draining", "overridden");

    @TempDir
    private Path folder;

    private final ConcurrentLinkedDeque<Long> failuresNanos = new ConcurrentLinkedDeque<>();

    @Test
    void deregisteredAndDrainedInstancesGetNoGracePeriod() {
        Node node = start(FreePorts.next());
        int port = node.address().getPort();
        try (RegistryClient registry =
                        RegistryClient.connect(TestClients.config().withRegistries("127.0.0.1:" + port));
                InstanceWatch watch = InstanceWatch.trustingEmptyLists(registry, BOOKS, listener());
                Caller caller = Caller.of(registry, BOOKS, CallerConfig.defaults())) {
            IDS.forEach(id -> register(registry, id, InstanceStatus.UP));
            awaitInstances(watch, caller, IDS);
            node.close();
            await().until(() -> !failuresNanos.isEmpty()
                    && failuresNanos.getLast() - failuresNanos.getFirst() > 1.5 * HostRetention.OUTAGE_MIN.toNanos());
            node = start(port);
            // The client may still be in the backoff before its next connection attempt.
            await().ignoreException(Unreachable.class)
                    .untilAsserted(() -> register(registry, "back", InstanceStatus.UP));

            Stream.of("back-and-left", "overridden").forEach(id -> register(registry, id, InstanceStatus.UP));
            register(registry, "draining", InstanceStatus.DRAINING);
            Stream.of("left", "back-and-left")
                    .forEach(id ->
                            registry.deregister(new LeaseRef(new InstanceId(id), System.currentTimeMillis() + 1_000)));
            registry.setStatus(new InstanceId("overridden"), InstanceStatus.DRAINING, Optional.empty());

            awaitInstances(watch, caller, List.of("lost", "back"));
        } finally {
            node.close();
        }
    }

    private InstanceWatch.Listener listener() {
        return new InstanceWatch.Listener() {
            @Override
            public void changed(List<Instance> instances) {}

            @Override
            public void failed(RegistryException why) {
                failuresNanos.add(System.nanoTime());
            }
        };
    }

    private static void awaitInstances(InstanceWatch watch, Caller caller, List<String> ids) {
        await().untilAsserted(() -> {
            assertThat(watch.instances().orElse(List.of()))
                    .extracting(instance -> instance.id().value())
                    .containsExactlyInAnyOrderElementsOf(ids);
            assertThat(caller.hosts())
                    .extracting(host -> host.instance().id().value())
                    .containsExactlyInAnyOrderElementsOf(ids);
        });
    }

    /** Registers once, without heartbeats, so that nothing comes back by itself. */
    private static void register(RegistryClient registry, String id, InstanceStatus status) {
        Instance instance = Instance.of(new ServiceName("books"), HostPort.parse("127.0.0.1:" + (1 + IDS.indexOf(id))))
                .withId(new InstanceId(id))
                .withStatus(status);
        registry.advertise(new RegisterRequest(
                instance, List.of(), Optional.of(Duration.ofHours(1)), RegisterMode.REPLACE, OptionalLong.empty()));
    }

    private Node start(int port) {
        return TestNodes.start(folder, port, Map.of("lease.checkpoint", "false", "node.drain", "0s"));
    }
}
