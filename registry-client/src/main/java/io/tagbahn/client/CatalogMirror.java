// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.model.CatalogPage;
import io.tagbahn.model.RegistryException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Mirrors all entries of the registry: loads a snapshot page by page, then long-polls for changes.
 *
 * <p>If the registry restarts the snapshot, the old one stays in use until the new one is complete.
 */
final class CatalogMirror {

    /** Receives the differences. */
    interface Listener {
        /** Returns a stage that completes when the listener is ready for the next change. */
        CompletionStage<Void> changed(List<String> added, List<String> removed);
    }

    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final Duration PAGE = Duration.ofSeconds(10);
    private static final Duration TELL_AGAIN = Duration.ofMillis(100);
    private static final CompletionStage<Void> NOTHING = CompletableFuture.completedFuture(null);
    private static final Logger log = LoggerFactory.getLogger(CatalogMirror.class);

    private final PollingContext loops;
    private final int entriesMax;
    private final Listener listener;
    private Set<String> entries = new HashSet<>();
    /** A new snapshot that is still loading. */
    private Optional<Set<String>> fresh = Optional.empty();

    private Optional<String> token = Optional.empty();
    private int failures;
    private long answeredNanos;
    private volatile boolean closed;

    /** @param entriesMax the mirror stops if a snapshot has more entries than this */
    CatalogMirror(PollingContext loops, int entriesMax, Listener listener) {
        this.loops = loops;
        this.entriesMax = entriesMax;
        this.listener = listener;
    }

    void start() {
        read(Duration.ZERO);
    }

    private void read(Duration wait) {
        if (closed || loops.isClosed().getAsBoolean()) {
            return;
        }
        CompletionStage<CatalogPage> call = loops.guard()
                .waitingCall(
                        wait.plus(PAGE).multipliedBy(2),
                        new RegistryCalls.Stay(),
                        (node, context) -> node.meaning().catalog(token, wait, context));
        call.whenComplete((page, error) -> {
            if (closed) {
                return;
            }
            if (error == null) {
                failures = 0;
                long nowNanos = loops.nanos().getAsLong();
                Duration pause = page.more() ? Duration.ZERO : loops.pauseSince(answeredNanos);
                answeredNanos = nowNanos + pause.toNanos();
                take(page).whenComplete((done, failed) -> goOn(pause, page.more() ? Duration.ZERO : WAIT));
            } else {
                again(Failures.of(error));
            }
        });
    }

    private void again(RegistryException error) {
        log.debug("cannot update the catalog mirror: {}", error.getMessage());
        goOn(loops.pauseAfter(failures++), Duration.ZERO);
    }

    private void goOn(Duration pause, Duration wait) {
        closed |= !loops.after(pause, () -> read(wait));
    }

    /** Notifies the listener and retries until it succeeds, because later changes build on this one. */
    private CompletionStage<Void> tell(List<String> added, List<String> removed) {
        CompletionStage<Void> told;
        try {
            told = listener.changed(added, removed);
        } catch (RuntimeException e) {
            told = CompletableFuture.failedFuture(e);
        }
        return told.exceptionallyCompose(error -> {
            log.debug("cannot apply a catalog change; retrying", error);
            CompletableFuture<Void> done = new CompletableFuture<>();
            boolean going = !closed
                    && loops.after(
                            TELL_AGAIN, () -> tell(added, removed).whenComplete((ok, failed) -> done.complete(null)));
            closed |= !going;
            return going ? done : NOTHING;
        });
    }

    private CompletionStage<Void> take(CatalogPage page) {
        token = Optional.of(page.token());
        if (page.reset()) {
            fresh = Optional.of(new HashSet<>());
        }
        if (fresh.isPresent()) {
            Set<String> filling = fresh.get();
            filling.addAll(page.added());
            if (filling.size() > entriesMax) {
                log.error(
                        "stopped mirroring the catalog: the registry has more than {} "
                                + "entries; raise inference.entriesMax",
                        entriesMax);
                closed = true;
            } else if (!page.more()) {
                fresh = Optional.empty();
                return replaceBy(filling);
            }
            return NOTHING;
        }
        List<String> removed = page.removed().stream().filter(entries::remove).toList();
        List<String> added = page.added().stream().filter(entries::add).toList();
        return added.isEmpty() && removed.isEmpty() ? NOTHING : tell(added, removed);
    }

    private CompletionStage<Void> replaceBy(Set<String> whole) {
        Set<String> before = entries;
        entries = whole;
        return tell(
                whole.stream().filter(entry -> !before.contains(entry)).toList(),
                before.stream().filter(entry -> !whole.contains(entry)).toList());
    }

    void close() {
        closed = true;
    }
}
