// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.overload;

import io.tagbahn.bench.harness.CountingCluster;
import io.tagbahn.bench.harness.RunningCluster.RunningNode;
import io.tagbahn.bench.harness.WireCall;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.net.EventLoops;
import io.tagbahn.rpc.RpcClient;
import io.tagbahn.rpc.RpcClientConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** A populated cluster and its load generator. */
record Rig(CountingCluster cluster, RpcClient client, OfferingProcess offering) implements AutoCloseable {
    private static final int AT_ONCE = 16;

    /** Approximate length of the request cycle under skew. Odd, so that every connection sends every request. */
    private static final int CYCLE_LENGTH = 501;

    /** Takes ownership of the cluster, and closes it on failure. */
    static Rig around(CountingCluster cluster, OverloadPlan plan, EventLoops loops, long generation)
            throws IOException {
        List<HostPort> addresses =
                cluster.nodes().stream().map(RunningNode::address).toList();
        RpcClient client =
                RpcClient.create(loops, socket(addresses.get(0)), RpcClientConfig.defaults(), new SplittableRandom(1));
        try {
            register(client, plan, generation);
            return new Rig(
                    cluster,
                    client,
                    OfferingProcess.start(addresses, OverloadPlan.CONNECTIONS, requestCycle(plan), plan.deadline()));
        } catch (IOException | RuntimeException e) {
            client.close();
            cluster.close();
            throw e;
        }
    }

    /** Pins the nodes to the first core and the load generators to the others. */
    void pin() {
        String others = "1-" + (Pinning.PROCESSORS - 1);
        cluster.nodes().forEach(node -> {
            Pinning.pin(node.pid(), "0");
            // JIT compilation takes half a core for a minute whenever the kind of load changes.
            Pinning.pinCompilers(node.pid(), others);
        });
        Pinning.pin(offering.pid(), others);
        Pinning.pin(ProcessHandle.current().pid(), others);
        // Keep the generator from delaying this process's heartbeats, which would be blamed on the nodes.
        Pinning.lowerPriority(offering.pid());
    }

    @Override
    public void close() throws IOException {
        try (cluster;
                client) {
            offering.close();
        }
    }

    /** The cycle of tags to request. Each tag appears in proportion to its popularity. */
    private static List<String> requestCycle(OverloadPlan plan) {
        List<String> tags = tags();
        if (plan.skew() == 0) {
            return tags;
        }
        double[] parts = IntStream.range(0, tags.size())
                .mapToDouble(index -> Math.pow(index + 1.0, -plan.skew()))
                .toArray();
        double sum = Arrays.stream(parts).sum();
        List<String> asked = new ArrayList<>();
        for (int index = 0; index < tags.size(); index++) {
            long times = Math.max(1, Math.round(CYCLE_LENGTH * parts[index] / sum));
            for (long time = 0; time < times; time++) {
                asked.add(tags.get(index));
            }
        }
        Collections.shuffle(asked, new Random(1));
        return asked;
    }

    private static List<String> tags() {
        return IntStream.range(0, OverloadPlan.TAGS)
                .mapToObj(index -> "http://example.org/load/works#Wanted" + index)
                .toList();
    }

    private static void register(RpcClient client, OverloadPlan plan, long generation) {
        List<Tag> tags = tags().stream().map(Tag::parse).toList();
        for (int from = 0; from < plan.peersPerTag(); from += AT_ONCE) {
            CompletableFuture.allOf(IntStream.range(from, Math.min(plan.peersPerTag(), from + AT_ONCE))
                            .mapToObj(index -> WireCall.register(
                                            new ServiceName("wanted-" + index),
                                            HostPort.parse("10.9." + index / 250 + "." + (1 + index % 250) + ":8080"),
                                            tags,
                                            RegisterMode.REPLACE,
                                            generation)
                                    .on(client))
                            .toArray(CompletableFuture[]::new))
                    .join();
        }
    }

    private static InetSocketAddress socket(HostPort address) {
        return InetSocketAddress.createUnresolved(address.host().toString(), address.port());
    }
}
