// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.InferenceConfig;
import io.tagbahn.client.internal.transport.EntryBudget;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.NodeAffinity;
import io.tagbahn.client.internal.transport.NodeCall;
import io.tagbahn.client.internal.transport.PollingContext;
import io.tagbahn.client.internal.transport.RegistryNode;
import io.tagbahn.model.Backoff;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.CatalogPage;
import io.tagbahn.model.CatalogRequest;
import io.tagbahn.model.CatalogResponse;
import io.tagbahn.model.Criticality;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Unreachable;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Mirrors the entries of one namespace: it lists them once, and then reads only the changes. An index reads them on
 * demand, and a copy follows them with long polls. One read runs at a time. Thread-safe.
 *
 * <p>If its position expires, the mirror resumes: it sends the digests of its entries, and gets a snapshot of the
 * buckets that differ. The old entries stay in use until a snapshot is complete.
 *
 * <p>If the entries exceed their {@link EntryBudget}, the mirror keeps those that it has, and resumes after a pause.
 */
public final class CatalogMirror {

    /** Receives the differences. */
    public interface Listener {

        /** Returns a stage that completes when the listener is ready for the next change. */
        CompletionStage<Void> changed(List<String> added, List<String> removed);

        /**
         * Called after {@link CatalogMirror#failure}, {@link CatalogMirror#degradedReason} or
         * {@link CatalogMirror#behindSinceNanos} has changed. Must not block.
         */
        default void statusChanged() {}
    }

    /** The life cycle of a mirror, which only moves forward. */
    private enum State {
        /** Reads only when {@link CatalogMirror#refresh} asks for it. The mirror of an index stays in this state. */
        ON_DEMAND,
        /** Schedules the next long poll after each read. */
        FOLLOWING,
        /** Fails every further read. */
        CLOSED
    }

    private static final Duration POLL_WAIT = Duration.ofSeconds(30);

    /**
     * The wait of a long poll while the catalog is incomplete. It is short, because a node does not answer an open poll
     * when its recovery ends.
     */
    private static final Duration WAIT_WHILE_INCOMPLETE = Duration.ofSeconds(1);

    /** How long a resuming copy waits for missing nodes before it drops their entries, if it was complete. */
    private static final Duration WAIT_FOR_COVERAGE = Duration.ofSeconds(3);

    /** How often the position may expire during one read. */
    private static final int EXPIRIES_MAX = 8;

    private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    /** The pause after access was denied. It is long, because nodes log and count each denial. */
    private static final Duration DENIED_PAUSE = Duration.ofMinutes(5);

    /** The pauses while the entries do not fit. Each attempt costs a download and a garbage collection. */
    private static final Backoff TOO_LARGE_PAUSES = new Backoff(Duration.ofSeconds(2), DENIED_PAUSE);

    private static final Logger log = LoggerFactory.getLogger(CatalogMirror.class);

    /** @param accessToken decides the namespace and which entries are visible, so the position is valid only with it */
    private record Position(String token, Optional<String> accessToken) {}

    private record Response(CatalogResponse content, Position next) {}

    private final PollingContext polling;
    private final InferenceConfig config;
    private final Listener listener;
    private final EntryBudget budget;

    private final AtomicReference<State> state = new AtomicReference<>(State.ON_DEMAND);
    private final CatalogEntries entries = new CatalogEntries();
    private volatile Optional<RegistryException> failure = Optional.empty();
    private volatile boolean incomplete;
    private volatile OptionalLong behindSinceNanos = OptionalLong.empty();

    /** Empty if the next read begins with a snapshot. */
    private volatile Optional<Position> position = Optional.empty();

    // Accessed by one read at a time.
    /** A new snapshot that is still loading. */
    private Optional<CatalogEntries.Replacement> loading = Optional.empty();

    /** The pages of one read go to one node, which has them in its cache. */
    private NodeAffinity affinity = new NodeAffinity();

    private int expiries;

    /** The number of times that the entries exceeded their budget since the last complete snapshot. */
    private int refusals;

    private OptionalLong refusedNanos = OptionalLong.empty();
    private Duration refusalPause = Duration.ZERO;

    /** Whether the listener has received a first snapshot. */
    private boolean isLoaded;

    private int failures;
    private long respondedNanos;

    @GuardedBy("this")
    private boolean isReading;

    /** Counts the reads, so that a scheduled one is dropped if another has taken its place. */
    @GuardedBy("this")
    private long reads;

    /** When the last read began, if it succeeded. */
    @GuardedBy("this")
    private OptionalLong currentAtNanos = OptionalLong.empty();

