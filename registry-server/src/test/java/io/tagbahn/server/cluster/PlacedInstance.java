// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.write.WriteResult;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.sim.SwimCluster;
import io.tagbahn.server.store.InstanceSnapshot;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One instance with a known place in a simulated cluster, for tests that stage a race step by step.
 *
 * <p>There are five nodes, and each tag has one owner. The instance's homes are n0, n1 and n2, in that order, and n3 is next in
 * line. Periodic anti-entropy is too rare to hide a fault.
 */
final class PlacedInstance {

    final SimulatedCluster cluster = new SimulatedCluster(1, 1);
    final InstanceId id;

    private final ClusterView view;
    private final Instance instance;

    PlacedInstance() {
        cluster.repairInterval = Duration.ofDays(1);
        cluster.checkpoints.enable();
        cluster.startAll(5);
        cluster.run(Duration.ofSeconds(10));
        view = node("n0").view();
        ClusterView smaller = without("n2");
        id = new InstanceId(first(
                "cards-",
                name -> view.pendingHomes(new InstanceId(name)).equals(List.of("n0", "n1", "n2"))
                        && smaller.pendingHomes(new InstanceId(name)).contains("n3")));
        String service = first("cards-", name -> view.owners(name).contains("n0"));
        instance = Instance.of(new ServiceName(service), HostPort.parse("10.0.0.1:80"))
                .withId(id);
    }

    private ClusterView without(String node) {
        return ClusterView.of(
                "n0",
                view.all().stream().filter(member -> !member.id().equals(node)).toList(),
                view.plan());
    }

    private static String first(String prefix, Predicate<String> fits) {
        return IntStream.range(0, 100_000)
                .mapToObj(i -> prefix + i)
                .filter(fits)
                .findFirst()
                .orElseThrow();
    }

    String tagOf(String owner) {
        return first("urn:shop:own-", tag -> view.owners(tag).contains(owner));
    }

    /** Returns a tag that passes to the heir if its owner dies. */
    String tagOf(String owner, String heir) {
        ClusterView smaller = without(owner);
        return first(
                "urn:shop:inherited-",
                tag -> view.owners(tag).contains(owner) && smaller.owners(tag).contains(heir));
    }

    Cluster node(String node) {
        return cluster.node(node).cluster;
    }

    boolean posts(String node, String tag) {
        return cluster.node(node).store.hasEntry(tag);
    }

    /** Returns the generation that a node stores, or 0. */
    long generationAt(String node) {
        return cluster.node(node)
                .store
                .snapshot(id, cluster.now())
                .map(InstanceSnapshot::generation)
                .orElse(0L);
    }

    /** Loses the requests of one node to others. They stay members, because gossip finds other ways. */
    void cut(String from, String... targets) {
        for (String target : targets) {
            cluster.members
                    .network()
                    .cutOneWay(
                            SwimCluster.address(cluster.node(from).number),
                            SwimCluster.address(cluster.node(target).number));
        }
    }

    /** Ends all cuts, and allows time for hinted handoff. */
    void heal() {
        cluster.members.network().heal();
        cluster.run(Duration.ofSeconds(2));
    }

    void takeForDead(String member, String... observers) {
        Stream.of(observers).forEach(observer -> cluster.node(observer).lookAway(member, true));
        cluster.run(Duration.ofMillis(10));
    }

    RegisterCommand command(RegisterMode mode, Duration lease, String... tags) {
        return RegisterCommand.of(new RegisterRequest(
                instance, Tag.parseAll("tags", List.of(tags)), Optional.of(lease), mode, OptionalLong.empty()));
    }

    CompletionStage<WriteResult> begin(String via, RegisterCommand command) {
        return node(via).coordinator().register(command, cluster.deadline());
    }

    WriteResult register(String via, long generation, String... tags) {
        return await(begin(
                via,
                command(RegisterMode.REPLACE, Duration.ofHours(1), tags).withGeneration(OptionalLong.of(generation))));
    }

    void registerPersistent(String via, String tag) {
        RegisterRequest request = RegisterRequest.persistent(instance, List.of(Tag.parse(tag)));
        await(node(via).coordinator().registerPersistent(RegisterCommand.of(request), cluster.deadline()));
    }

    /** Sends a heartbeat, and allows time for read repair. */
    void renew(String via, long generation) {
        assertThat(await(node(via).coordinator().heartbeat(List.of(new LeaseRef(id, generation)), cluster.deadline()))
                        .unknown())
                .isEmpty();
        cluster.run(Duration.ofMillis(100));
    }

    void deregister(String via) {
        await(node(via).coordinator().deregister(new LeaseRef(id, 0), cluster.deadline()));
    }

    <T> T await(CompletionStage<T> call) {
        CompletableFuture<T> response = call.toCompletableFuture();
        runUntil(response::isDone);
        return response.join();
    }

    void runUntil(BooleanSupplier condition) {
        assertThat(cluster.runUntil(condition, Duration.ofMinutes(1))).isTrue();
    }
}
