// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference;

import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.internal.transport.CoalescingTask;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.WatchUpdate;
import io.tagbahn.client.internal.transport.WatchedTarget;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.client.internal.watches.LatestResponse;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Freshness;
import io.tagbahn.model.Instance;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.TagPeers;
import io.tagbahn.semantics.MatchQuery;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Watches the instances of the tags that a {@link SemanticCopy}'s queries match in one namespace. Confined to the copy's
 * thread.
 *
 * <p>Each tag is watched once, however many queries match it. New tags get a watch of their own, so the other watches
 * stay open. Small watches are merged once there are many.
 */
final class HostWatches {

    /** The most watches of at most {@link #SMALL_TAGS_MAX} tags. Beyond it, the smaller half is merged. */
    static final int SMALL_WATCHES_MAX = 32;

    private static final int SMALL_TAGS_MAX = 256;

    private static final class WatchedTag {
        private final String spelling;
        private final Set<MatchQuery> queries = new HashSet<>(2);
        private @Nullable Batch batch;
        /** Null until the registry has responded. */
        private @Nullable List<Instance> instances;

        private DegradedReason reason = DegradedReason.NONE;
        private @Nullable RegistryException failure;

        WatchedTag(String spelling) {
            this.spelling = spelling;
        }
    }

    /** The tags of one watch. */
    private final class Batch {
        private final Set<WatchedTag> members = new LinkedHashSet<>();
        private final int requested;
        /** False if the batch is large, or is a part of one whose response was too large. */
        private final boolean isMergeable;

        private final LatestResponse<TagPeers> response;

        Batch(List<WatchedTag> some, boolean isMergeable) {
            this.requested = some.size();
            this.isMergeable = isMergeable;
            members.addAll(some);
            some.forEach(tag -> tag.batch = this);
            WatchedTarget target = new WatchedTarget.Tags(
                    some.stream().map(tag -> tag.spelling).toList());
            this.response = new LatestResponse<>(runtime, target, WatchUpdate::tags, thread, () -> responded(this));
        }
    }

    private final ClientContext runtime;
    private final ExecutorService thread;
    private final Consumer<MatchQuery> listener;
    private final CoalescingTask opening;
    private final Map<String, WatchedTag> tags = new HashMap<>();
    private final Set<WatchedTag> unwatched = new LinkedHashSet<>();
    private final Set<Batch> batches = new LinkedHashSet<>();

    /** @param listener called with each query whose instances may have changed */
    HostWatches(ClientContext runtime, ExecutorService thread, Consumer<MatchQuery> listener) {
        this.runtime = runtime;
        this.thread = thread;
        this.listener = listener;
        this.opening = new CoalescingTask(thread, runtime.timer(), this::open);
    }

    /** Replaces the tags that are watched for a query. */
    void replace(MatchQuery query, List<String> before, List<String> now) {
        for (String spelling : now) {
            WatchedTag tag = tags.computeIfAbsent(spelling, WatchedTag::new);
            tag.queries.add(query);
            if (tag.batch == null) {
                unwatched.add(tag);
            }
        }
        Set<String> kept = new HashSet<>(now);
        for (String spelling : before) {
            WatchedTag tag = tags.get(spelling);
            if (tag != null && !kept.contains(spelling) && tag.queries.remove(query) && tag.queries.isEmpty()) {
                forget(tag);
            }
        }
        opening.request();
    }

    /**
     * Returns the instances of watched tags, or empty if the first response for one of them is still awaited.
     *
     * @throws RegistryException if the watch on one of them is failing
     */
    Optional<TagPeers> of(List<String> spellings) {
        Map<String, List<Instance>> instances = new HashMap<>();
        DegradedReason reason = DegradedReason.NONE;
        for (String spelling : spellings) {
            WatchedTag tag = tags.get(spelling);
            if (tag != null && tag.failure != null) {
                throw tag.failure;
            }
            if (tag != null && tag.instances != null) {
                instances.put(spelling, tag.instances);
                reason = reason.worst(tag.reason);
            }
        }
        return instances.size() == spellings.size()
                ? Optional.of(new TagPeers(instances, reason, Freshness.NOW))
                : Optional.empty();
    }

    private void forget(WatchedTag tag) {
        tags.remove(tag.spelling);
        unwatched.remove(tag);
        Batch batch = tag.batch;
        if (batch != null) {
            batch.members.remove(tag);
            if (2 * batch.members.size() < batch.requested) {
                unwatched.addAll(dissolve(batch)); // most of its responses would be unused
            }
        }
    }

    /** Ends a batch's watch. Its tags keep their instances until another watch reports them. */
    private List<WatchedTag> dissolve(Batch batch) {
        batch.response.close();
        batches.remove(batch);
        batch.members.forEach(tag -> tag.batch = null);
        return List.copyOf(batch.members);
    }

    private void open() {
        if (unwatched.isEmpty()) {
            return;
        }
        List<Batch> small = batches.stream()
                .filter(batch -> batch.isMergeable)
                .sorted(Comparator.comparingInt(batch -> batch.members.size()))
                .toList();
        if (small.size() >= SMALL_WATCHES_MAX) {
            small.subList(0, small.size() / 2).forEach(batch -> unwatched.addAll(dissolve(batch)));
        }
        List<WatchedTag> all = new ArrayList<>(unwatched);
        unwatched.clear();
        int from = 0;
        for (List<String> part :
                TagHosts.parts(runtime, all.stream().map(tag -> tag.spelling).toList())) {
            batches.add(new Batch(all.subList(from, from + part.size()), all.size() <= SMALL_TAGS_MAX));
            from += part.size();
        }
    }

    private void responded(Batch batch) {
        RegistryException failure = batch.response.failure().orElse(null);
        if (failure != null && Failures.isInvalidRequest(failure) && batch.members.size() > 1) {
            // The tags came from the registry and are valid, so the batch or its response is too large.
            List<WatchedTag> all = dissolve(batch);
            batches.add(new Batch(all.subList(0, all.size() / 2), false));
            batches.add(new Batch(all.subList(all.size() / 2, all.size()), false));
            return;
        }
        Optional<TagPeers> peers = batch.response.result();
        Set<MatchQuery> affected = new HashSet<>();
        for (WatchedTag tag : batch.members) {
            boolean changed = failure != null || tag.failure != null;
            tag.failure = failure;
            if (peers.isPresent()) {
                List<Instance> instances = peers.get().instances().getOrDefault(tag.spelling, List.of());
                changed |= !instances.equals(tag.instances)
                        || tag.reason != peers.get().degradedReason();
                tag.instances = instances;
                tag.reason = peers.get().degradedReason();
            }
            if (changed) {
                affected.addAll(tag.queries);
            }
        }
        affected.forEach(listener);
    }

    void close() {
        opening.end();
        batches.forEach(batch -> batch.response.close());
    }
}
