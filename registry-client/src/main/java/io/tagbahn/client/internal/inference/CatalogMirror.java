// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference;

import io.tagbahn.client.internal.transport.EntryPages;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.PollingContext;
import io.tagbahn.client.internal.transport.RegistryCalls;
import io.tagbahn.model.CatalogPage;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.RegistryFault;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Mirrors all entries of the registry: loads a snapshot page by page, then long-polls for changes.
 *
 * <p>If the registry restarts the snapshot, the old one stays in use until the new one is complete.
 */
public final class CatalogMirror {

    /** Receives the differences. */
    public interface Listener {
        /** Returns a stage that completes when the listener is ready for the next change. */
        CompletionStage<Void> changed(List<String> added, List<String> removed);

        /** Called after {@link CatalogMirror#failure} has changed. Must not block. */
        default void failureChanged() {}
    }

    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final Duration PAGE = Duration.ofSeconds(10);
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);
    /** The pause after the token was denied the catalog. Nodes log and count each denial. */
    private static final Duration DENIED_PAUSE = Duration.ofMinutes(5);

    private static final CompletionStage<Void> NOTHING = CompletableFuture.completedFuture(null);
    private static final Logger log = LoggerFactory.getLogger(CatalogMirror.class);

    private final PollingContext polling;
    private final int entriesMax;
    private final Listener listener;
    private volatile Set<String> entries = ConcurrentHashMap.newKeySet();
    /** A new snapshot that is still loading. */
    private Optional<Set<String>> loading = Optional.empty();

    private Optional<String> token = Optional.empty();
    private volatile Optional<RegistryException> failure = Optional.empty();
    private int failures;
    private long respondedNanos;
    private volatile boolean closed;

    /** @param entriesMax the mirror stops if a snapshot has more entries than this */
    public CatalogMirror(PollingContext polling, int entriesMax, Listener listener) {
        this.polling = polling;
        this.entriesMax = entriesMax;
        this.listener = listener;
    }

    public void start() {
        read(Duration.ZERO);
    }

    /** Returns whether an entry is registered. The listener may not have been notified yet. Thread-safe. */
    boolean contains(String entry) {
        return entries.contains(entry);
    }

    /** Returns why the entries are not being kept current, if they are not. Thread-safe. */
    Optional<RegistryException> failure() {
        return failure;
    }

    private void setFailure(Optional<RegistryException> newFailure) {
        if (failure.isPresent() || newFailure.isPresent()) {
            failure = newFailure;
            listener.failureChanged();
        }
    }

    private void read(Duration wait) {
        if (closed || polling.isClosed().getAsBoolean()) {
            return;
        }
        CompletionStage<CatalogPage> call = polling.calls()
                .longPoll(
                        wait.plus(PAGE).multipliedBy(2),
                        new RegistryCalls.NodeAffinity(),
                        (node, context) -> node.semantics().catalog(token, wait, context));
        call.whenComplete((page, error) -> {
            if (closed) {
                return;
            }
            if (error == null) {
                failures = 0;
                long nowNanos = polling.nanos().getAsLong();
                Duration pause = page.more() ? Duration.ZERO : polling.pauseSince(respondedNanos);
                respondedNanos = nowNanos + pause.toNanos();
                applyPage(page).whenComplete((done, failed) -> {
                    if (!page.more() && !closed) {
                        setFailure(Optional.empty());
                    }
                    scheduleRead(pause, page.more() ? Duration.ZERO : WAIT);
                });
            } else {
                retryAfterFailure(Failures.of(error));
            }
        });
    }

    private void retryAfterFailure(RegistryException error) {
        log.debug("cannot update the catalog mirror: {}", error.getMessage());
        setFailure(Optional.of(error));
        scheduleRead(Failures.isNotAllowed(error) ? DENIED_PAUSE : polling.pauseAfter(failures++), Duration.ZERO);
    }

    private void scheduleRead(Duration pause, Duration wait) {
        closed |= !polling.after(pause, () -> read(wait));
    }

    /** Notifies the listener and retries until it succeeds, because later changes build on this one. */
    private CompletionStage<Void> notifyListener(List<String> added, List<String> removed) {
        CompletionStage<Void> notified;
        try {
            notified = listener.changed(added, removed);
        } catch (RuntimeException e) {
            notified = CompletableFuture.failedFuture(e);
        }
        return notified.exceptionallyCompose(error -> {
            log.debug("cannot apply a catalog change; retrying", error);
            CompletableFuture<Void> done = new CompletableFuture<>();
            boolean scheduled = !closed
                    && polling.after(
                            RETRY_DELAY,
                            () -> notifyListener(added, removed).whenComplete((ok, failed) -> done.complete(null)));
            closed |= !scheduled;
            return scheduled ? done : NOTHING;
        });
    }

    private CompletionStage<Void> applyPage(CatalogPage page) {
        token = Optional.of(page.token());
        if (page.reset()) {
            loading = Optional.of(ConcurrentHashMap.newKeySet());
        }
        if (loading.isPresent()) {
            Set<String> snapshot = loading.get();
            snapshot.addAll(page.added());
            if (snapshot.size() > entriesMax) {
                RegistryFault tooMany = EntryPages.tooMany(entriesMax);
                log.error("stopped mirroring the catalog: {}", tooMany.getMessage());
                setFailure(Optional.of(tooMany));
                closed = true;
            } else if (!page.more()) {
                loading = Optional.empty();
                return replaceBy(snapshot);
            }
            return NOTHING;
        }
        List<String> removed = page.removed().stream().filter(entries::remove).toList();
        List<String> added = page.added().stream().filter(entries::add).toList();
        return added.isEmpty() && removed.isEmpty() ? NOTHING : notifyListener(added, removed);
    }

    private CompletionStage<Void> replaceBy(Set<String> snapshot) {
        Set<String> before = entries;
        entries = snapshot;
        return notifyListener(
                snapshot.stream().filter(entry -> !before.contains(entry)).toList(),
                before.stream().filter(entry -> !snapshot.contains(entry)).toList());
    }

    public void close() {
        closed = true;
    }
}
