// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.UsageError;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.InstancesPage;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.model.Tag;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/**
 * Makes the registry's copies of one source match it, and touches no other registration.
 *
 * <p>A copy is a persistent registration whose metadata names the source. Changes use optimistic concurrency: each one
 * names the generation that was known before the registry was read. An instance that registers itself in between has a
 * higher generation, so the change is refused and planned again.
 */
final class ImportedCopies {

    private static final String SOURCE_KEY = "tagbahn.import";

    /** Five passes are normal, because only a refusal reveals the generation of an earlier run's copy. */
    private static final int PASSES_MAX = 10;

    enum Change {
        CREATED,
        UPDATED,
        DELETED,
        UNCHANGED,
        /** The instance has registered here itself. */
        MOVED,
        /** The source no longer lists the instance, but deletions are suspended. */
        KEPT
    }

    /** @param skipped why each of the remaining instances was not copied */
    record Report(Map<InstanceId, Change> changes, Map<InstanceId, String> skipped) {

        long count(Change change) {
            return changes.values().stream().filter(change::equals).count();
        }
    }

    /** @param copy empty for a deletion */
    private record Write(InstanceId id, Change change, Optional<RegisterRequest> copy) {}

    private final RegistryClient client;
    private final String source;
    private final boolean dryRun;
    private final BiConsumer<InstanceId, Change> onWritten;
    private final Map<InstanceId, Long> generations = new ConcurrentHashMap<>();

    ImportedCopies(RegistryClient client, String source, boolean dryRun, BiConsumer<InstanceId, Change> onWritten) {
        this.client = client;
        this.source = source;
        this.dryRun = dryRun;
        this.onWritten = onWritten;
    }

    Report match(Map<InstanceId, RegisterRequest> listed, boolean mayDelete) {
        if (listed.values().stream().anyMatch(this::isOwn)) {
            throw new UsageError("the source lists the copies of this import, so its URL leads to this registry");
        }
        Report report = new Report(new HashMap<>(), new TreeMap<>());
        for (int pass = 0; pass < PASSES_MAX; pass++) {
            List<Write> writes = plan(listed, mayDelete, report);
            if (writes.isEmpty()) {
                generations.keySet().removeIf(id -> !listed.containsKey(id));
                return report;
            }
            BulkWrites.run(writes, Write::id, this::send, (write, refusal) -> record(write, refusal, report));
        }
        throw new NotReady("the copies keep changing; is another import of " + source + " running?", Optional.empty());
    }

    private static boolean isSettled(InstanceId id, Report report) {
        return report.changes().containsKey(id) || report.skipped().containsKey(id);
    }

    /** Returns the writes that are still needed, and reports the instances that need none. */
    private List<Write> plan(Map<InstanceId, RegisterRequest> listed, boolean mayDelete, Report report) {
        Map<InstanceId, RegisterRequest> stored = new TreeMap<>();
        client.backup().persistentRegistrations().forEach(each -> stored.put(Reconciliation.id(each), each));
        boolean anyNew = listed.keySet().stream().anyMatch(id -> !stored.containsKey(id) && !isSettled(id, report));
        Set<InstanceId> registered = anyNew ? registeredIds() : Set.of();
        List<Write> writes = new ArrayList<>();
        listed.forEach((id, original) -> {
            RegisterRequest current = stored.get(id);
            if (isSettled(id, report)) {
                return;
            }
            if (current == null ? registered.contains(id) : sourceOf(current).isEmpty()) {
                report.changes().put(id, Change.MOVED);
            } else if (current != null && !isOwn(current)) {
                report.skipped()
                        .put(id, "another import has copied it; to take over, pass --name " + sourceOf(current));
            } else {
                planCopy(original, Optional.ofNullable(current), report).ifPresent(writes::add);
            }
        });
        // Deletions come last, so that a service whose instances are replaced always has some.
        return writes.isEmpty() ? planDeletions(stored, listed.keySet(), mayDelete, report) : writes;
    }

