// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import io.tagbahn.cli.command.CaseStudy;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticIndex;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.NodeConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of the {@link TrainingRun} that needs a cluster. There are more nodes than replicas, so that both reads and
 * writes are forwarded, and calls arrive in bursts, so that they are batched.
 */
final class ClusterTraining {

    private static final Logger log = LoggerFactory.getLogger(ClusterTraining.class);

    private static final Duration READY_MAX = Duration.ofSeconds(30);
    private static final Duration READY_POLL = Duration.ofMillis(20);

    /** Later rounds load the classes of rarer paths, such as batches and retries. */
    private static final int FULL_ROUNDS = 12;

    private static final int CALLS_PER_BURST = 40;
    private static final int TAGS_PER_CALL = 10;
    private static final HostPort ADDRESS = HostPort.parse("192.0.2.1:80");

    private final RegistryClient client;

    private ClusterTraining(RegistryClient client) {
        this.client = client;
    }

    /** @param isFull whether to use every API and repeat the calls; otherwise one round loads the common classes */
    static void run(Path data, boolean isFull) {
        try (Node first = start(data, "node-1", isFull ? ApiTraining.SETTINGS : Map.of());
                Node second = start(data, "node-2", joining(first));
                Node third = start(data, "node-3", joining(first));
                RegistryClient client = TrainingRun.connect(first)) {
            awaitReady(List.of(first, second, third));
            ClusterTraining training = new ClusterTraining(client);
            for (int round = 0; round < (isFull ? FULL_ROUNDS : 1); round++) {
                training.registerAndDiscover(round);
            }
            await(client.membersAsync());
            training.infer();
            if (isFull) {
                useOtherApis(first);
            }
        } catch (RegistryException | IOException e) {
            log.warn("the training run skips the rest of its cluster requests: {}", e.getMessage());
        }
    }

    private static Map<String, String> joining(Node seed) {
        return Map.of("cluster.seeds", seed.advertised().toString());
    }

    private static Node start(Path data, String id, Map<String, String> moreSettings) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "node.id", id,
                "node.listen", "127.0.0.1:0",
                "node.data-dir", data.resolve(id).toString(),
                "cluster.replicas", "2",
                "cluster.settle", "100ms",
                "cluster.handover", "1ms"));
        settings.putAll(moreSettings);
        return Node.start(NodeConfig.parse(settings));
    }

    private static void useOtherApis(Node node) throws IOException {
        ApiTraining.send(node, ApiTraining.HTTP);
        ApiTraining.send(node, ApiTraining.CONSUL);
        ApiTraining.send(node, ApiTraining.EUREKA);
        ApiTraining.resolve(node);
    }

    private static void awaitReady(List<Node> nodes) {
        long endNanos = System.nanoTime() + READY_MAX.toNanos();
        while (!nodes.stream().allMatch(node -> node.status().ready()) && System.nanoTime() - endNanos < 0) {
            LockSupport.parkNanos(READY_POLL.toNanos());
        }
    }

    /** Runs Jena's parser and reasoner. */
    private void infer() {
        client.ontologies().put(CaseStudy.ontology());
        CaseStudy.load().entries().forEach(client::register);
        SemanticIndex.over(client, Reasoning.rdfs()).discover("<http://example.org/obras#Obra>");
    }

    private void registerAndDiscover(int round) {
        IntFunction<String> name = call -> "service " + round + "-" + call;
        IntFunction<Instance> instance = call -> Instance.of(new ServiceName(name.apply(call)), ADDRESS);
        burst(call -> register(instance.apply(call), List.of(), RegisterMode.REPLACE));
        burst(call -> client.discoverAsync(name.apply(call)));
        burst(call -> call % 4 == 0
                ? register(
                        instance.apply(call),
                        tags(round, call),
                        call % 8 == 0 ? RegisterMode.ADD : RegisterMode.REPLACE)
                : client.heartbeatAsync(
                        List.of(new LeaseRef(instance.apply(call).id(), 0))));
        List<String> names = IntStream.range(0, CALLS_PER_BURST).mapToObj(name).toList();
        await(client.tagDiscoverAsync(names));
        await(client.allNamesAsync());
        burst(call -> client.deregisterAsync(new LeaseRef(instance.apply(call).id(), 0)));
    }

    private CompletionStage<?> register(Instance instance, List<Tag> tags, RegisterMode mode) {
        return client.advertiseAsync(new RegisterRequest(instance, tags, Optional.empty(), mode, OptionalLong.empty()));
    }

    /** The subjects are not ASCII, so that Unicode normalization runs. */
    private static List<Tag> tags(int round, int call) {
        return IntStream.range(0, TAGS_PER_CALL)
                .mapToObj(tag -> Tag.parse("<http://example.org/ação/" + round + "-" + call + "-" + tag
                        + "> a <http://example.org/obras#Obra>"))
                .toList();
    }

    private static void burst(IntFunction<CompletionStage<?>> call) {
        IntStream.range(0, CALLS_PER_BURST).mapToObj(call).toList().forEach(ClusterTraining::await);
    }

    /** Accepts a failure, because nodes on a busy machine shed load, and the call has loaded its classes anyway. */
    private static void await(CompletionStage<?> call) {
        call.handle((response, failure) -> true).toCompletableFuture().join();
    }
}
