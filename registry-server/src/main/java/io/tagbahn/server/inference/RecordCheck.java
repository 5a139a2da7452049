// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.cluster.ClusterConfig;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.cluster.read.RecordBatch;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.RetaggedInstances;
import io.tagbahn.server.protocol.RetaggedInstances.Drop;
import io.tagbahn.server.store.ContentHash;
import io.tagbahn.server.store.InstanceView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Makes one request judge each instance by a single version of its record.
 *
 * <p>The postings of an instance reach their owners in parallel, and a request does not read them at one instant. It can thus
 * see tags of different versions, miss the tag that excludes an instance, or miss an instance under both its old and its new tag.
 * For an instance in doubt, this class reads the record from the homes, and replaces the instance's hits with those of the record.
 */
final class RecordCheck {

    /** The most records that one round requests. */
    static final int ROUND_MAX = 500;

    private final ClusterContext context;
    private final InferenceEngine engine;
    private final TermClosure closure;
    private final Visibility visibility;
    private final MismatchCache mismatches;
    private final long deadlineNanos;
    private final long writesAtStart;
    private final boolean recovering;
    private final long startNanos;
    private final Set<InstanceId> judged = ConcurrentHashMap.newKeySet();
    private volatile boolean incomplete;

    /** Call this before the request's first read. */
    RecordCheck(
            ClusterContext context,
            InferenceEngine engine,
            TermClosure closure,
            Visibility visibility,
            MismatchCache mismatches,
            long deadlineNanos) {
        this.context = context;
        this.engine = engine;
        this.closure = closure;
        this.visibility = visibility;
        this.mismatches = mismatches;
        this.deadlineNanos = deadlineNanos;
        this.writesAtStart = context.local().completedWrites();
        this.recovering = context.ownership().isRecovering();
        this.startNanos = context.nowNanos();
    }

    /**
     * Returns a test for the instances of which every read saw the same version, so that their records are not needed. It
     * accepts those that have not changed during the request, provided that all reads were local.
     *
     * @param nodes the nodes that supplied the reads
     */
    Predicate<InstanceView> unchanged(Set<String> nodes) {
        boolean hasWholeRecords = !recovering || context.view().isAlone();
        return isLocal(nodes) && hasWholeRecords ? view -> view.isUnchangedSince(writesAtStart) : view -> false;
    }

    private boolean isLocal(Set<String> nodes) {
        return nodes.equals(Set.of(context.view().self()));
    }

    /**
     * Finds the instances that the reads may have missed because their tags changed. For example, an instance replaces {@code card}
     * with {@code wallet}. The owner of {@code card} has applied that write when it is read, and the owner of {@code wallet} has not.
     *
     * @param nodes the nodes that supplied the reads
     * @param terms an instance that meets none of these is not missed; empty if any instance may be wanted
     * @return the plain ids to pass to {@link #correct}
     */
    CompletionStage<List<InstanceId>> findMissed(
            RetaggedInstances retagged, Set<String> nodes, List<ResolvedTerm> terms, Stream<InstanceView> found) {
        Map<InstanceId, Drop> missed = findOverlappingDrops(retagged, nodes);
        if (!missed.isEmpty() && !terms.isEmpty()) {
            MismatchCache.Mismatches known = mismatchesOf(terms);
            missed.entrySet().removeIf(each -> known.contains(each.getKey(), each.getValue()));
        }
        if (!missed.isEmpty()) {
            found.forEach(view -> missed.remove(view.instance().id()));
        }
        if (missed.isEmpty() || terms.isEmpty() || isLate()) {
            return CompletableFuture.completedFuture(List.copyOf(missed.keySet()));
        }
        long askedNanos = context.nowNanos();
        return RecordBatch.readNearest(
                        nextRound(missed.keySet()),
                        context.view(),
                        context.peers(),
                        context.readDeadline(deadlineNanos))
                .thenCompose(batch -> engine.submit(deadlineNanos, () -> ruleOut(missed, batch, terms, askedNanos)));
    }

