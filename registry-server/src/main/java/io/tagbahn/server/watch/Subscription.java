// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.concurrent.Throttle;
import io.tagbahn.server.cluster.Cluster;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A watched query with current or recent readers. Confined to the {@link WatchHub} thread. */
final class Subscription {

    private static final int RECENT_RESULTS = 16;

    final WatchTarget target;
    final long queryBytes;
    final Set<Reader> readers = new LinkedHashSet<>();
    final Throttle throttle = new Throttle();

    @Nullable
    WatchAnswer result;

    /** The encoder for {@link #result}, once a reader has asked for deltas. */
    @Nullable
    DeltaEncoder encoder;

    boolean running;

    /** The {@linkplain Cluster#epoch epoch} in which the last query started. */
    long epoch;
    /** Whether something changed after the query started. */
    boolean rerun;

    /** Whether a run is scheduled for the time when {@link #throttle} allows it. */
    boolean deferred;

    /** The run that is scheduled because no change will announce the next result. */
    Scheduler.@Nullable Scheduled retry;

    long incompleteSinceNanos;
    /** Whether the last result was incomplete. */
    boolean incomplete;
    /** Whether {@link #result} is older than the last run of the query. */
    boolean stale;
    /** Why the last run failed, if it did. */
    @Nullable
    Throwable failure;

    long idleSinceNanos;

    Watcher lastWatcher = Watcher.UNKNOWN;

    /** The hash codes of the latest tokens, as a ring. */
    private final int[] recent = new int[RECENT_RESULTS];

    private int latest;

    Subscription(WatchTarget target) {
        this.target = target;
        this.queryBytes = target.bytes();
    }

    /** Returns the encoder for the current result, unless that result is held back or does not fit in memory. */
    Optional<DeltaEncoder> encoder() {
        if (stale || result == null) {
            return Optional.empty();
        }
        if (encoder == null) {
            encoder = new DeltaEncoder(result);
        }
        return Optional.of(encoder);
    }

    void remember(WatchAnswer delivered) {
        if (recent[latest] != delivered.token().hashCode()) {
            latest = (latest + 1) % RECENT_RESULTS;
            recent[latest] = delivered.token().hashCode();
        }
    }

    /**
     * Returns true if the reader has a recent result of this subscription. Any other reader comes from another node or fallback
     * list, and may know of changes that a stalled node has not reported here.
     */
    boolean hasServed(Reader reader) {
        return reader.token
                .map(DeltaTokens::ofResult)
                .filter(token -> !token.isEmpty() && Arrays.stream(recent).anyMatch(hash -> hash == token.hashCode()))
                .isPresent();
    }

    /** A long poll that waits for the result. */
    static final class Reader {
        /** A longer token cannot match any result, so it is not kept in memory. */
        static final int TOKEN_CHARS_MAX = 64;

        private static final String UNKNOWN = "";

        final Watcher watcher;
        final Optional<String> token;
        final Optional<DeltaRequest> delta;
        final CompletableFuture<WatchHub.Update> response = new CompletableFuture<>();
        final Duration wait;
        /** Total time limit for obtaining any result. */
        final Duration timeout;

        long arrivedNanos;
        Scheduler.@Nullable Scheduled end;
        /** Whether the reader's token has been compared with a result. */
        boolean compared;
        /** Whether the reader arrived after the running query started. */
        boolean late;
        /** Whether the wait has elapsed, so that the next result completes the poll even if it is unchanged. */
        boolean waitElapsed;

        Reader(Watcher watcher, Optional<String> token, Optional<DeltaRequest> delta, Duration wait, Duration timeout) {
            this.watcher = watcher;
            this.token = token.map(text -> text.length() > TOKEN_CHARS_MAX ? UNKNOWN : text);
            this.delta = delta;
            this.wait = wait;
            this.timeout = timeout;
        }

        /** Returns whether the reader has a result, though perhaps in another order. */
        boolean has(WatchAnswer result) {
            return token.isPresent() && DeltaTokens.ofResult(token.get()).equals(result.token());
        }
    }
}
