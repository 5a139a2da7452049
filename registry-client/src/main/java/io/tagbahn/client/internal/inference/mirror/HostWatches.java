// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import io.tagbahn.client.internal.transport.CoalescingTask;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.HostBudget;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.WatchUpdate;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.client.internal.watches.LatestResponse;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Instance;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.TagPeers;
import io.tagbahn.semantics.internal.description.NamedParts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Watches the instances of the tags that a {@code SemanticCopy}'s queries match in one namespace. Confined to the
 * copy's thread.
 *
 * <p>Each tag is watched once, however many queries match it. New tags get a watch of their own, so the other watches
 * stay open. Small watches are merged once there are many. No watch is large, because each poll sends all of its tags.
 */
public final class HostWatches {

    /** The most watches that are at most half full. Beyond it, the smaller half of them is merged. */
    private static final int SMALL_WATCHES_MAX = 32;

    private static final int TAGS_PER_WATCH_MAX = 256;

    /** The largest factor by which a watch may exceed {@link #TAGS_PER_WATCH_MAX}; see {@link #tagsPerWatch}. */
    private static final int WATCH_GROWTH_MAX = 8;

    /**
     * What is known about the hosts of one tag.
     *
     * @param failure why its watch is failing; the instances are then the last known ones
     */
    public record Hosts(List<Instance> instances, DegradedReason reason, Optional<RegistryException> failure) {

        public static final Hosts NONE = new Hosts(List.of(), DegradedReason.NONE, Optional.empty());
    }

    /** Receives the hosts of the tags that it watches. */
    public interface Subscriber {
        void hostsChanged(String tag, Hosts hosts);
    }

    private static final class WatchedTag {
        private final String spelling;
        private final Set<Subscriber> subscribers = new HashSet<>(2);
        private @Nullable Batch batch;
        /** Null until the registry has responded. */
        private @Nullable Hosts hosts;

        WatchedTag(String spelling) {
            this.spelling = spelling;
        }

        List<Instance> instances() {
            return hosts == null ? List.of() : hosts.instances();
        }

        void update(Hosts latest) {
            if (!latest.equals(hosts)) {
                hosts = latest;
                subscribers.forEach(subscriber -> subscriber.hostsChanged(spelling, latest));
            }
        }
    }

    /** The tags of one watch. */
    private final class Batch {
        private final Set<WatchedTag> members = new LinkedHashSet<>();
        private final int requested;
        /** False if the batch is large, or is a part of one whose response was too large. */
        private final boolean isMergeable;

        private final LatestResponse<TagPeers> response;

        Batch(List<WatchedTag> batchTags, boolean isMergeable) {
            this.requested = batchTags.size();
            this.isMergeable = isMergeable;
            members.addAll(batchTags);
            batchTags.forEach(tag -> tag.batch = this);
            LookupQuery<?> target = new LookupQuery.Tagged(
                    batchTags.stream().map(tag -> tag.spelling).toList());
            List<List<Instance>> known =
                    batchTags.stream().map(WatchedTag::instances).toList();
            this.response =
                    new LatestResponse<>(client, target, WatchUpdate::tags, thread, () -> onResponse(this), known);
        }
    }

    private final ClientContext client;
    private final OwnerThread thread;

    private final CoalescingTask openTask;
    private final Map<String, WatchedTag> tags = new HashMap<>();
    private final Set<WatchedTag> unwatched = new LinkedHashSet<>();
    private final Set<Batch> batches = new LinkedHashSet<>();

    public HostWatches(ClientContext client, OwnerThread thread) {
        this.client = client;
        this.thread = thread;

        this.openTask = new CoalescingTask(thread, client.timer(), this::open);
    }

    /** Watches a tag, and returns its hosts if they are known already. */
    public Optional<Hosts> subscribe(String spelling, Subscriber subscriber) {
        thread.assertCurrent();
        WatchedTag tag = tags.computeIfAbsent(spelling, WatchedTag::new);
        tag.subscribers.add(subscriber);
        if (tag.batch == null && unwatched.add(tag)) {
            openTask.request();
        }
        return Optional.ofNullable(tag.hosts);
    }

    public void unsubscribe(String spelling, Subscriber subscriber) {
        thread.assertCurrent();
        WatchedTag tag = tags.get(spelling);
        if (tag != null && tag.subscribers.remove(subscriber) && tag.subscribers.isEmpty()) {
            forget(tag);
        }
    }

    private void forget(WatchedTag tag) {
        tags.remove(tag.spelling);
        unwatched.remove(tag);
        Batch batch = tag.batch;
        if (batch != null) {
            batch.members.remove(tag);
            if (2 * batch.members.size() < batch.requested) {
                reopen(batch); // most of its responses would be unused
            }
        }
    }

    private void reopen(Batch batch) {
        unwatched.addAll(dissolve(batch));
        openTask.request();
    }