    /**
     * Returns the removals of tags that may have overlapped the request, by plain instance id. Instances whose records
     * this request has already checked are left out.
     */
    private Map<InstanceId, Drop> findOverlappingDrops(RetaggedInstances retagged, Set<String> nodes) {
        if (retagged.isEmpty()) {
            return new TreeMap<>();
        }
        // A write reaches another owner up to one timeout later, and that owner's result may come from the cache.
        long sinceNanos =
                startNanos - context.config().peerTimeout().toNanos() - ClusterConfig.STALE_READ_MAX.toNanos();
        Predicate<Drop> overlaps =
                isLocal(nodes) ? drop -> drop.write() > writesAtStart : drop -> drop.nanos() - sinceNanos >= 0;
        if (retagged.unlisted().filter(overlaps).isPresent()) {
            incomplete = true;
        }
        Map<InstanceId, Drop> drops = new TreeMap<>();
        retagged.drops().forEach((key, drop) -> {
            if (overlaps.test(drop) && !judged.contains(StoreKeys.plain(key))) {
                drops.put(StoreKeys.plain(key), drop);
            }
        });
        return drops;
    }

    /**
     * Discards the instances whose records meet no term since they dropped a tag, and returns the others, which must be
     * read from all their homes. The batch comes from one home per instance, which is not enough to add an instance to
     * the result. That home may have missed a deregistration that the tag owners have applied. A watch would then keep
     * the instance, because no later change of a posting would make it look again.
     */
    private List<InstanceId> ruleOut(
            Map<InstanceId, Drop> missed, RecordBatch batch, List<ResolvedTerm> terms, long askedNanos) {
        RecordSource records = new RecordSource(closure, visibility);
        Map<InstanceId, Drop> ruledOut = new HashMap<>();
        for (Change.RecordCopy record : batch.present()) {
            InstanceId id = StoreKeys.plain(record.id());
            Drop drop = missed.get(id);
            if (drop != null && record.generation() > drop.generation()) {
                records.add(viewOf(record), record.plain().entries());
                ruledOut.put(id, drop.at(askedNanos));
            }
        }
        Hit.peers(readFrom(records, reads -> reads.read(terms)))
                .forEach(view -> ruledOut.remove(view.instance().id()));
        ruledOut.forEach(mismatchesOf(terms)::add);
        judged.addAll(ruledOut.keySet());
        return missed.keySet().stream().filter(id -> !ruledOut.containsKey(id)).toList();
    }

    /** Returns the records that are known to meet none of the terms. */
    MismatchCache.Mismatches mismatchesOf(List<ResolvedTerm> terms) {
        return mismatches.of(terms, closure, visibility);
    }

    /**
     * Returns true if every read is incomplete, because the cluster has restarted from its checkpoints. Only whole records are then
     * trusted, so an incomplete read of the excluded terms lets no excluded instance pass.
     */
    boolean isRecovering() {
        return recovering;
    }

    /** Returns true if an instance may have been left out, because its homes did not respond or an owner did not name it. */
    boolean isIncomplete() {
        return incomplete;
    }

    DegradedReason degradedReason() {
        return incomplete ? DegradedReason.INCOMPLETE : DegradedReason.NONE;
    }

    /**
     * Corrects the hits of terms that are all required. Afterwards, an instance is among the hits of every term only if
     * a single version of its record meets them all. For example, an instance that replaces {@code card} with
     * {@code eu} can be read under both.
     *
     * @param hits for each term; these lists are changed
     */
    CompletionStage<Void> checkIntersection(List<ResolvedTerm> terms, List<List<Hit>> hits) {
        if (hits.size() < 2) {
            return CompletableFuture.completedFuture(null);
        }
        List<InstanceId> doubtful = findMixedVersions(hits);
        return doubtful.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : correct(doubtful, hits, reads -> reads.readEach(terms))
                        .thenCompose(judged -> checkIntersection(terms, hits));
    }

    /** Returns the instances that are among the hits of every term, but not with one fingerprint. */
    private static List<InstanceId> findMixedVersions(List<List<Hit>> hits) {
        Map<InstanceId, InstanceView> common = new LinkedHashMap<>();
        Set<InstanceId> mixed = new HashSet<>();
        for (int term = 0; term < hits.size(); term++) {
            Map<InstanceId, InstanceView> inTerm = new LinkedHashMap<>();
            for (Hit hit : hits.get(term)) {
                for (InstanceView peer : hit.peers()) {
                    InstanceId id = peer.instance().id();
                    InstanceView first = term == 0 ? inTerm.getOrDefault(id, peer) : common.get(id);
                    if (first != null) {
                        inTerm.put(id, first);
                        if (!first.hasSameEntries(peer)) {
                            mixed.add(id);
                        }
                    }
                }
            }
            common = inTerm;
        }
        return mixed.isEmpty()
                ? List.of()
                : common.keySet().stream().filter(mixed::contains).toList();
    }