    /** The next read. All lookups that arrive during the current read share it. */
    @GuardedBy("this")
    private @Nullable CompletableFuture<Void> requested;

    public CatalogMirror(PollingContext polling, InferenceConfig config, Listener listener) {
        this.polling = polling;
        this.config = config;
        this.listener = listener;
        this.budget = new EntryBudget(config);
    }

    /** Starts to follow the changes, unless the mirror already does or is closed. */
    public void start() {
        if (state.compareAndSet(State.ON_DEMAND, State.FOLLOWING)) {
            read(readsSoFar());
        }
    }

    private synchronized long readsSoFar() {
        return reads;
    }

    /** Returns the state. Closing the client also closes its mirrors. */
    private State state() {
        return polling.isClosed().getAsBoolean() ? State.CLOSED : Objects.requireNonNull(state.get());
    }

    /**
     * Completes once the listener has every change that was acknowledged before this call. A mirror that follows the
     * changes, or is younger than {@code inference.tagsMaxAge}, counts as current.
     */
    public CompletableFuture<Void> refresh() {
        CompletableFuture<Void> result;
        long turn;
        synchronized (this) {
            if (currentAtNanos.isPresent()
                    && (state() == State.FOLLOWING || isWithin(currentAtNanos, config.tagsMaxAge()))) {
                return CompletableFuture.completedFuture(null);
            }
            if (requested == null) {
                requested = new CompletableFuture<>();
            }
            result = requested;
            turn = reads;
        }
        read(turn);
        return result;
    }

    /**
     * Asks the registry whether the listener has received every change that was acknowledged before a time. An open
     * long poll does not prove that.
     */
    CompletableFuture<Boolean> hasChangesUpTo(long nanos) {
        Optional<String> token = position.map(Position::token);
        boolean hasReadSince;
        synchronized (this) {
            hasReadSince = currentAtNanos.isPresent() && currentAtNanos.getAsLong() - nanos >= 0;
        }
        if (hasReadSince || token.isEmpty() || behindSinceNanos.isPresent()) {
            return CompletableFuture.completedFuture(hasReadSince);
        }
        CatalogRequest request = new CatalogRequest(token, true, Optional.empty());
        return polling.calls()
                .call(
                        config.callTimeout(),
                        Criticality.NORMAL,
                        (node, context) -> budget.requestPage(
                                limit -> node.semantics().catalog(request, limit, Duration.ZERO, context)))
                .thenApply(response -> !response.expired()
                        && !response.page().more()
                        && response.page().added().stream().allMatch(this::contains)
                        && response.page().removed().stream().noneMatch(this::contains));
    }

    boolean isClosed() {
        return state() == State.CLOSED;
    }

    private boolean isWithin(OptionalLong sinceNanos, Duration time) {
        return sinceNanos.isPresent() && polling.nanos().getAsLong() - sinceNanos.getAsLong() < time.toNanos();
    }

    /** Returns whether an entry is registered. The listener may not have been notified yet. */
    public boolean contains(String entry) {
        return entries.contains(entry);
    }

    /** Returns whether the next read is expected to fetch only changes. */
    public boolean isIncremental() {
        return position.isPresent();
    }

    /** Returns why the last read failed, if it did. */
    public Optional<RegistryException> failure() {
        return failure;
    }

    public DegradedReason degradedReason() {
        return DegradedReason.assumed(incomplete);
    }

    /** Returns when a copy stopped following the changes, for example because its position expired. */
    public OptionalLong behindSinceNanos() {
        return behindSinceNanos;
    }

    private void fallBehind() {
        if (isLoaded && behindSinceNanos.isEmpty()) {
            setBehind(true);
        }
    }

    private void setBehind(boolean isBehind) {
        if (state() == State.FOLLOWING && (isBehind || behindSinceNanos.isPresent())) {
            behindSinceNanos = isBehind ? OptionalLong.of(polling.nanos().getAsLong()) : OptionalLong.empty();
            listener.statusChanged();
        }
    }

    // ------------------------------------------------------------ scheduling

    private void read(long turn) {
        CompletableFuture<Void> result;
        Duration wait;
        synchronized (this) {
            if (isReading || turn != reads) {
                return;
            }
            isReading = true;
            reads++;
            Duration usualWait = incomplete ? WAIT_WHILE_INCOMPLETE : POLL_WAIT;
            wait = requested == null && currentAtNanos.isPresent() ? usualWait : Duration.ZERO;
            result = requested == null ? new CompletableFuture<>() : requested;
            requested = null;
        }
        long beganNanos = polling.nanos().getAsLong();
        expiries = 0;
        affinity = new NodeAffinity();
        begin(wait).whenComplete((done, error) -> finish(beganNanos, result, error));
    }

