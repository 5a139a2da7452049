// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.model.Member;
import io.tagbahn.model.MemberState;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.ClusterStats;
import io.tagbahn.server.cluster.view.Quorum;
import io.tagbahn.server.edge.metrics.Metrics;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Declares the metrics of the ring, the voters and anti-entropy. They are zero until the node has joined. */
final class ClusterMetrics {

    private static final ClusterStats NO_CLUSTER = new ClusterStats(0, 0, false, false, 0, 0, 0, 0, 0, Duration.ZERO);

    private final Metrics metrics;
    private final Supplier<Optional<Cluster>> joined;

    ClusterMetrics(Metrics metrics, Supplier<Optional<Cluster>> joined) {
        this.metrics = metrics;
        this.joined = joined;
    }

    void register() {
        gauge("tagbahn_ring_share", "This node's share of the ring, from 0 to 1.", ClusterStats::share);
        gauge("tagbahn_ring_members", "Nodes on the ring.", ClusterStats::members);
        gauge(
                "tagbahn_ring_moving",
                "1 while entries move to new owners after a membership change.",
                stats -> stats.isRebalancing() ? 1 : 0);
        gauge(
                "tagbahn_hints_waiting",
                "Hints (writes for unreachable nodes) waiting for handoff.",
                ClusterStats::hintsWaiting);
        gauge(
                "tagbahn_clock_skew_seconds",
                "Largest difference between this node's clock and another node's.",
                stats -> stats.clockSkew().toMillis() / 1e3);
        for (MemberState state : MemberState.values()) {
            metrics.gauge(
                    "tagbahn_members",
                    "Members known to this node, by state.",
                    () -> joined.get().stream()
                            .flatMap(cluster -> cluster.view().members().stream())
                            .map(Member::state)
                            .filter(each -> each == state)
                            .count(),
                    "state",
                    state.name().toLowerCase(Locale.ROOT));
        }
        metrics.gauge(
                "tagbahn_voters",
                "Nodes of which a majority must store a durable write.",
                () -> quorum().map(quorum ->
                                quorum.withoutAbsentTieBreaker().voters().size())
                        .orElse(0));
        metrics.gauge(
                "tagbahn_voters_absent",
                "Voters that this node does not reach.",
                () -> quorum().map(quorum ->
                                quorum.withoutAbsentTieBreaker().absent().size())
                        .orElse(0));
        String rounds = "Anti-entropy rounds, by outcome.";
        counter("tagbahn_repair_rounds", rounds, ClusterStats::repairs, "outcome", "done");
        counter("tagbahn_repair_rounds", rounds, ClusterStats::repairsFailed, "outcome", "failed");
        counter(
                "tagbahn_repair_copies",
                "Copies sent, removed or moved by anti-entropy.",
                ClusterStats::repairedCopies);
        counter(
                "tagbahn_records_listed",
                "Records that this node has supplied to listings and scans.",
                ClusterStats::recordsListed);
    }

    private Optional<Quorum> quorum() {
        return joined.get().map(cluster -> cluster.context().quorum());
    }

    private ClusterStats stats() {
        return joined.get().map(Cluster::stats).orElse(NO_CLUSTER);
    }

    private void gauge(String name, String help, Function<ClusterStats, Number> value) {
        metrics.gauge(name, help, () -> value.apply(stats()));
    }

    private void counter(String name, String help, ToLongFunction<ClusterStats> value, String... labels) {
        metrics.counter(name, help, () -> value.applyAsLong(stats()), labels);
    }
}
