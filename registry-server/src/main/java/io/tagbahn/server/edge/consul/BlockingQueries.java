// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Signal;
import io.tagbahn.server.edge.Operation;
import io.tagbahn.server.edge.http.HttpCall;
import io.tagbahn.server.edge.http.HttpReply;
import io.tagbahn.server.edge.http.Route;
import io.tagbahn.server.service.RegistryMirror;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Answers reads from a cache of rendered results, and parks blocking queries until their result changes. Thread-safe.
 *
 * <p>A cache hit is answered on the caller's thread. Everything else runs on one scheduler, so a large result or an
 * expensive filter delays no event loop. Equal queries share one evaluation and one body. A parked request holds no
 * result, only the index that its client sent.
 */
final class BlockingQueries implements AutoCloseable {

    /** Consul may answer early, and proxies close connections that are idle for longer. */
    static final Duration WAIT_MAX = Duration.ofSeconds(55);

    private static final long CACHE_BYTES_MAX = 32 << 20;
    private static final int CACHE_ENTRY_BYTES = 512;

    /** Beyond this total size, the responses of one wake-up share memory outside the heap. */
    private static final long COPIED_BYTES_MAX = 4 << 20;

    /** A watched query rests this many times as long as it took, so that one over the whole catalog starves no other. */
    private static final int REST_FACTOR = 4;

    /** The parameters that select what a result contains. */
    private static final List<String> SELECTING =
            List.of("tag", "passing", "filter", "node-meta", "concepts", "format");

    private final RegistryMirror mirror;
    private final ConsulIndex index;
    private final ConsulConfig config;
    private final Scheduler thread;
    private final LongSupplier ticker;
    private final InstantSource clock;
    private final Cache<Key, Cached> cache = Caffeine.newBuilder()
            .maximumWeight(CACHE_BYTES_MAX)
            .<Key, Cached>weigher((key, cached) -> CACHE_ENTRY_BYTES
                    + 2 * key.toString().length()
                    + cached.result().body().capacity())
            .executor(Runnable::run)
            .build();
    private final AtomicInteger waiting = new AtomicInteger();
    private final Set<Topic> touched = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean wakeScheduled = new AtomicBoolean();

    // Confined to the scheduler.
    private final Map<Key, Watch> watches = new HashMap<>();
    private final Map<Topic, Set<Watch>> byTopic = new HashMap<>();
    private boolean closed;

    private record Key(String path, String scope, List<List<String>> parameters, Optional<String> limitedToken) {}

    private record Cached(Result result, long version) {}

    /** @param index the index that the client sent, or 0 */
    private record Request(
            Key key,
            Query query,
            RegistryMirror.Viewer viewer,
            long index,
            Duration patience,
            CompletableFuture<HttpReply> reply) {}

    /** The parked requests of one query, each with its timer. */
    private static final class Watch {
        private final IdentityHashMap<Request, Scheduler.Scheduled> parked = new IdentityHashMap<>(1);
        private long restsUntilNanos;
        private boolean scheduled;

        Watch(long nowNanos) {
            this.restsUntilNanos = nowNanos;
        }
    }

    BlockingQueries(
            RegistryMirror mirror,
            ConsulIndex index,
            ConsulConfig config,
            Scheduler thread,
            LongSupplier ticker,
            InstantSource clock) {
        this.mirror = mirror;
        this.index = index;
        this.config = config;
        this.thread = thread;
        this.ticker = ticker;
        this.clock = clock;
    }

    /** Creates a route that answers a query, and blocks if the request asks for that. */
    Route route(String path, Operation operation, Function<HttpCall, Query> query) {
        return ConsulDialect.route("GET", path, operation, call -> answer(call, query.apply(call)));
    }

    private CompletionStage<HttpReply> answer(HttpCall call, Query query) {
        if (!config.isOwn(ConsulDialect.parameter(call, "dc"))) {
            return CompletableFuture.completedFuture(ConsulDialect.NO_PATH);
        }
        long given = indexOf(call);
        Duration wait = given == 0
                ? Duration.ZERO
                : GoDuration.parse("wait", ConsulDialect.parameter(call, "wait"))
                        .filter(asked -> asked.compareTo(WAIT_MAX) < 0)
                        .orElse(WAIT_MAX);
        boolean consistent = query.consistent() || call.request().parameters().containsKey("consistent");
        List<List<String>> parameters = new ArrayList<>(SELECTING.size());
        SELECTING.forEach(name -> parameters.add(call.parameters(name)));
        return mirror.read(call.context()).thenCompose(viewer -> {
            Key key = new Key(call.request().path(), query.scope(), parameters, viewer.limitedToken());
            Cached cached = (given != 0 || consistent) ? null : cache.getIfPresent(key);
            return cached != null && cached.version() == index.version(query.topics())
                    ? CompletableFuture.completedFuture(cached.result().reply(0, clock.millis() / 1_000))
                    : submit(new Request(key, query, viewer, given, wait, new CompletableFuture<>()), consistent);
        });
    }

    private static long indexOf(HttpCall call) {
        String text = ConsulDialect.parameter(call, "index");
        try {
            return text.isEmpty() ? 0 : Long.parseUnsignedLong(text);
        } catch (NumberFormatException e) {
            throw new InvalidArgument("index", "must be an unsigned 64-bit integer, got '" + text + "'");
        }
    }

