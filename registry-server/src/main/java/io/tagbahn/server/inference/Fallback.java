// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.model.Availability;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Diagnostic;
import io.tagbahn.model.Diagnostics;
import io.tagbahn.model.ImportMetadata;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.RankedInstance;
import io.tagbahn.model.Where;
import io.tagbahn.server.cluster.read.LookupResult;
import io.tagbahn.server.cluster.read.ReadGap;
import io.tagbahn.server.store.InstanceView;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Runs a lookup in the caller's namespace and then in its fallback namespaces, until one of them has an instance that can take calls.
 * {@linkplain ImportMetadata#UNCONFIRMED Unconfirmed copies} are the last resort, and degrade the result that has them.
 *
 * <p>Instances are never merged. The result does account for every namespace that was tried: it is incomplete if one of
 * them may have had an instance after all, and it names all nodes whose changes can affect it.
 */
public final class Fallback {

    private Fallback() {}

    /** Returns a visibility whose lookups continue in other namespaces. */
    public static Visibility of(Visibility own, List<Visibility> fallback) {
        return fallback.isEmpty() ? own : new Chain(own, List.copyOf(fallback), true);
    }

    /** Like {@link #of}, for a list that may be outdated. A lookup that would follow it fails with {@link NotReady}. */
    public static Visibility unconfirmed(Visibility own, List<Visibility> fallback) {
        return new Chain(own, List.copyOf(fallback), false);
    }

    private record Chain(Visibility own, List<Visibility> fallback, boolean confirmed) implements Visibility {
        @Override
        public List<InstanceView> visible(String entry, List<InstanceView> peers) {
            return own.visible(entry, peers);
        }

        @Override
        public Namespace namespace() {
            return own.namespace();
        }

        @Override
        public boolean isLimited() {
            return own.isLimited();
        }
    }

    /** Runs an exact lookup, which falls back while its result is a miss. */
    public static CompletionStage<LookupResult> entries(
            Visibility visibility,
            Predicate<LookupResult> isMiss,
            Function<Visibility, CompletionStage<LookupResult>> lookup) {
        return tryInOrder(visibility, lookup, found -> availability(found, isMiss), Fallback::combine)
                .thenApply(found -> hasUnconfirmed(found)
                        ? new LookupResult(found.peers(), found.gap(), true, found.answered(), found.nodes())
                        : found);
    }

    private static boolean hasUnconfirmed(LookupResult found) {
        return found.peers().stream().anyMatch(InstanceView::anyUnconfirmed);
    }

    private static Availability availability(LookupResult found, Predicate<LookupResult> isMiss) {
        return Stream.of(Availability.CONFIRMED, Availability.UNCONFIRMED, Availability.NO_CALLS)
                .filter(level -> !isMiss.test(atLeast(level, found)))
                .findFirst()
                .orElse(Availability.NONE);
    }

    private static LookupResult atLeast(Availability level, LookupResult found) {
        Predicate<InstanceView> isKept = peer -> !level.isBetterThan(peer.availability());
        return found.peers().stream().allMatch(peers -> peers.stream().allMatch(isKept))
                ? found
                : found.withPeers(found.peers().stream()
                        .map(peers -> peers.stream().filter(isKept).toList())
                        .toList());
    }

    /** Returns a test of whether a result has no wanted instance under any of its entries. */
    public static Predicate<LookupResult> lacking(Where wanted) {
        return found -> found.where(wanted).isEmpty();
    }

    /** Runs a semantic query. */
    public static CompletionStage<PatternLookupResult> matches(
            Visibility visibility, Function<Visibility, CompletionStage<PatternLookupResult>> lookup) {
        return tryInOrder(
                        visibility,
                        lookup,
                        result -> Availability.ofBest(peers(result).map(InstanceView::instance)),
                        Fallback::combine)
                .thenApply(result -> peers(result).anyMatch(InstanceView::isUnconfirmed)
                        ? with(result, result.degradedReason().worst(DegradedReason.EXPIRY_PAUSED), result.nodes())
                        : result);
    }

    private static Stream<InstanceView> peers(PatternLookupResult result) {
        return result.found().stream().flatMap(found -> found.peers().stream());
    }

    /** Runs a query over several terms. It fails with {@link NotReady} if the result is empty and incomplete. */
    public static CompletionStage<MultiTermLookupResult> query(
            Visibility visibility, Function<Visibility, CompletionStage<MultiTermLookupResult>> lookup) {
        return tryInOrder(visibility, lookup, found -> Availability.ofBest(instances(found)), Fallback::combine)
                .thenApply(found -> {
                    QueryResult result = found.result();
                    ReadGap.refuseIfEmpty(result, result.instances().isEmpty(), result.diagnostics());
                    return found;
                })
                .thenApply(found -> instances(found).anyMatch(ImportMetadata::isUnconfirmed)
                        ? found.with(
                                found.result().diagnostics(),
                                found.result().degradedReason().worst(DegradedReason.EXPIRY_PAUSED),
                                found.nodes())
                        : found);
    }

    private static Stream<Instance> instances(MultiTermLookupResult found) {
        return found.result().instances().stream().map(RankedInstance::instance);
    }

    /**
     * Tries the namespaces in order until one has a confirmed instance, and returns the most available result.
     *
     * @param combine takes the chosen result and that of a skipped namespace. It returns the chosen instances, and
     *     accounts for the nodes and the missing data of both.
     */
    private static <T> CompletionStage<T> tryInOrder(
            Visibility visibility,
            Function<Visibility, CompletionStage<T>> lookup,
            Function<T, Availability> availabilityOf,
            BinaryOperator<T> combine) {
        CompletionStage<T> result = lookup.apply(visibility);
        if (visibility instanceof Chain chain && !chain.confirmed()) {
            return result.thenApply(own -> {
                if (!availabilityOf.apply(own).isBetterThan(Availability.NO_CALLS)) {
                    throw new NotReady(
                            "the fallback list of namespace '" + chain.namespace()
                                    + "' may be outdated, because this node has not caught up with a majority",
                            Optional.of(Duration.ofSeconds(1)));
                }
                return own;
            });
        }
        for (Visibility next : visibility.fallback()) {
            result = result.thenCompose(earlier -> availabilityOf.apply(earlier) != Availability.CONFIRMED
                    ? lookup.apply(next)
                            .thenApply(later -> availabilityOf.apply(later).isBetterThan(availabilityOf.apply(earlier))
                                    ? combine.apply(later, earlier)
                                    : combine.apply(earlier, later))
                    : CompletableFuture.completedFuture(earlier));
        }
        return result;
    }

    private static LookupResult combine(LookupResult result, LookupResult skipped) {
        return new LookupResult(
                result.peers(),
                result.gap().or(skipped::gap),
                result.expiryPaused(),
                !result.isEmpty() || (result.answered() && skipped.answered()),
                union(result.nodes(), skipped.nodes()));
    }

    private static PatternLookupResult combine(PatternLookupResult result, PatternLookupResult skipped) {
        return new PatternLookupResult(
                result.found(),
                result.ontologyVersion(),
                worst(result.degradedReason(), skipped.degradedReason()),
                keepSharedWarnings(result.diagnostics(), skipped.diagnostics()),
                union(result.nodes(), skipped.nodes()));
    }

    private static PatternLookupResult with(PatternLookupResult result, DegradedReason reason, Set<String> nodes) {
        return new PatternLookupResult(result.found(), result.ontologyVersion(), reason, result.diagnostics(), nodes);
    }

    private static MultiTermLookupResult combine(MultiTermLookupResult found, MultiTermLookupResult skipped) {
        return found.with(
                keepSharedWarnings(
                        found.result().diagnostics(), skipped.result().diagnostics()),
                worst(found.result().degradedReason(), skipped.result().degradedReason()),
                union(found.nodes(), skipped.nodes()));
    }

    /** A warning that no instance has a term is true only if every namespace that was tried gives it. */
    private static List<String> keepSharedWarnings(List<String> diagnostics, List<String> ofOther) {
        return Diagnostics.from(diagnostics)
                .filter(entry -> entry.kind() != Diagnostic.Kind.MEANINGLESS_TERM || ofOther.contains(entry.text()));
    }

    /**
     * Returns the degraded reason of a combined result. A skipped namespace matters only if its result was incomplete,
     * because paused expiry can add dead instances but cannot hide live ones.
     */
    private static DegradedReason worst(DegradedReason ofResult, DegradedReason ofSkipped) {
        return ofSkipped == DegradedReason.INCOMPLETE ? ofSkipped : ofResult;
    }

    private static Set<String> union(Set<String> some, Set<String> others) {
        Set<String> all = new HashSet<>(some);
        all.addAll(others);
        return all;
    }
}
