// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.NameResolverRegistry;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.testing.ChildProcess;
import io.tagbahn.testing.RegistryProcesses;
import io.tagbahn.testing.SteadyCalls;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls over a channel during a rolling restart of three nodes and three servers, each a separate process. */
class RollingRestartTest {

    private static final Logger log = LoggerFactory.getLogger(RollingRestartTest.class);

    @Test
    void noCallFailsWhileAllNodesAndAllServersAreRestarted(@TempDir Path folder) {
        List<ChildProcess> servers = new ArrayList<>();
        try (RegistryProcesses cluster = RegistryProcesses.start(folder, 3);
                RegistryClient registry = RegistryClient.connect(cluster.addresses())) {
            for (int i = 0; i < 3; i++) {
                servers.add(ChildProcess.start(folder, "old-" + i, WhoProcess.class, cluster.addresses(), "old-" + i));
            }
            TagbahnNameResolverProvider provider = TagbahnNameResolverProvider.of(registry);
            NameResolverRegistry.getDefaultRegistry().register(provider);
            ManagedChannel channel = Grpc.newChannelBuilder("tagbahn:///books", InsecureChannelCredentials.create())
                    .defaultLoadBalancingPolicy(WeightedLoadBalancerProvider.POLICY)
                    .build();
            // The first call includes connection setup, so it is not measured.
            assertThat(WhoService.ask(channel)).startsWith("old-");
            try (SteadyCalls calls = new SteadyCalls(() -> WhoService.ask(channel))) {
                for (int i = 0; i < 3; i++) {
                    cluster.restart(i);
                    String name = "new-" + i;
                    servers.add(ChildProcess.start(folder, name, WhoProcess.class, cluster.addresses(), name));
                    await().until(() -> calls.answersByServer().containsKey(name));
                    servers.get(i).stop();
                }
                log.info("three nodes and three servers were restarted: {}", calls.summary());
                assertThat(calls.failures()).isEmpty();
                assertThat(calls.answersByServer()).hasSize(6);
            } finally {
                channel.shutdownNow();
                NameResolverRegistry.getDefaultRegistry().deregister(provider);
            }
        } finally {
            servers.forEach(ChildProcess::close);
        }
    }
}