    private CompletionStage<HttpReply> submit(Request request, boolean consistent) {
        // Parked requests must not lock out plain reads, which their connections and admission control bound.
        if (waiting.incrementAndGet() > config.waitingMax() && request.index() != 0) {
            waiting.decrementAndGet();
            throw full("requests are waiting", config.waitingMax(), "watch.readers");
        }
        if (consistent) {
            catchUp(request);
        } else {
            thread.execute(() -> begin(request, false));
        }
        return request.reply().whenComplete((reply, error) -> waiting.decrementAndGet());
    }

    private static Overloaded full(String what, int max, String setting) {
        return new Overloaded(
                "too many " + what + " (" + max + "); raise " + setting, Signal.RETRY_AFTER, Optional.empty());
    }

    private void catchUp(Request request) {
        mirror.catchUp().whenComplete((done, error) -> {
            if (error == null) {
                thread.execute(() -> begin(request, true));
            } else {
                request.reply().completeExceptionally(error);
            }
        });
    }

    private void begin(Request request, boolean caughtUp) {
        evaluate(List.of(request)).ifPresent(result -> {
            if (result.isKnownAt(request.index()) && !closed) {
                park(request);
            } else if (request.index() == 0 || caughtUp || closed) {
                reply(request, result);
            } else {
                // The client may come from a node that is ahead of this one, and must not be sent back in time.
                catchUp(request);
            }
        });
    }

    /** Returns the current result of requests with the same key. If there is none, it fails them. */
    private Optional<Result> evaluate(List<Request> requests) {
        Request first = requests.get(0);
        try {
            mirror.checkComplete();
            long version = index.version(first.query().topics());
            Cached cached = cache.getIfPresent(first.key());
            if (cached == null || cached.version() != version) {
                cached = new Cached(first.query().result().apply(first.viewer()), version);
                cache.put(first.key(), cached);
            }
            return Optional.of(cached.result());
        } catch (RuntimeException | Error e) {
            requests.forEach(request -> {
                unpark(request);
                request.reply().completeExceptionally(e);
            });
            return Optional.empty();
        }
    }

    private void reply(Request request, Result result) {
        unpark(request);
        try {
            request.viewer().recheck();
            request.reply().complete(result.reply(request.index(), clock.millis() / 1_000));
        } catch (RegistryException e) {
            request.reply().completeExceptionally(e);
        }
    }

    // ------------------------------------------------------------ waiting

    private void park(Request request) {
        if (!watches.containsKey(request.key()) && watches.size() >= config.queriesMax()) {
            request.reply().completeExceptionally(full("queries are watched", config.queriesMax(), "watch.targets"));
            return;
        }
        Watch watch = watches.computeIfAbsent(request.key(), key -> new Watch(ticker.getAsLong()));
        request.query()
                .topics()
                .forEach(topic ->
                        byTopic.computeIfAbsent(topic, first -> new HashSet<>()).add(watch));
        watch.parked.put(request, thread.after(request.patience(), () -> timeOut(request)));
    }

    private void unpark(Request request) {
        Watch watch = watches.get(request.key());
        Scheduler.Scheduled timer = watch == null ? null : watch.parked.remove(request);
        if (watch == null || timer == null) {
            return;
        }
        timer.cancel();
        if (watch.parked.isEmpty()) {
            watches.remove(request.key());
            request.query()
                    .topics()
                    .forEach(topic -> byTopic.computeIfPresent(topic, (same, all) -> {
                        all.remove(watch);
                        return all.isEmpty() ? null : all;
                    }));
        }
    }

    private void timeOut(Request request) {
        evaluate(List.of(request)).ifPresent(result -> reply(request, result));
    }

    /** Reports a change of the index. */
    void changed(Set<Topic> topics) {
        touched.addAll(topics);
        if (wakeScheduled.compareAndSet(false, true)) {
            thread.execute(this::wake);
        }
    }

    private void wake() {
        wakeScheduled.set(false);
        for (Topic topic : List.copyOf(touched)) {
            touched.remove(topic);
            for (Watch watch : byTopic.getOrDefault(topic, Set.of())) {
                if (!watch.scheduled) {
                    watch.scheduled = true;
                    long restNanos = Math.max(0, watch.restsUntilNanos - ticker.getAsLong());
                    thread.after(Duration.ofNanos(restNanos), () -> refresh(watch));
                }
            }
        }
    }

    private void refresh(Watch watch) {
        watch.scheduled = false;
        List<Request> requests = List.copyOf(watch.parked.keySet());
        if (requests.isEmpty()) {
            return;
        }
        long begunNanos = ticker.getAsLong();
        evaluate(requests).ifPresent(result -> {
            long nowNanos = ticker.getAsLong();
            watch.restsUntilNanos = nowNanos + REST_FACTOR * (nowNanos - begunNanos);
            List<Request> woken = requests.stream()
                    .filter(request -> !result.isKnownAt(request.index()))
                    .toList();
            Result shared =
                    (long) woken.size() * result.body().remaining() > COPIED_BYTES_MAX ? result.offHeap() : result;
            woken.forEach(request -> reply(request, shared));
        });
    }

    /** Returns the number of requests that wait for a change or for their result. */
    int waiting() {
        return waiting.get();
    }

    /** Ends all waits as if they had timed out, so that clients move to another node without seeing an error. */
    @Override
    public void close() {
        thread.execute(() -> {
            closed = true;
            watches.values().stream()
                    .flatMap(watch -> watch.parked.keySet().stream())
                    .toList()
                    .forEach(this::timeOut);
        });
    }
}