    private List<Write> planDeletions(
            Map<InstanceId, RegisterRequest> stored, Set<InstanceId> listed, boolean mayDelete, Report report) {
        List<Write> writes = new ArrayList<>();
        stored.forEach((id, current) -> {
            if (isOwn(current) && !listed.contains(id) && !isSettled(id, report)) {
                if (mayDelete) {
                    writes.add(new Write(id, Change.DELETED, Optional.empty()));
                } else {
                    report.changes().put(id, Change.KEPT);
                }
            }
        });
        return writes;
    }

    private Optional<Write> planCopy(RegisterRequest original, Optional<RegisterRequest> current, Report report) {
        InstanceId id = Reconciliation.id(original);
        try {
            Optional<RegisterRequest> copy = Optional.of(copyOf(original));
            if (!copy.equals(current)) {
                return Optional.of(new Write(id, current.isEmpty() ? Change.CREATED : Change.UPDATED, copy));
            }
            report.changes().put(id, Change.UNCHANGED);
        } catch (InvalidArgument e) {
            report.skipped().put(id, String.valueOf(e.getMessage()));
        }
        return Optional.empty();
    }

    /** Returns the copy in the form in which the registry lists it, so that the two can be compared. */
    private RegisterRequest copyOf(RegisterRequest original) {
        Instance instance = original.instance();
        Map<String, String> metadata = new HashMap<>(instance.metadata());
        metadata.put(SOURCE_KEY, source);
        Map<String, Tag> tags = new TreeMap<>(Tag.SPELLING_ORDER);
        original.tags().forEach(tag -> tags.put(tag.spelling(), tag));
        tags.remove(instance.serviceName().value());
        return RegisterRequest.persistent(instance.withMetadata(metadata), List.copyOf(tags.values()));
    }

    private static String sourceOf(RegisterRequest registration) {
        return registration.instance().metadata().getOrDefault(SOURCE_KEY, "");
    }

    private boolean isOwn(RegisterRequest registration) {
        return sourceOf(registration).equals(source);
    }

    /** Includes the instances with a lease. */
    private Set<InstanceId> registeredIds() {
        Set<InstanceId> ids = new HashSet<>();
        Optional<String> cursor = Optional.empty();
        do {
            InstancesPage page = client.inventory().instances(InstanceSelector.ALL, cursor);
            if (page.mayBeIncomplete()) {
                throw new NotReady("the registry cannot list all its instances at the moment", Optional.empty());
            }
            page.instances().forEach(each -> ids.add(each.instance().id()));
            cursor = page.nextCursor();
        } while (cursor.isPresent());
        return ids;
    }

    /** Completes with the refusal, if there is one that concerns only this instance. */
    private CompletionStage<Optional<Throwable>> send(Write write) {
        if (dryRun) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        long known = generations.getOrDefault(write.id(), 0L);
        CompletionStage<Void> sent = write.copy()
                .map(copy -> register(copy, known + 1))
                .orElseGet(() -> client.deregisterAsync(new LeaseRef(write.id(), Math.max(1, known))));
        return sent.thenApply(done -> Optional.<Throwable>empty()).exceptionallyCompose(error -> {
            Throwable cause = Futures.cause(error);
            return cause instanceof StaleGeneration || cause instanceof InvalidArgument
                    ? CompletableFuture.completedFuture(Optional.of(cause))
                    : CompletableFuture.failedFuture(cause);
        });
    }

    private CompletionStage<Void> register(RegisterRequest copy, long generation) {
        RegisterRequest request = new RegisterRequest(
                copy.instance(),
                copy.tags(),
                Optional.empty(),
                RegisterMode.REPLACE,
                OptionalLong.of(generation),
                true);
        return client.advertiseAsync(request).thenAccept(grant -> generations.put(grant.instanceId(), generation));
    }

    private void record(Write write, Optional<Throwable> refusal, Report report) {
        if (refusal.isEmpty()) {
            report.changes().put(write.id(), write.change());
            onWritten.accept(write.id(), write.change());
        } else if (refusal.get() instanceof StaleGeneration stale) {
            generations.put(write.id(), stale.current());
        } else {
            report.skipped().put(write.id(), String.valueOf(refusal.get().getMessage()));
        }
    }
}
