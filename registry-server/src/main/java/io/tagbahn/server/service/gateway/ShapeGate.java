// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.concurrent.Threads;
import io.tagbahn.model.ImportMetadata;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.Registrant;
import io.tagbahn.model.Signal;
import io.tagbahn.model.Statement;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.shapes.ShapeCheck;
import io.tagbahn.semantics.internal.shapes.ShapeCheck.Verdict;
import io.tagbahn.server.cluster.read.RecordList;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.ontology.cluster.OntologyReplicator;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.RecordFilter;
import io.tagbahn.server.protocol.ScanCursor;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Refuses the new descriptions that violate a shape. All checks share one thread, so they leave the other cores and all event loops to
 * heartbeats and lookups. Thread-safe.
 */
public final class ShapeGate implements AutoCloseable {

    static final int WAITING_MAX = 256;

    /** The verdicts are forgotten once they take about this many bytes. */
    private static final int KEPT_BYTES_MAX = 2 << 20;

    private static final int ENTRY_BYTES = 200;
    private static final int PAGE_RECORDS = 8;

    private record Key(String ontologies, long statements) {}

    private final RequestGuard guard;
    private final Map<Key, Verdict> verdicts = new ConcurrentHashMap<>();
    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(
            0, 1, 1, TimeUnit.MINUTES, new ArrayBlockingQueue<>(WAITING_MAX), Threads.daemon("shapes"), (_, _) -> {
                throw new Overloaded(
                        "too many descriptions are waiting for their check on this node (limit " + WAITING_MAX
                                + "); retry on another node",
                        Signal.TRY_ELSEWHERE,
                        Optional.empty());
            });

    /** Confined to the thread. */
    private long keptBytes;

    ShapeGate(RequestGuard guard) {
        this.guard = guard;
    }

    /** Returns the warnings about a registration, or fails with the violations of a description that is new. */
    CompletionStage<List<String>> check(
            Namespace namespace, RegisterRequest request, Registrant registrant, long deadlineNanos) {
        if (registrant == Registrant.RESTORE
                || ImportMetadata.isCopy(request.instance())
                || request.tags().stream().noneMatch(Statement.class::isInstance)) {
            return CompletableFuture.completedFuture(List.of());
        }
        OntologyReplicator ontologies = guard.data().ontologies();
        if (!ontologies.repository().isLoaded()
                && registrant != Registrant.SAME_PROCESS
                && request.tags().stream().anyMatch(ShapeGate::isOwned)) {
            // A provider that has been refused would otherwise get in while a node restarts.
            ontologies.checkReady();
        }
        return ontologies
                .repository()
                .active()
                .closure()
                .shapes()
                .map(shapes -> new Admission(shapes, namespace, request, registrant, deadlineNanos).run())
                .orElseGet(() -> CompletableFuture.completedFuture(List.of()));
    }

    private static boolean isOwned(Tag tag) {
        return tag instanceof Statement statement && OwnedIri.isOwned(statement.subject());
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }

    /** The check of one request. */
    private final class Admission {

        private final ShapeCheck shapes;
        private final Namespace namespace;
        private final RegisterRequest request;
        private final Registrant registrant;
        private final long deadlineNanos;

        Admission(
                ShapeCheck shapes,
                Namespace namespace,
                RegisterRequest request,
                Registrant registrant,
                long deadlineNanos) {
            this.shapes = shapes;
            this.namespace = namespace;
            this.request = request;
            this.registrant = registrant;
            this.deadlineNanos = deadlineNanos;
        }

        CompletionStage<List<String>> run() {
            return request.mode() == RegisterMode.REPLACE
                    ? admit(request.tags())
                    : stored().thenApplyAsync(this::tagsAfter, thread).thenCompose(this::admit);
        }

        private CompletionStage<Optional<Change.RecordCopy>> stored() {
            return RegisterSteps.readRecord(
                    guard, StoreKeys.key(namespace, request.instance().id()), deadlineNanos);
        }