    private CompletionStage<Void> begin(Duration wait) {
        return state() != State.CLOSED && isWithin(refusedNanos, refusalPause)
                ? CompletableFuture.failedFuture(failure.orElseThrow())
                : readPages(wait);
    }

    private void pauseAfterRefusal(RegistryException refusal) {
        if (refusedNanos.isEmpty() && state() == State.ON_DEMAND) { // a copy logs its failures itself
            log.warn("a semantic index cannot read the registry's tags: {}", refusal.getMessage());
        }
        startOver();
        refusedNanos = OptionalLong.of(polling.nanos().getAsLong());
        refusalPause = TOO_LARGE_PAUSES.pauseAtLeastHalf(refusals++, polling.random());
    }

    private void finish(long beganNanos, CompletableFuture<Void> result, @Nullable Throwable error) {
        Optional<RegistryException> outcome = Optional.ofNullable(error).map(Failures::of);
        if (error == null) {
            refusedNanos = OptionalLong.empty();
            setBehind(false);
        } else if (!outcome.equals(failure)) {
            outcome.filter(EntryBudget::isRefusal).ifPresent(this::pauseAfterRefusal);
        }
        setFailure(outcome);
        Consumer<Runnable> schedule = outcome.map(this::scheduleAfter).orElseGet(this::scheduleAfterSuccess);
        boolean isRequested;
        long turn;
        synchronized (this) {
            isReading = false;
            currentAtNanos = error == null ? OptionalLong.of(beganNanos) : OptionalLong.empty();
            isRequested = requested != null;
            turn = reads;
        }
        outcome.ifPresentOrElse(result::completeExceptionally, () -> result.complete(null));
        if (isRequested) {
            read(turn);
        } else if (state() == State.FOLLOWING) {
            schedule.accept(() -> read(turn));
        }
    }

    private void setFailure(Optional<RegistryException> outcome) {
        if (failure.isPresent() || outcome.isPresent()) {
            failure = outcome;
            listener.statusChanged();
        }
    }

    private Consumer<Runnable> scheduleAfterSuccess() {
        failures = 0;
        Duration pause = polling.pauseSince(respondedNanos);
        respondedNanos = polling.nanos().getAsLong() + pause.toNanos();
        return next -> {
            polling.calls().restarts().resumePolls();
            polling.after(pause, next);
        };
    }

    private Consumer<Runnable> scheduleAfter(RegistryException error) {
        log.debug("cannot update the copy of the tags: {}", error.getMessage());
        int earlier = failures++;
        if (EntryBudget.isRefusal(error)) {
            long leftNanos = refusedNanos.orElseThrow()
                    + refusalPause.toNanos()
                    - polling.nanos().getAsLong();
            return next -> polling.after(Duration.ofNanos(Math.max(1, leftNanos)), next);
        }
        return Failures.isNotAllowed(error)
                ? next -> polling.afterAbout(DENIED_PAUSE, next)
                : next -> polling.afterBackoff(earlier, next);
    }

    // ------------------------------------------------------------ reading

    private CompletionStage<Void> readPages(Duration wait) {
        NodeCall<Response> call = (node, context) -> requestPage(node, wait, context);
        CompletionStage<Response> response = switch (state()) {
            case ON_DEMAND -> polling.calls().pinnedCall(config.callTimeout(), affinity, call);
            case FOLLOWING -> polling.calls().longPoll(wait.plus(PAGE_TIMEOUT).multipliedBy(2), affinity, call);
            case CLOSED -> CompletableFuture.failedFuture(new Unreachable("the copy of the tags is closed"));
        };
        return response.thenCompose(this::applyPage);
    }

    private CompletionStage<Response> requestPage(RegistryNode node, Duration wait, CallContext context) {
        Optional<String> token = position.filter(known -> known.accessToken().equals(context.token()))
                .map(Position::token);
        boolean resumes = token.isEmpty() && isLoaded;
        if (resumes) {
            fallBehind();
        }
        Duration forCoverage = state() == State.FOLLOWING && !incomplete ? WAIT_FOR_COVERAGE : Duration.ZERO;
        Duration forChanges = context.attempt() > 0 ? Duration.ZERO : wait;
        Duration pollWait = resumes ? forCoverage : forChanges;
        CatalogRequest request =
                new CatalogRequest(token, true, resumes ? Optional.of(entries.digests()) : Optional.empty());
        return budget.requestPage(limit -> node.semantics().catalog(request, limit, pollWait, context))
                .thenApply(content ->
                        new Response(content, new Position(content.page().token(), context.token())))
                .whenComplete((response, error) -> {
                    if (error != null) {
                        fallBehind();
                    }
                });
    }

