// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.repair;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.cluster.table.TableSync;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.OverrideCopy;
import io.tagbahn.server.store.Now;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Anti-entropy and expiry for status overrides, which every node stores in full. Thread-safe.
 *
 * <p>A pull costs one small call if the digests are equal. Each response also carries the other node's clocks.
 */
public final class OverrideRepair {

    private static final Duration PAGE_DEADLINE = Duration.ofSeconds(2);

    /** Expiry rounds per retention period. */
    private static final int EXPIRY_ROUNDS = 16;

    /** The longest wait for the first expiry round, so that it also runs on nodes that restart often. */
    private static final Duration FIRST_EXPIRY_MAX = Duration.ofHours(1);

    private static final Logger log = LoggerFactory.getLogger(OverrideRepair.class);

    private final ClusterContext context;
    private final LocalStore local;
    private final Supplier<Now> clock;

    private final ClockSkew skew = new ClockSkew();
    private final Duration expiryInterval;
    private final TableSync sync;

    /** The nodes from which this one has pulled since they became reachable. */
    private final Set<String> pulledFrom = ConcurrentHashMap.newKeySet();

    public OverrideRepair(ClusterContext context, Supplier<Now> clock) {
        this.context = context;
        this.local = context.local();
        this.clock = clock;
        this.sync = new TableSync("status overrides", context, this::pull);
        this.expiryInterval = local.overrideRetention().dividedBy(EXPIRY_ROUNDS);
    }

    public void start() {
        sync.start();
        context.repeat(TableSync.INTERVAL, TableSync.INTERVAL, () -> {
            Set<String> reachable = context.view().reachable().keySet();
            skew.keepOnly(reachable);
            pulledFrom.retainAll(reachable);
        });
        context.repeat(
                expiryInterval.compareTo(FIRST_EXPIRY_MAX) < 0 ? expiryInterval : FIRST_EXPIRY_MAX,
                expiryInterval,
                this::expire);
    }

    public ClockSkew skew() {
        return skew;
    }

    public TableSync sync() {
        return sync;
    }

    /** The digest leaves out the services, so a node that has just been upgraded ignores it once in order to learn them. */
    private CompletionStage<Void> pull(String node) {
        return local.write(
                        deadline(),
                        (store, now) ->
                                !pulledFrom.contains(node) && store.overrides().lacksServices()
                                        ? OptionalLong.empty()
                                        : OptionalLong.of(store.overrides().digest()))
                .thenCompose(digest -> pull(node, digest, Optional.empty()))
                .thenRun(() -> pulledFrom.add(node));
    }

    /** Learns when another node has last seen each instance that has an override. */
    public CompletionStage<Void> pullSightings(String node) {
        return pull(node, OptionalLong.empty(), Optional.empty());
    }

    /** Merges a node's overrides, page by page, unless they have this digest. */
    private CompletionStage<Void> pull(String node, OptionalLong digest, Optional<InstanceId> after) {
        long sentNanos = clock.get().nanos();
        return context.peers()
                .call(node, context.view(), peer -> peer.overrides(digest, after, deadline()))
                .thenCompose(page -> {
                    Now received = clock.get();
                    skew.measure(node, page.clock(), sentNanos, received);
                    local.clock().observe(page.clock().hybridMillis(), received);
                    List<OverrideCopy> copies = page.copies();
                    if (copies.isEmpty()) {
                        return CompletableFuture.completedFuture(null);
                    }
                    Optional<InstanceId> last =
                            Optional.of(copies.get(copies.size() - 1).id());
                    return local.write(deadline(), (store, now) -> {
                                copies.forEach(copy -> store.overrides().merge(copy, now));
                                return page.more();
                            })
                            .thenCompose(more -> more
                                    ? pull(node, OptionalLong.empty(), last)
                                    : CompletableFuture.completedFuture(null));
                });
    }

    /**
     * Clears the overrides of instances that no node has seen for the retention period. Only some nodes store an
     * instance, so all must report first, and a minority decides nothing.
     */
    private void expire() {
        ClusterView view = context.view();
        local.write(deadline(), (store, now) -> store.overrides().absentFor(expiryInterval, now))
                .thenCompose(absent -> {
                    if (absent.isEmpty() || !context.quorum().isReachable()) {
                        return CompletableFuture.completedFuture(null);
                    }
                    List<CompletableFuture<Void>> pulls = new ArrayList<>();
                    for (String node : view.reachable().keySet()) {
                        if (!node.equals(view.self())) {
                            pulls.add(pullSightings(node).toCompletableFuture());
                        }
                    }
                    return CompletableFuture.allOf(pulls.toArray(CompletableFuture<?>[]::new))
                            .thenCompose(pulled -> clearAbsent());
                })
                .whenComplete((done, error) -> {
                    if (error != null) {
                        log.debug("expiry of status overrides is postponed: {}", error.toString());
                    }
                });
    }

    private CompletionStage<Void> clearAbsent() {
        return local.write(deadline(), (store, now) -> {
            // Backdated, so that an operator's concurrent write wins.
            long millis = store.clock().millis(now) - expiryInterval.toMillis();
            for (OverrideCopy copy : store.overrides().absentFor(local.overrideRetention(), now)) {
                log.info("the override of instance {} has expired", StoreKeys.describe(copy.id()));

                store.overrides()
                        .merge(new OverrideCopy(copy.id(), copy.override().cleared(millis), 0), now);
            }
            return null;
        });
    }

    private long deadline() {
        return clock.get().nanos() + PAGE_DEADLINE.toNanos();
    }
}
