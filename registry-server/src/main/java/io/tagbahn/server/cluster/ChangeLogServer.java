// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.concurrent.ThrottledTask;
import io.tagbahn.server.changes.ChangeLogs;
import io.tagbahn.server.cluster.ownership.Ownership;
import io.tagbahn.server.protocol.LogPosition;
import io.tagbahn.server.protocol.LoggedChanges;
import io.tagbahn.server.protocol.OntologyVersion;
import io.tagbahn.server.protocol.ReplicaStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Serves long polls on this node's change logs. */
final class ChangeLogServer {

    /** While changes keep coming, readers are woken once per interval, so that they receive batches. */
    private static final Duration WAKE_INTERVAL = Duration.ofMillis(5);

    private final ChangeLogs changes;
    private final Ownership ownership;
    private final Scheduler timer;
    private final LongSupplier ticker;
    private final ThrottledTask wake;
    private volatile Supplier<OntologyVersion> ontologyVersion = () -> OntologyVersion.UNKNOWN;

    ChangeLogServer(ChangeLogs changes, Ownership ownership, Scheduler timer, LongSupplier ticker) {
        this.changes = changes;
        this.ownership = ownership;
        this.timer = timer;
        this.ticker = ticker;
        this.wake = new ThrottledTask(timer, ticker, WAKE_INTERVAL, changes::wake);
    }

    void reportOntologyVersion(Supplier<OntologyVersion> version) {
        ontologyVersion = version;
    }

    /** Schedules one wake-up of the waiting readers, unless one is already scheduled. */
    void wakeSoon() {
        wake.request();
    }

    CompletionStage<LoggedChanges> changes(ChangeLogs.Log log, Optional<LogPosition> since, int limit, Duration wait) {

        LoggedChanges read = read(log, since, limit);
        long untilNanos = ticker.getAsLong() + wait.toNanos();
        if (hasNews(read, since) || wait.isZero()) {
            return CompletableFuture.completedFuture(read);
        }
        return await(log, since, limit, untilNanos);
    }

    private static boolean hasNews(LoggedChanges read, Optional<LogPosition> since) {
        return since.isEmpty() || read.reset() || !read.changes().isEmpty();
    }

    private LoggedChanges read(ChangeLogs.Log log, Optional<LogPosition> since, int limit) {
        // Read the status before the log. Otherwise data that state transfer adds in between would be missing.
        ReplicaStatus node = ownership.status();
        OntologyVersion version = ontologyVersion.get();
        ChangeLogs.Read read = changes.read(log, since, limit);
        return new LoggedChanges(node, read.next(), read.reset(), read.changes(), read.atEnd(), version);
    }

    private CompletionStage<LoggedChanges> await(
            ChangeLogs.Log log, Optional<LogPosition> since, int limit, long untilNanos) {

        CompletableFuture<Boolean> woken = changes.next().toCompletableFuture();
        LoggedChanges read = read(log, since, limit); // catches changes made before the wait was registered
        long leftNanos = untilNanos - ticker.getAsLong();
        if (hasNews(read, since) || leftNanos <= 0) {
            changes.forget(woken);
            return CompletableFuture.completedFuture(read);
        }
        Scheduler.Scheduled end = timer.after(Duration.ofNanos(leftNanos), () -> {
            changes.forget(woken);
            woken.complete(false);
        });
        return woken.whenComplete((more, error) -> end.cancel())
                .thenCompose(more -> await(log, since, limit, untilNanos));
    }
}