        private Set<Tag> tagsAfter(Optional<Change.RecordCopy> stored) {
            Set<Tag> tags = new LinkedHashSet<>();
            stored.ifPresent(record -> record.entries().forEach(entry -> tags.add(Tag.parse(entry))));
            request.tags().forEach(request.mode() == RegisterMode.ADD ? tags::add : tags::remove);
            return tags;
        }

        private CompletionStage<List<String>> admit(Collection<Tag> tags) {
            return judge(tags)
                    .thenCompose(verdict -> verdict.violations().isEmpty()
                            ? CompletableFuture.completedFuture(verdict.warnings())
                            : isRunning(tags).thenApply(isRunning -> {
                                if (!isRunning) {
                                    verdict.enforce();
                                }
                                return Stream.concat(
                                                verdict.violations().stream()
                                                        .map(line -> "accepted only because it was already running: "
                                                                + line),
                                                verdict.warnings().stream())
                                        .toList();
                            }));
        }

        /** A replica finds the verdict on its description, and never waits for the thread. */
        private CompletionStage<Verdict> judge(Collection<Tag> tags) {
            Key key = new Key(shapes.version(), ShapeCheck.fingerprint(tags));
            Verdict known = verdicts.get(key);
            if (known != null) {
                return CompletableFuture.completedFuture(known);
            }
            return CompletableFuture.supplyAsync(
                    () -> {
                        guard.checkDeadline(deadlineNanos);
                        if (keptBytes > KEPT_BYTES_MAX) {
                            verdicts.clear();
                            keptBytes = 0;
                        }
                        return verdicts.computeIfAbsent(key, _ -> counted(shapes.judge(tags, Map.of())));
                    },
                    thread);
        }

        private Verdict counted(Verdict verdict) {
            keptBytes += ENTRY_BYTES;
            Stream.concat(verdict.violations().stream(), verdict.warnings().stream())
                    .forEach(line -> keptBytes += ENTRY_BYTES + line.length());
            return verdict;
        }

        private CompletionStage<Boolean> isRunning(Collection<Tag> tags) {
            if (registrant == Registrant.DRY_RUN) {
                return CompletableFuture.completedFuture(false);
            }
            boolean mayHaveBeenLost = registrant == Registrant.SAME_PROCESS
                    || (registrant == Registrant.UNKNOWN
                            && guard.data().cluster().mayLackLeases());
            CompletionStage<Boolean> isRecovery = mayHaveBeenLost
                    ? stored().thenApply(record -> record.map(this::continues).orElse(true))
                    : CompletableFuture.completedFuture(false);
            List<String> owned =
                    tags.stream().filter(ShapeGate::isOwned).map(Tag::spelling).toList();
            return isRecovery.thenCompose(recovers ->
                    recovers ? CompletableFuture.completedFuture(true) : hasReplica(owned, ScanCursor.START));
        }

        /** If a process sends its tags again in several calls, the first one has already replaced its whole description. */
        private boolean continues(Change.RecordCopy stored) {
            return registrant == Registrant.SAME_PROCESS
                    && request.mode() == RegisterMode.ADD
                    && request.generation().equals(OptionalLong.of(stored.generation()));
        }

        private CompletionStage<Boolean> hasReplica(List<String> owned, ScanCursor from) {
            RecordFilter.Builder filter = new RecordFilter.Builder(namespace);
            filter.addEntry(owned.getFirst());
            return guard.data()
                    .cluster()
                    .select(namespace, filter.build(), from, PAGE_RECORDS, deadlineNanos)
                    .thenComposeAsync(
                            page -> hasReplica(owned, page),
                            guard.data().cluster().listings());
        }

        /** The replica must violate a shape too, or a valid one would excuse edited statements about its named parts. */
        private CompletionStage<Boolean> hasReplica(List<String> owned, RecordList page) {
            for (Change.RecordCopy record : page.records()) {
                List<String> tags = RegistrationView.of(record).tags();
                if (new HashSet<>(tags).containsAll(owned)) {
                    return judge(tags.stream().map(Tag::parse).toList())
                            .thenApply(verdict -> !verdict.violations().isEmpty());
                }
            }
            return page.next()
                    .map(next -> hasReplica(owned, next))
                    .orElseGet(() -> CompletableFuture.completedFuture(false));
        }
    }
}