    /**
     * Replaces the hits of some of the instances, at least one, with the hits of their records. An instance whose record is
     * gone or cannot be read loses its hits.
     *
     * @param doubtful plain ids
     * @param hits these lists are changed
     * @param read repeats the reads that gave the lists of hits
     * @return the views of the records that were used
     */
    CompletionStage<List<InstanceView>> correct(
            List<InstanceId> doubtful,
            List<List<Hit>> hits,
            Function<TermReads, CompletionStage<List<List<Hit>>>> read) {
        if (isLate()) {
            incomplete = true;
            judged.addAll(doubtful);
            remove(Set.copyOf(doubtful), hits);
            return CompletableFuture.completedFuture(List.of());
        }
        List<InstanceId> keys = nextRound(doubtful);
        return RecordBatch.read(keys, context.view(), context.peers(), context.readDeadline(deadlineNanos))
                .thenCompose(batch -> engine.submit(deadlineNanos, () -> replace(keys, batch, hits, read)));
    }

    private boolean isLate() {
        return deadlineNanos - context.nowNanos() <= 0;
    }

    /** Returns the store keys of the first {@link #ROUND_MAX} instances. */
    private List<InstanceId> nextRound(Collection<InstanceId> ids) {
        return ids.stream()
                .limit(ROUND_MAX)
                .map(id -> StoreKeys.key(visibility.namespace(), id))
                .toList();
    }

    private InstanceView viewOf(Change.RecordCopy record) {
        Instance shown =
                record.override().weight().applyTo(context.local().imported().shown(record.instance()));
        long fingerprint =
                ContentHash.fingerprint(record.instance(), record.entries()).hash();
        return new InstanceView(shown, fingerprint).plain();
    }

    private <T> T readFrom(RecordSource records, Function<TermReads, CompletionStage<T>> read) {
        return read.apply(new TermReads(records, visibility, closure.version()))
                .toCompletableFuture()
                .join();
    }

    private List<InstanceView> replace(
            List<InstanceId> keys,
            RecordBatch batch,
            List<List<Hit>> hits,
            Function<TermReads, CompletionStage<List<List<Hit>>>> read) {
        Set<InstanceId> round = new HashSet<>();
        keys.forEach(key -> round.add(StoreKeys.plain(key)));
        batch.unread().forEach(key -> round.remove(StoreKeys.plain(key)));
        judged.addAll(round);
        Map<InstanceId, List<InstanceView>> seen = remove(round, hits);

        Set<InstanceId> uncertain = new HashSet<>(batch.unanswered());
        uncertain.addAll(batch.unknown());
        batch.unread().forEach(uncertain::remove);
        RecordSource records = new RecordSource(closure, visibility);
        List<InstanceView> used = new ArrayList<>();
        for (Change.RecordCopy record : batch.present()) {
            InstanceView ofRecord = viewOf(record);
            List<InstanceView> posted = seen.getOrDefault(ofRecord.instance().id(), List.of());
            // A posting of this version decides the status, because watches follow the changes of postings.
            Optional<InstanceView> view = posted.stream()
                    .filter(ofRecord::hasSameEntries)
                    .findFirst()
                    .or(() -> Optional.of(ofRecord).filter(unposted -> RecordBatch.isAvailable(record)));
            view.ifPresent(available -> {
                records.add(available, record.plain().entries());
                used.add(available);
            });
            if (!posted.isEmpty()
                    && posted.stream().allMatch(each -> each.hasSameEntries(ofRecord) || !each.hasFingerprint())) {
                uncertain.remove(record.id()); // no posting is ahead of the homes that responded
            }
        }
        if (!uncertain.isEmpty()) {
            incomplete = true;
        }

        List<List<Hit>> found = readFrom(records, read);
        for (int i = 0; i < hits.size(); i++) {
            hits.get(i).addAll(found.get(i));
        }
        return used;
    }

    /** Removes instances from the hits, and returns the views that they had there. */
    private static Map<InstanceId, List<InstanceView>> remove(Set<InstanceId> ids, List<List<Hit>> hits) {
        Map<InstanceId, List<InstanceView>> removed = new HashMap<>();
        for (List<Hit> ofTerm : hits) {
            ofTerm.replaceAll(hit -> hit.filtered(peer -> {
                boolean isKept = !ids.contains(peer.instance().id());
                if (!isKept) {
                    removed.computeIfAbsent(peer.instance().id(), id -> new ArrayList<>())
                            .add(peer);
                }
                return isKept;
            }));
        }
        return removed;
    }
}
