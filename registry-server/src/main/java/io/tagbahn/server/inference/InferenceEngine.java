// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.concurrent.Threads;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.Signal;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.closure.UnknownName;
import io.tagbahn.semantics.internal.matching.TagIndex;
import io.tagbahn.server.ontology.OntologyFiles;
import io.tagbahn.server.ontology.OntologyRepository;
import io.tagbahn.server.ontology.OntologyTerms;
import io.tagbahn.server.store.EntryListener;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's inference engine: its ontologies, the index of its tags, and the threads that match and compile. Long work
 * has its own threads and queues, so that a wide query never delays a plain lookup. Thread-safe.
 */
public final class InferenceEngine implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(InferenceEngine.class);

    /** Capacity of the query queue. Further queries are shed. */
    private static final int QUERIES_WAITING_MAX = 2_000;
    /** Capacity of the queue of ontology tasks. Further tasks are rejected. */
    private static final int DOCUMENTS_WAITING_MAX = 100;

    private static final int THREADS_MAX = 4;

    /** Delay before a burst of changes is indexed, so that indexing does not compete with the writes themselves. */
    private static final Duration CATCH_UP_AFTER = Duration.ofMillis(100);

    private final Executor matchers;
    private final List<ExecutorService> threads;
    private final OntologyRepository repository;
    private final LiveIndex index;

    private final int responseBytesMax;

    private final LongAdder queries = new LongAdder();
    private final LongAdder queriesShed = new LongAdder();
    private final LongAdder compilations = new LongAdder();
    private final LongSupplier ticker;
    private volatile long compiledNanos;

    /**
     * Creates an engine with its own threads.
     *
     * @param responseBytesMax maximum size of one response
     */
    public InferenceEngine(
            OntologyTerms config, OntologyFiles files, int processors, int responseBytesMax, LongSupplier ticker) {
        this(
                config,
                files,
                threads("matcher", Math.min(THREADS_MAX, processors), QUERIES_WAITING_MAX),
                threads("ontologies", 1, DOCUMENTS_WAITING_MAX),
                responseBytesMax,
                ticker);
    }

    private InferenceEngine(
            OntologyTerms config,
            OntologyFiles files,
            ExecutorService matchers,
            ExecutorService ontologyTasks,
            int responseBytesMax,
            LongSupplier ticker) {
        this(
                config,
                files,
                CompletableFuture.delayedExecutor(CATCH_UP_AFTER.toMillis(), TimeUnit.MILLISECONDS, Runnable::run),
                matchers,
                ontologyTasks,
                List.of(ontologyTasks, matchers),
                responseBytesMax,
                ticker);
    }

    /** Creates an engine on the given executors. The second must run its tasks in order. */
    public InferenceEngine(
            OntologyTerms config,
            OntologyFiles files,
            Executor matchers,
            Executor ontologyTasks,
            int responseBytesMax,
            LongSupplier ticker) {
        this(config, files, Runnable::run, matchers, ontologyTasks, List.of(), responseBytesMax, ticker);
    }

    private InferenceEngine(
            OntologyTerms config,
            OntologyFiles files,
            Executor delayedExecutor,
            Executor matchers,
            Executor ontologyTasks,
            List<ExecutorService> threads,
            int responseBytesMax,
            LongSupplier ticker) {
        this.matchers = matchers;
        this.threads = threads;
        this.repository = new OntologyRepository(config, files, ontologyTasks);
        this.index = new LiveIndex(repository.active().closure(), delayedExecutor, matchers);

        this.responseBytesMax = responseBytesMax;
        this.ticker = ticker;
        repository.onClosure(this::compile);
    }

    private void compile(TermClosure closure) {
        long begunNanos = ticker.getAsLong();
        index.compile(closure);
        compiledNanos = Math.max(1, ticker.getAsLong() - begunNanos);
        compilations.increment();
    }

    public InferenceStats stats() {
        return new InferenceStats(
                repository.active().ontologies().size(),
                queries.sum(),
                queriesShed.sum(),
                waiting(),
                compilations.sum(),
                compiledNanos);
    }

    private int waiting() {
        return matchers instanceof ThreadPoolExecutor pool ? pool.getQueue().size() : 0;
    }

    @SuppressWarnings("ThreadPriorityCheck") // the priority affects only latency, not correctness
    private static ExecutorService threads(String name, int count, int waitingMax) {
        return new ThreadPoolExecutor(count, count, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(waitingMax), task -> {
            Thread thread = Threads.daemon(name, task);
            // This work can take seconds, while lookups take microseconds. The launcher enables thread priorities.
            thread.setPriority(Thread.MIN_PRIORITY);
            return thread;
        });
    }

    /**
     * Loads the persisted ontologies.
     *
     * @throws java.io.UncheckedIOException if they cannot be listed
     */
    public void start() {
        repository.load().whenComplete((done, error) -> {
            if (error != null) {
                log.error("could not load the ontologies; this node cannot run inference", error);
            }
        });
    }

    /** Returns the listener through which the store keeps the tag index up to date. */
    public EntryListener indexer() {
        return index;
    }

    public OntologyRepository repository() {
        return repository;
    }

    /** Returns the closure that queries currently use. */
    public TermClosure closure() {
        return index.closure();
    }

    int responseBytesMax() {
        return responseBytesMax;
    }

    /** Runs work on the matching threads. Fails with {@link Overloaded} if their queue is full. */
    public <T> CompletionStage<T> submit(Supplier<T> work) {
        CompletableFuture<T> done = new CompletableFuture<>();
        queries.increment();
        try {
            matchers.execute(() -> {
                try {
                    done.complete(work.get());
                } catch (RegistryException e) {
                    done.completeExceptionally(e);
                } catch (RuntimeException | Error e) {
                    // Catch errors too, or the caller would wait forever.
                    log.error("matching failed", e);
                    done.completeExceptionally(new RegistryFault("matching failed", e));
                }
            });
        } catch (RejectedExecutionException e) {
            queriesShed.increment();
            done.completeExceptionally(new Overloaded(
                    "semantic query queue is full (" + QUERIES_WAITING_MAX + "); retry on another node",
                    Signal.TRY_ELSEWHERE,
                    Optional.empty()));
        }
        return done;
    }

    /**
     * Like {@link #submit(Supplier)}, but sheds the work if its deadline has passed and other work is waiting. Without
     * a queue, the delay came from a pause or a busy machine, and shedding would help no one.
     */
    public <T> CompletionStage<T> submit(long deadlineNanos, Supplier<T> work) {
        return submit(() -> {
            if (deadlineNanos - ticker.getAsLong() <= 0 && waiting() > 0) {
                throw new Overloaded(
                        "the deadline passed in the semantic query queue", Signal.TRY_ELSEWHERE, Optional.empty());
            }
            return work.get();
        });
    }

    /**
     * Adds suggestions to an error about an unknown name. The search for them runs on the matching threads, so that a caller who
     * keeps misspelling a name delays no other lookup. If their queue is full, the error stays as it is.
     */
    public CompletionStage<InvalidArgument> withSuggestions(InvalidArgument error) {
        return UnknownName.caused(error)
                ? submit(() -> UnknownName.explain(error)).exceptionally(shed -> error)
                : CompletableFuture.completedFuture(error);
    }

    /** Returns a namespace's index, with all earlier writes applied. */
    TagIndex index(Namespace namespace) {
        return index.current(namespace);
    }

    /** Returns the index if it has all earlier writes, and empty if it must first catch up. Never blocks. */
    Optional<TagIndex> indexIfCurrent(Namespace namespace) {
        return index.ifCurrent(namespace);
    }

    /** Counts a query that ran on its caller's thread. */
    void countBriefQuery() {
        queries.increment();
    }

    /** @throws InvalidArgument if the matches do not fit into a response */
    void checkSize(List<PatternLookupResult.Found> found) {
        long bytes = 0;
        for (PatternLookupResult.Found each : found) {
            bytes += LocalMatcher.bytes(each.match(), each.peers());
        }
        if (bytes > responseBytesMax) {
            throw responseTooLarge();
        }
    }

    InvalidArgument responseTooLarge() {
        return new InvalidArgument(
                "limit",
                "the response would exceed this node's limit of " + responseBytesMax + " bytes; request fewer matches");
    }

    @Override
    public void close() {
        threads.forEach(ExecutorService::shutdownNow);
    }
}
