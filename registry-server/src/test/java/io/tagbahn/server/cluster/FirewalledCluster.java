// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.cluster.read.LookupResult;
import io.tagbahn.server.cluster.read.RecordList;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.protocol.ScanCursor;
import io.tagbahn.server.sim.SimNetwork.Protocol;
import io.tagbahn.server.sim.SwimCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/** A simulated cluster with a few services, whose TCP links can be broken. It checks the rules of withdrawal as time passes. */
final class FirewalledCluster {

    enum Result {
        COMPLETE,
        MARKED,
        WRONG
    }

    final SimulatedCluster cluster;

    /** The services that were registered before any fault. */
    final List<String> services;

    private int registrations;

    FirewalledCluster(long seed, int size, int replicas) {
        cluster = new SimulatedCluster(seed, replicas);
        cluster.repairInterval = Duration.ofDays(1);
        cluster.members.weight(4);
        cluster.startAll(size);
        services = register(node(0));
    }

    SimulatedNode node(int number) {
        return cluster.node(SwimCluster.id(number));
    }

    void block(int from, int to) {
        cluster.members.network().block(Protocol.TCP, SwimCluster.address(from), SwimCluster.address(to));
    }

    void killAndErase(int number) {
        cluster.kill(SwimCluster.id(number));
        cluster.members.disk(number).wipe();
        cluster.voterStores.remove(SwimCluster.id(number));
    }

    List<Integer> withdrawn() {
        return cluster.running().stream()
                .filter(node -> node.cluster.isStalled())
                .map(node -> node.number)
                .toList();
    }

    /** Omits a node that has never met another, because it knows of no data. */
    private List<SimulatedNode> answering() {
        return cluster.running().stream()
                .filter(node ->
                        !node.cluster.isStalled() && node.cluster.view().all().size() > 1)
                .toList();
    }

    List<SimulatedNode> serving() {
        return answering().stream().filter(node -> node.cluster.isReady()).toList();
    }

    /** Lets time pass, in which at most half of the nodes may be withdrawn, and no unmarked result may lack the first services. */
    void run(int seconds) {
        for (int i = 0; i < 2 * seconds; i++) {
            assertThat(withdrawn()).as("withdrawn nodes").hasSizeLessThanOrEqualTo(cluster.nodes.size() / 2);
            List<CompletableFuture<Result>> results =
                    answering().stream().map(node -> find(node, services)).toList();
            cluster.run(Duration.ofMillis(500));
            assertThat(results.stream().map(this::await)).doesNotContain(Result.WRONG);
        }
    }

    List<String> register(SimulatedNode node) {
        List<String> names =
                IntStream.range(0, 4).mapToObj(i -> "cards-" + registrations++).toList();
        for (String name : names) {
            RegisterRequest request = new RegisterRequest(
                    Instance.of(new ServiceName(name), HostPort.parse("10.1.0.1:80")),
                    List.of(),
                    Optional.of(Duration.ofHours(1)),
                    RegisterMode.REPLACE,
                    OptionalLong.empty());
            await(node.cluster.coordinator().register(RegisterCommand.of(request), cluster.deadline()));
        }
        return names;
    }

    Result lookUp(SimulatedNode node, List<String> names) {
        return await(find(node, names));
    }

    boolean listsAllRecords(SimulatedNode node) {
        RecordList page = await(node.cluster.records(ScanCursor.START, 100, cluster.deadline()));
        return !page.mayBeIncomplete() && page.records().size() == registrations;
    }

    private CompletableFuture<Result> find(SimulatedNode node, List<String> names) {
        return node.cluster
                .find(names, cluster.nowNanos() + 400 * SimulatedCluster.MILLI)
                .thenApply(FirewalledCluster::judge)
                .toCompletableFuture();
    }

    private static Result judge(LookupResult result) {
        if (result.mayBeIncomplete()) {
            return Result.MARKED;
        }
        return result.peers().stream().allMatch(instances -> instances.size() == 1) ? Result.COMPLETE : Result.WRONG;
    }

    private <T> T await(CompletionStage<T> call) {
        CompletableFuture<T> response = call.toCompletableFuture();
        assertThat(cluster.runUntil(response::isDone, Duration.ofSeconds(10))).isTrue();
        return response.join();
    }

    /** Repairs all links, after which every node must give complete results from its own data again. */
    void repair(int size, List<String> names) {
        cluster.members.network().heal();
        for (int second = 0; second < 60 && !hasRecovered(size); second++) {
            run(1);
        }
        assertThat(hasRecovered(size)).as("all nodes have returned").isTrue();
        assertThat(serving().stream().map(node -> lookUp(node, names))).containsOnly(Result.COMPLETE);
    }

    private boolean hasRecovered(int size) {
        return serving().size() == size
                && serving().stream()
                        .allMatch(node -> node.cluster.view().returning().isEmpty())
                && serving().stream()
                        .allMatch(node -> node.cluster.view().currentRing().size() == size
                                && node.cluster
                                        .ownership()
                                        .status()
                                        .completeRings()
                                        .contains(node.cluster.view().hash()));
    }
}
