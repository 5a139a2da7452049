// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Freshness;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.TagPeers;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.MatchResult;
import io.tagbahn.semantics.TagIndex;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the result of one semantic query up to date: infers the matching tags from the mirrored catalog and watches
 * their instances.
 *
 * <p>Updated by one thread; readable from any thread.
 */
final class LiveQuery {

    private static final Logger log = LoggerFactory.getLogger(LiveQuery.class);

    private final ClientRuntime runtime;
    private final MatchQuery query;
    private final ExecutorService thread;
    private final CoalescingTask refreshing;
    private final CompletableFuture<SemanticAnswer> first = new CompletableFuture<>();
    private volatile @Nullable SemanticAnswer answer;
    /** The error that prevents watching this query, if any. */
    private volatile @Nullable RegistryException refusal;

    private volatile long usedNanos;
    private volatile boolean closed;

    // Confined to the update thread.
    private List<String> tags = List.of();
    private volatile List<Part> parts = List.of();
    private MatchResult result = new MatchResult(List.of(), List.of(), List.of());
    private String ontologyVersion = "";

    /** @param index supplies the current tag index */
    LiveQuery(ClientRuntime runtime, MatchQuery query, ExecutorService thread, Supplier<TagIndex> index) {
        this.runtime = runtime;
        this.query = query;
        this.thread = thread;
        this.refreshing = new CoalescingTask(thread, runtime.timer(), () -> refresh(index.get()));
        this.usedNanos = runtime.nanos().getAsLong();
    }

    /** A batch of the matching tags, and the watch on their instances. */
    private final class Part implements Watch.Observer {
        private final Watch watch;
        private final CoalescingTask combining = new CoalescingTask(thread, runtime.timer(), this::take);
        private volatile @Nullable TagPeers arrived;
        private volatile @Nullable RegistryException refused;
        /** When the registry last responded, and whether it has been unavailable since. */
        private volatile long respondedNanos = runtime.nanos().getAsLong();

        private volatile boolean unavailable;
        private @Nullable TagPeers peers;

        Part(List<String> of) {
            this.watch = new Watch(runtime.polling(), new WatchedTarget.Tags(of), this);
        }

        @Override
        public void onUpdate(WatchUpdate watched) {
            respondedNanos = runtime.nanos().getAsLong();
            unavailable = false;
            watched.tags().ifPresent(now -> {
                arrived = now;
                combining.request();
            });
        }

        @Override
        public void onError(RegistryException error) {
            if (error instanceof InvalidArgument) {
                refused = error;
                combining.request();
            } else {
                unavailable = true;
            }
        }

        @Override
        public void closed() {
            combining.end();
        }

        /** Runs on the update thread. */
        private void take() {
            RegistryException rejection = refused;
            if (closed || !parts.contains(this)) {
                return;
            }
            if (rejection == null) {
                peers = arrived;
                combine();
            } else {
                refuse(rejection); // too large for one response: this query is executed on every call instead
            }
        }
    }

    MatchQuery query() {
        return query;
    }

    /** Returns when the result was last read. */
    long usedNanos() {
        return usedNanos;
    }

    /** Returns the current result, if there is one. */
    Optional<SemanticAnswer> answer() {
        long now = runtime.nanos().getAsLong();
        usedNanos = now;
        return Optional.ofNullable(answer).map(known -> aged(known, now));
    }

    /** Marks the result stale, with its age, if the registry is unavailable to confirm it. */
    private SemanticAnswer aged(SemanticAnswer known, long now) {
        long staleNanos = parts.stream()
                .filter(part -> part.unavailable)
                .mapToLong(part -> now - part.respondedNanos)
                .max()
                .orElse(-1);
        return staleNanos < 0
                ? known
                : known.aged(DegradedReason.INCOMPLETE, new Freshness(Duration.ofNanos(staleNanos), true));
    }

    /** Returns the current result, or a future for the first one. */
    CompletableFuture<SemanticAnswer> first() {
        RegistryException rejection = refusal;
        SemanticAnswer known = answer;
        return rejection != null
                ? CompletableFuture.failedFuture(rejection)
                : known == null
                        ? first
                        : CompletableFuture.completedFuture(
                                aged(known, runtime.nanos().getAsLong()));
    }

    /** Schedules a refresh. */
    void refreshSoon() {
        refreshing.request();
    }

    /** Repeats the inference, on the update thread. A failure affects only this query. */
    void refresh(TagIndex index) {
        try {
            if (!closed) {
                infer(index);
            }
        } catch (InvalidArgument e) {
            refuse(e); // the concept's name does not resolve at the moment
        } catch (RuntimeException e) {
            log.warn("cannot update the result of a semantic query", e);
            refuse(Failures.of(e));
        }
    }

    private void refuse(RegistryException why) {
        refusal = why;
        answer = null;
        first.completeExceptionally(why);
    }

    private void infer(TagIndex index) {
        result = index.match(query);
        ontologyVersion = index.closure().version();
        List<String> matching = SemanticIndex.tags(result);
        if (!matching.equals(tags) || parts.isEmpty()) {
            tags = matching;
            parts.forEach(part -> part.watch.close());
            List<Part> fresh = new ArrayList<>();
            if (!matching.isEmpty()) {
                TagHosts.parts(runtime, matching).forEach(some -> fresh.add(new Part(some)));
            }
            parts = fresh;
            fresh.forEach(part -> part.watch.start());
        }
        if (parts.stream().allMatch(part -> part.refused == null)) {
            refusal = null;
        }
        combine();
    }

    private void combine() {
        TagPeers all = new TagPeers(Map.of(), false);
        for (Part part : parts) {
            TagPeers peers = part.peers;
            if (peers == null) {
                return; // keep the previous result until every batch has arrived
            }
            all = TagHosts.union(all, peers);
        }
        SemanticAnswer now = SemanticIndex.answer(result, all, ontologyVersion, DegradedReason.NONE);
        if (refusal == null) {
            answer = now;
            first.complete(now);
        }
    }

    void close() {
        closed = true;
        refreshing.end();
        parts.forEach(part -> part.watch.close());
    }
}
