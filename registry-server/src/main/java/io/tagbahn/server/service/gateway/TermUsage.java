// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.semantics.internal.closure.TermsInUse;
import io.tagbahn.server.access.Access;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.replica.PeerLookup;
import io.tagbahn.server.listing.RegistrationReader;
import io.tagbahn.server.watch.ClusterWatches;
import io.tagbahn.server.watch.WatchPeer;
import io.tagbahn.text.Causes;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out what the registrations, tokens and open watches of the whole cluster refer to, for a history of concepts that is full. It
 * blocks its caller while it reads them.
 *
 * @param watchPeers all nodes, this one included
 */
public record TermUsage(Cluster cluster, PeerLookup<WatchPeer> watchPeers, Access access, LongSupplier ticker)
        implements Supplier<TermsInUse> {
    private static final Logger log = LoggerFactory.getLogger(TermUsage.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @Override
    public TermsInUse get() {
        long deadlineNanos = ticker.getAsLong() + TIMEOUT.toNanos();
        Set<String> entries = ConcurrentHashMap.newKeySet();
        CompletionStage<Boolean> hasAllEntries = RegistrationReader.ofAll(cluster)
                .forEach(
                        registration -> {
                            entries.add(registration.instance().serviceName().value());
                            entries.addAll(registration.tags());
                        },
                        ForkJoinPool.commonPool(),
                        deadlineNanos)
                .handle((reason, error) ->
                        error == null && reason != DegradedReason.INCOMPLETE && !cluster.mayLackLeases());
        return ClusterWatches.collect(cluster.view(), watchPeers, deadlineNanos)
                .thenCombine(
                        hasAllEntries,
                        (watches, isComplete) -> watches.termsInUse(entries, access.validTokens(), isComplete))
                .toCompletableFuture()
                .orTimeout(2 * TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(error -> {
                    log.warn("cannot find out which concepts are in use: {}", Causes.describe(error));
                    return TermsInUse.UNKNOWN;
                })
                .join();
    }
}