    /** Ends a batch's watch. Its tags keep their instances until another watch reports them. */
    private List<WatchedTag> dissolve(Batch batch) {
        batch.response.close();
        batches.remove(batch);
        batch.members.forEach(tag -> tag.batch = null);
        return List.copyOf(batch.members);
    }

    private void open() {
        thread.assertCurrent();
        if (unwatched.isEmpty()) {
            return;
        }
        List<Batch> small = batches.stream()
                // Otherwise a stream of new tags could keep a watch from ever getting its first response.
                .filter(batch -> batch.isMergeable
                        && (batch.response.result().isPresent()
                                || batch.response.failure().isPresent()))
                .sorted(Comparator.comparingInt(batch -> batch.members.size()))
                .toList();
        if (small.size() >= SMALL_WATCHES_MAX) {
            small.subList(0, small.size() / 2).forEach(batch -> unwatched.addAll(dissolve(batch)));
        }
        List<WatchedTag> all = new ArrayList<>(unwatched);
        unwatched.clear();
        int tagsMax = tagsPerWatch(all);
        if (tagsMax > TAGS_PER_WATCH_MAX) {
            all.sort(Comparator.comparing(tag -> tag.spelling)); // so that a host that comes or goes wakes one watch
        }
        int from = 0;
        for (List<String> spellings :
                TagHosts.batches(client, all.stream().map(tag -> tag.spelling).toList(), tagsMax)) {
            batches.add(new Batch(
                    all.subList(from, from + spellings.size()),
                    spellings.size() == all.size() && 2 * spellings.size() <= TAGS_PER_WATCH_MAX));
            from += spellings.size();
        }
    }

    /**
     * Returns the size of the watches for these tags. Only types and tags other than statements count towards the
     * limit, so that a provider's other statements share the watch of its type and cost no further request.
     */
    private static int tagsPerWatch(List<WatchedTag> all) {
        long types = all.stream()
                .filter(tag -> !tag.spelling.contains("> <") || NamedParts.isType(tag.spelling))
                .count();
        return types == 0
                ? TAGS_PER_WATCH_MAX
                : (int) (TAGS_PER_WATCH_MAX * Math.min(WATCH_GROWTH_MAX, (all.size() + types - 1) / types));
    }

    private void onResponse(Batch batch) {
        thread.assertCurrent();
        RegistryException failure = batch.response.failure().orElse(null);
        if (failure != null
                && Failures.isInvalidRequest(failure)
                && !HostBudget.isHeapFull(failure)
                && batch.members.size() > 1) {
            // The tags came from the registry and are valid, so the batch or its response is too large.
            List<WatchedTag> all = dissolve(batch);
            batches.add(new Batch(all.subList(0, all.size() / 2), false));
            batches.add(new Batch(all.subList(all.size() / 2, all.size()), false));
            return;
        }
        if (failure != null && Failures.isNotAllowed(failure) && batch.members.size() < batch.requested) {
            reopen(batch); // the tag that the token may no longer read has left the catalog
            return;
        }
        Optional<TagPeers> peers = batch.response.result();
        DegradedReason reason =
                failure == null && peers.isPresent() ? peers.get().degradedReason() : DegradedReason.INCOMPLETE;
        for (WatchedTag tag : batch.members) {
            List<Instance> instances =
                    peers.isPresent() ? peers.get().instances().getOrDefault(tag.spelling, List.of()) : tag.instances();
            tag.update(new Hosts(instances, reason, Optional.ofNullable(failure)));
        }
    }

    /** Looks up the tags that exist but have no known host, because their watches may be behind the others. */
    CompletionStage<Void> refreshEmptyTags(Predicate<String> exists) {
        List<String> empty =
                tags.keySet().stream().filter(this::isEmpty).filter(exists).toList();
        return Futures.all(TagHosts.batches(client, empty, TAGS_PER_WATCH_MAX).stream()
                .map(spellings -> client.calls()
                        .read((node, context) -> node.tagDiscover(spellings, context))
                        .thenAcceptAsync(this::fill, thread))
                .toList());
    }

    private boolean isEmpty(String spelling) {
        WatchedTag tag = tags.get(spelling);
        return tag != null && tag.hosts != null && tag.hosts.instances().isEmpty();
    }

    private void fill(TagPeers peers) {
        peers.instances().forEach((spelling, instances) -> {
            if (!instances.isEmpty() && isEmpty(spelling)) {
                WatchedTag tag = Objects.requireNonNull(tags.get(spelling));
                Optional.ofNullable(tag.batch).ifPresent(this::reopen); // its next response may be older
                tag.update(new Hosts(instances, peers.degradedReason(), Optional.empty()));
            }
        });
    }

    public void close() {
        thread.assertCurrent();
        openTask.end();
        batches.forEach(batch -> batch.response.close());
    }
}