    private CompletionStage<Void> applyPage(Response response) {
        CatalogResponse content = response.content();
        CatalogPage page = content.page();
        if (page.reset() || page.more()) {
            fallBehind();
        }
        if (content.expired()) {
            return resume(page.added());
        }
        position = Optional.of(response.next());
        boolean beginsSnapshot = page.reset() || content.buckets().isPresent();
        if (beginsSnapshot) {
            budget.release();
            loading = Optional.of(entries.replace(content.buckets(), budget));
        }
        if (loading.isEmpty()) {
            return applyChanges(page);
        }
        CatalogEntries.Replacement snapshot = loading.get();
        snapshot.add(page.added(), page.incomplete());
        if (page.more()) {
            return readPages(Duration.ZERO);
        }
        loading = Optional.empty();
        CompletionStage<Void> replaced = replaceBy(snapshot);
        // The first pages of a long snapshot may be older than this read.
        return beginsSnapshot ? replaced : replaced.thenCompose(done -> readPages(Duration.ZERO));
    }

    /**
     * Starts again after the position has expired.
     *
     * @param added new entries from a node that is still loading its catalog. A copy uses them at once, and stays
     *     marked as behind.
     */
    private CompletionStage<Void> resume(List<String> added) {
        startOver();
        if (isLoaded && !added.isEmpty() && state() == State.FOLLOWING) {
            requireRoom(added, List.of());
            return publish(entries.apply(added, List.of())).thenCompose(done -> readPages(Duration.ZERO));
        }
        if (++expiries > EXPIRIES_MAX) {
            throw new NotReady(
                    "the registry's catalog is still loading, or its nodes keep changing; retry later",
                    Optional.empty());
        }
        return readPages(Duration.ZERO);
    }

    private CompletionStage<Void> applyChanges(CatalogPage page) {
        requireRoom(page.added(), page.removed());
        setIncomplete(incomplete || page.incomplete());
        CompletionStage<Void> applied = publish(entries.apply(page.added(), page.removed()));
        return page.more()
                ? applied.thenCompose(done -> readPages(Duration.ZERO))
                : applied.thenRun(() -> setIncomplete(page.incomplete()));
    }

    private void requireRoom(List<String> added, List<String> removed) {
        List<String> fresh = added.stream().filter(entry -> !contains(entry)).toList();
        List<String> gone = removed.stream().filter(this::contains).toList();
        budget.requireCount((long) entries.size() + fresh.size() - gone.size());
        budget.require(fresh, gone);
    }

    private void startOver() {
        position = Optional.empty();
        loading = Optional.empty();
        budget.release();
    }

    /**
     * Replaces the entries with a snapshot. The mirror is marked incomplete before it loses entries, and the mark is
     * cleared only after the listener has received the complete set.
     */
    private CompletionStage<Void> replaceBy(CatalogEntries.Replacement snapshot) {
        setIncomplete(incomplete || snapshot.isIncomplete());
        return publish(snapshot.commit()).thenRun(() -> {
            refusals = 0;
            if (snapshot.omitsEntries()) {
                throw EntryBudget.heapRefusal(); // the reasoner frees the old entries during the pause
            }
            setIncomplete(snapshot.isIncomplete());
        });
    }

    /** The listener receives the first snapshot even if it is empty. */
    private CompletionStage<Void> publish(CatalogEntries.Change change) {
        if (isLoaded && change.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        isLoaded = true;
        return notifyListener(change.added(), change.removed()).whenComplete((done, error) -> budget.release());
    }

    private void setIncomplete(boolean isIncomplete) {
        if (incomplete != isIncomplete) {
            incomplete = isIncomplete;
            listener.statusChanged();
        }
    }

    /** Notifies the listener and retries until it succeeds, because later changes build on this one. */
    private CompletionStage<Void> notifyListener(List<String> added, List<String> removed) {
        return CompletableFuture.completedFuture(listener)
                .thenCompose(each -> each.changed(added, removed))
                .exceptionallyCompose(error -> {
                    log.debug("cannot apply a catalog change; retrying", error);
                    setFailure(Optional.of(Failures.of(error)));
                    CompletableFuture<Void> paused = new CompletableFuture<>();
                    return state() != State.CLOSED && polling.after(RETRY_DELAY, () -> paused.complete(null))
                            ? paused.thenCompose(done -> notifyListener(added, removed))
                            : CompletableFuture.failedFuture(error);
                });
    }

    public void close() {
        state.set(State.CLOSED);
        budget.close();
    }
}
