// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.concurrent.Threads;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Match;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.Signal;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.MatchResult;
import io.tagbahn.semantics.TagIndex;
import io.tagbahn.server.ontology.OntologyFiles;
import io.tagbahn.server.ontology.OntologyRepository;
import io.tagbahn.server.ontology.OntologyTerms;
import io.tagbahn.server.store.EntryListener;
import java.time.Duration;
import java.util.ArrayList;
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
 * What this node knows of meaning: its ontologies, the index over its tags, and the threads that match and compile, so
 * that neither holds up other calls.
 */
public final class InferenceEngine implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(InferenceEngine.class);

    /** Questions that wait for a thread; more are refused. */
    private static final int QUESTIONS_WAITING_MAX = 2_000;
    /** Documents that wait to be worked on; more are refused. */
    private static final int DOCUMENTS_WAITING_MAX = 100;

    private static final int THREADS_MAX = 4;

    /** Many changes are worked into the index that much later: not while others still carry them out. */
    private static final Duration CATCH_UP_AFTER = Duration.ofMillis(100);

    private final Executor matchers;
    private final List<ExecutorService> threads;
    private final OntologyRepository shelf;
    private final LiveIndex index;

    private final int answerBytesMax;

    private final LongAdder questions = new LongAdder();
    private final LongAdder questionsRefused = new LongAdder();
    private final LongAdder compilations = new LongAdder();
    private final LongSupplier ticker;
    private volatile long compiledNanos;

    /**
     * @param answerBytesMax bytes of one answer
     */
    public InferenceEngine(
            OntologyTerms terms, OntologyFiles files, int processors, int answerBytesMax, LongSupplier ticker) {
        this(
                terms,
                files,
                threads("matcher", Math.min(THREADS_MAX, processors), QUESTIONS_WAITING_MAX),
                threads("ontologies", 1, DOCUMENTS_WAITING_MAX),
                answerBytesMax,
                ticker);
    }

    private InferenceEngine(
            OntologyTerms terms,
            OntologyFiles files,
            ExecutorService matchers,
            ExecutorService shelving,
            int answerBytesMax,
            LongSupplier ticker) {
        this(
                terms,
                files,
                CompletableFuture.delayedExecutor(CATCH_UP_AFTER.toMillis(), TimeUnit.MILLISECONDS, Runnable::run),
                matchers,
                shelving,
                List.of(shelving, matchers),
                answerBytesMax,
                ticker);
    }

    /** Everything is done by these executors; the second one keeps the order of its tasks. */
    public InferenceEngine(
            OntologyTerms terms,
            OntologyFiles files,
            Executor matchers,
            Executor shelving,
            int answerBytesMax,
            LongSupplier ticker) {
        this(terms, files, Runnable::run, matchers, shelving, List.of(), answerBytesMax, ticker);
    }

    private InferenceEngine(
            OntologyTerms terms,
            OntologyFiles files,
            Executor soon,
            Executor matchers,
            Executor shelving,
            List<ExecutorService> threads,
            int answerBytesMax,
            LongSupplier ticker) {
        this.matchers = matchers;
        this.threads = threads;
        this.shelf = new OntologyRepository(terms, files, shelving);
        this.index = new LiveIndex(shelf.present().closure(), soon, matchers);

        this.answerBytesMax = answerBytesMax;
        this.ticker = ticker;
        shelf.onClosure(this::compile);
    }

    private void compile(Closure closure) {
        long begunNanos = ticker.getAsLong();
        index.compile(closure);
        compiledNanos = Math.max(1, ticker.getAsLong() - begunNanos);
        compilations.increment();
    }

    public InferenceStats figures() {
        return new InferenceStats(
                shelf.present().ontologies().size(),
                questions.sum(),
                questionsRefused.sum(),
                matchers instanceof ThreadPoolExecutor pool ? pool.getQueue().size() : 0,
                compilations.sum(),
                compiledNanos);
    }

    @SuppressWarnings("ThreadPriorityCheck") // nothing relies on it but how long others wait
    private static ExecutorService threads(String name, int count, int waitingMax) {
        return new ThreadPoolExecutor(count, count, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(waitingMax), task -> {
            Thread thread = Threads.daemon(name, task);
            // Seconds of work, beside lookups that take microseconds. The launcher has the JVM heed it.
            thread.setPriority(Thread.MIN_PRIORITY);
            return thread;
        });
    }

    /**
     * Loads the persisted ontologies.
     *
     * @throws java.io.UncheckedIOException where it can't be found out what is kept
     */
    public void start() {
        shelf.load().whenComplete((done, error) -> {
            if (error != null) {
                log.error("the node has no ontologies and does not infer", error);
            }
        });
    }

    /** Returns the listener through which the store keeps the tag index up to date. */
    public EntryListener indexer() {
        return index;
    }

    public OntologyRepository shelf() {
        return shelf;
    }

    /** What is in force for answers. */
    public Closure closure() {
        return index.closure();
    }

    int answerBytesMax() {
        return answerBytesMax;
    }

    /** Has something done by the threads that match. */
    public <T> CompletionStage<T> submit(Supplier<T> work) {
        CompletableFuture<T> done = new CompletableFuture<>();
        questions.increment();
        try {
            matchers.execute(() -> {
                try {
                    done.complete(work.get());
                } catch (RegistryException e) {
                    done.completeExceptionally(e);
                } catch (RuntimeException | Error e) {
                    // An error as well: nobody else would tell the one who waits.
                    log.error("matching failed", e);
                    done.completeExceptionally(new RegistryFault("matching failed", e));
                }
            });
        } catch (RejectedExecutionException e) {
            questionsRefused.increment();
            done.completeExceptionally(new Overloaded(
                    "too many questions wait for an answer by meaning", Signal.TRY_ELSEWHERE, Optional.empty()));
        }
        return done;
    }

    /** The index with all that has been written. */
    TagIndex index() {
        return index.current();
    }

    /** What a tag brings to an answer, where it brings something. */
    interface Visitor {
        /** @return whether the tag counts as a match */
        boolean visit(Match match);
    }

    /** Matches that count, at most as many as the query wants; what doesn't count doesn't use up the limit. */
    static MatchResult counting(TagIndex index, MatchQuery query, Visitor visitor) {
        int asked = query.limit();
        MatchResult result = index.match(query);
        int seen = 0;
        List<Match> counted = new ArrayList<>();
        while (true) {
            List<Match> matches = result.matches();
            for (; seen < matches.size() && counted.size() < query.limit(); seen++) {
                if (visitor.visit(matches.get(seen))) {
                    counted.add(matches.get(seen));
                }
            }
            boolean more = matches.size() == asked && asked < MatchQuery.LIMIT_MAX;
            if (counted.size() == query.limit() || !more) {
                return new MatchResult(counted, result.diagnostics(), result.nearMisses());
            }
            asked = (int) Math.min(MatchQuery.LIMIT_MAX, 4L * asked);
            result = index.match(query.limitedTo(asked));
        }
    }

    InvalidArgument tooLong() {
        return new InvalidArgument(
                "limit",
                "the answer would be longer than " + answerBytesMax
                        + " bytes, which is the most that this node sends: ask for fewer matches");
    }

    @Override
    public void close() {
        threads.forEach(ExecutorService::shutdownNow);
    }
}
