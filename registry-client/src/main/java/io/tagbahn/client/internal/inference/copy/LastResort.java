// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.internal.inference.copy.LiveQuery.Update;
import io.tagbahn.client.internal.inference.selectors.VanishedProviders;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.PollingContext;
import io.tagbahn.client.internal.transport.SemanticAnswers;
import io.tagbahn.model.Freshness;
import io.tagbahn.model.InstanceId;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Gives the followers of a selector the {@link VanishedProviders} while no other host qualifies. Confined to the copy's thread. */
final class LastResort {
    /** How often the grace periods of the followers are checked. */
    private static final Duration RECHECK = Duration.ofMillis(500);

    /** What a ranking of the vanished hosts depends on. The period counts the time if the query has {@code NOW()}. */
    private record Input(Set<InstanceId> hosts, long graphChanges, long period) {
        static final Input NONE = new Input(Set.of(), 0, 0);
    }

    private final SparqlSelector selector;
    private final LookupQuery.Semantic lookup;
    private final RegistryCopy data;
    private final PollingContext polling;
    private final Runnable listener;

    /** The last result with hosts, which also serves until the vanished ones are ranked. */
    private Optional<Update> last = Optional.empty();

    private Input ranked = Input.NONE;
    private CompletableFuture<Optional<Update>> ranking = CompletableFuture.completedFuture(Optional.empty());
    private OptionalLong rankingSinceNanos = OptionalLong.empty();
    private boolean isInUse;
    private volatile boolean isRecheckScheduled;

    /** @param listener called on any thread if the hosts may have changed */
    LastResort(
            SparqlSelector selector,
            LookupQuery.Semantic lookup,
            RegistryCopy data,
            PollingContext polling,
            Runnable listener) {
        this.selector = selector;
        this.lookup = lookup;
        this.data = data;
        this.polling = polling;
        this.listener = listener;
    }

    /** Notes the selector's present result, and returns whether {@link #hostsFor} may have changed. */
    boolean update(Update present) {
        boolean wasInUse = isInUse;
        Set<InstanceId> vanished = present.lacksHost() ? data.vanishedWithin(data.gracePeriod()) : Set.of();
        long period = selector.lacksTime() ? polling.nanos().getAsLong() / RECHECK.toNanos() : 0;
        Input input = vanished.isEmpty() ? Input.NONE : new Input(vanished, data.graphChanges(), period);
        if (rankingSinceNanos.isPresent() && ranking.isDone()) {
            rankingSinceNanos = OptionalLong.empty();
            // An empty ranking says nothing about the hosts that have vanished since it began.
            if (!ranking.isCompletedExceptionally()
                    && (ranking.join().isPresent() || ranked.hosts().containsAll(vanished))) {
                last = ranking.join();
            }
        }
        if (rankingSinceNanos.isEmpty() && !ranked.equals(input)) {
            ranked = input;
            rankingSinceNanos = OptionalLong.of(polling.nanos().getAsLong());
            ranking =
                    data.selectVanished(selector, vanished.isEmpty() ? Duration.ZERO : data.gracePeriod(), () -> true);
            var _ = ranking.whenComplete((hosts, error) -> listener.run());
        }
        last = present.lacksHost() ? last.flatMap(former -> among(former, vanished)) : Optional.of(present);
        isInUse = present.lacksHost() && last.isPresent();
        if (isInUse && !isRecheckScheduled) {
            isRecheckScheduled = true;
            polling.after(RECHECK, () -> {
                isRecheckScheduled = false;
                listener.run();
            });
        }
        return isInUse || wasInUse;
    }

    /** Returns the vanished hosts as a stale result, if they are needed. */
    Optional<Update> hostsFor(Duration gracePeriod) {
        return last.filter(former -> isInUse).flatMap(former -> among(former, data.vanishedWithin(gracePeriod)));
    }

    private Optional<Update> among(Update former, Set<InstanceId> hosts) {
        Set<InstanceId> others = SemanticAnswers.ids(former.answer());
        others.removeAll(hosts);
        SemanticAnswer rest = lookup.without(former.answer(), others);
        Update update = new Update(
                SemanticAnswers.marked(rest, rest.degradedReason(), new Freshness(Duration.ZERO, true)),
                former.ranking().filter(host -> hosts.contains(host.id())),
                Set.of());
        return Optional.of(update)
                .filter(kept -> !kept.lacksHost() || !kept.ranking().backups().isEmpty());
    }

    /** Returns since when the vanished hosts are being ranked. */
    OptionalLong rankingSinceNanos() {
        return rankingSinceNanos;
    }
}
