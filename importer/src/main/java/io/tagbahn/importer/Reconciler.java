// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer;

import io.tagbahn.concurrent.BulkWrites;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.importer.CopyStore.Stored;
import io.tagbahn.importer.CopyStore.Write;
import io.tagbahn.model.ErrorCause;
import io.tagbahn.model.ImportMetadata;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.StaleGeneration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Makes the copies in one namespace match their source, and touches no other registration. After the first reading of the
 * namespace, its work follows the changes. Not thread-safe.
 *
 * <p>Changes use optimistic concurrency: each one names the generation that was read. If an instance registers itself in
 * between, or another importer is faster, the registry refuses the change, and the instance is read again. An equal copy is
 * adopted with its generation, so two importers of one source never overwrite each other for long.
 */
public final class Reconciler {

    /** Five passes can be normal, if only a refusal reveals the generation of an earlier run's copy. */
    private static final int PASSES_MAX = 10;

    private static final int PAST_GENERATIONS_MAX = 100_000;

    /** Whether copies that the source no longer lists may be deleted. */
    public enum Deletions {
        ALLOWED,
        SUSPENDED
    }

    private final CopyStore store;
    private final Origin origin;
    private final BiConsumer<InstanceId, Change> listener;

    private final Map<InstanceId, Entry> wanted = new HashMap<>();

    /** The status of each instance that the source lists in a form that cannot be copied. */
    private final Map<InstanceId, InstanceStatus> unreadable = new HashMap<>();

    /** This import's copies, and the other registrations that have a wanted id. */
    private final Map<InstanceId, Stored> stored = new HashMap<>();

    /** Generations learned from deletions and refusals, oldest first. Forgetting one costs a refusal. */
    private final Map<InstanceId, Long> pastGenerations = new LinkedHashMap<>();

    /** The ids to compare in the next pass. */
    private final Set<InstanceId> dirty = new TreeSet<>();

    /** The ids to read before they are compared. */
    private final Set<InstanceId> unsure = new HashSet<>();

    /** The ids whose write was refused. They wait for {@link #retry}, so that a lagging source can catch up. */
    private final Set<InstanceId> contested = new HashSet<>();

    private final Map<InstanceId, String> skipped = new TreeMap<>();

    /** The skipped instances whose creation was refused, perhaps because the namespace or the registry is full. Oldest first. */
    private final Set<InstanceId> refused = new LinkedHashSet<>();

    private boolean readsAll = true;
    private Predicate<Entry> mayBeHidden = copy -> false;

    /** @param listener receives the result of each comparison */
    public Reconciler(CopyStore store, Origin origin, BiConsumer<InstanceId, Change> listener) {
        this.store = store;
        this.origin = origin;
        this.listener = listener;
    }

    /** Notes an instance that is new or has changed at the source. */
    public void put(Entry original) {
        unreadable.remove(original.id());
        if (!original.equals(wanted.put(original.id(), original))) {
            dirty.add(original.id());
        }
    }

    /** Notes that the source no longer lists an instance. */
    public void remove(InstanceId id) {
        boolean wasUnreadable = unreadable.remove(id) != null;
        if (wanted.remove(id) != null || wasUnreadable) {
            dirty.add(id);
        }
    }

    /** Notes an instance that the source lists in a form that cannot be copied. Its last good copy stays, with this status. */
    public void keep(InstanceId id, InstanceStatus status) {
        wanted.remove(id);
        unreadable.put(id, status);
        dirty.add(id);
    }

    /** Spares the copies that the source may be hiding from the importer. */
    public void spare(Predicate<Entry> copies) {
        mayBeHidden = copies;
    }

    /** Makes the next pass read the whole namespace. */
    void audit() {
        readsAll = true;
    }

    /** Makes the next pass read these instances. */
    void recheck(Collection<InstanceId> ids) {
        unsure.addAll(ids);
        dirty.addAll(ids);
    }

    /** Makes the next pass try the instances that were skipped, or whose id another registration had. */
    void recheckBlocked() {
        recheck(skipped.keySet());
        recheck(stored.values().stream()
                .map(Stored::entry)
                .filter(entry -> !origin.owns(entry))
                .map(Entry::id)
                .toList());
    }

    /** Makes the next pass try the refused writes again. */
    void retry() {
        recheck(contested);
        contested.clear();
    }

    boolean isSettled() {
        return !readsAll && dirty.isEmpty() && contested.isEmpty();
    }

    boolean wantsNothing() {
        return wanted.isEmpty() && unreadable.isEmpty();
    }

    /** Returns why each of the instances that could not be copied was skipped. */
    public Map<InstanceId, String> skipped() {
        return Collections.unmodifiableMap(skipped);
    }

    /**
     * Returns the copies that are known to match the source. If an update was refused, the address and status must match.
     *
     * @param unreadableNamespaces the namespaces of the source whose state is unknown
     */
    List<LeaseRef> confirmed(Set<String> unreadableNamespaces) {
        List<LeaseRef> leases = new ArrayList<>();
        stored.forEach((id, current) -> {
            Entry original = original(id);
            if (original != null
                    && origin.owns(current.entry())
                    && (!skipped.containsKey(id)
                            || takesTheSameCalls(
                                    original.instance(), current.entry().instance()))
                    && current.entry()
                            .metadata(ImportMetadata.NAMESPACE)
                            .filter(unreadableNamespaces::contains)
                            .isEmpty()) {
                leases.add(new LeaseRef(id, current.generation()));
            }
        });
        return leases;
    }

    private static boolean takesTheSameCalls(Instance original, Instance copy) {
        return original.host().equals(copy.host())
                && original.port() == copy.port()
                && original.status() == copy.status();
    }

    /** Returns what an id's copy is made from, or null if there is to be none. */
    private @Nullable Entry original(InstanceId id) {
        InstanceStatus status = unreadable.get(id);
        Stored current = stored.get(id);
        if (status != null && current != null && origin.owns(current.entry())) {
            return new Entry(
                    current.entry().instance().withStatus(status),
                    current.entry().tags());
        }
        return wanted.get(id);
    }

    /**
     * Makes passes until the copies match.
     *
     * @throws RegistryException if the registry fails; a later call continues
     */
    public void settle(Deletions deletions) {
        for (int pass = 0; !isSettled(); pass++) {
            if (pass == PASSES_MAX) {
                throw new NotReady(
                        "the copies keep changing; is another import of " + origin.name() + " running?",
                        Optional.empty());
            }
            retry();
            pass(deletions);
        }
    }

    /**
     * Tries each outstanding change once.
     *
     * @throws RegistryException if the registry fails; a later pass continues
     */
    void pass(Deletions deletions) {
        boolean isRetry = !unsure.isEmpty();
        read();
        List<Write> writes = new ArrayList<>();
        for (InstanceId id : List.copyOf(dirty)) {
            Optional<Write> write = contested.contains(id) ? Optional.empty() : plan(id, deletions);
            write.ifPresentOrElse(writes::add, () -> dirty.remove(id));
        }
        // Creations come first, so that a service whose instances are replaced always has some. The other changes wait
        // for one
        // retry only, because refusals never cease while two importers follow a busy source.
        for (Change change : List.of(Change.CREATED, Change.UPDATED, Change.DELETED)) {
            if (change == Change.CREATED || contested.isEmpty() || isRetry) {
                send(writes.stream().filter(write -> write.change() == change).toList());
            }
        }
    }

    private void read() {
        if (readsAll) {
            Map<InstanceId, Stored> all = store.readAll(wanted.keySet());
            stored.clear();
            all.forEach((id, current) -> {
                if (wanted.containsKey(id) || origin.owns(current.entry())) {
                    stored.put(id, current);
                }
            });
            dirty.addAll(wanted.keySet());
            dirty.addAll(stored.keySet());
            readsAll = false;
        } else if (!unsure.isEmpty()) {
            Map<InstanceId, Stored> found = store.read(unsure);
            unsure.forEach(id -> stored.compute(id, (key, old) -> found.get(id)));
        }
        unsure.clear();
    }

    private Optional<Write> plan(InstanceId id, Deletions deletions) {
        skipped.remove(id);
        refused.remove(id);
        Entry original = original(id);
        Optional<Entry> current = Optional.ofNullable(stored.get(id)).map(Stored::entry);
        // A source that lists the instance knows better than a silent one, which is often the same under an earlier
        // name.
        boolean takesOver = original != null
                && Optional.ofNullable(stored.get(id))
                        .filter(Stored::unconfirmed)
                        .isPresent();
        if (current.isPresent() && !origin.owns(current.get()) && !takesOver) {
            // With the other registration's generation, a later write would replace it without reading it.
            pastGenerations.remove(id);
            if (original == null) {
                stored.remove(id);
            } else {
                current.get()
                        .metadata(ImportMetadata.SOURCE)
                        .ifPresentOrElse(
                                other -> skipped.put(
                                        id,
                                        other.equals(origin.name())
                                                ? "it is already copied from another namespace of the source"
                                                : "another import has copied it; to take over, pass --name " + other),
                                () -> listener.accept(id, Change.MOVED));
            }
            return Optional.empty();
        }
        if (original != null) {
            return planCopy(original, current);
        }
        if (current.isPresent() && (deletions == Deletions.SUSPENDED || mayBeHidden.test(current.get()))) {
            listener.accept(id, Change.KEPT);
            return Optional.empty();
        }
        return current.map(copy -> new Write(id, Optional.empty(), current, generation(id)));
    }

    private Optional<Write> planCopy(Entry original, Optional<Entry> current) {
        InstanceId id = original.id();
        try {
            Optional<Entry> copy =
                    Optional.of(store.adapt(original.with(ImportMetadata.SOURCE, origin.name()), current));
            if (!copy.equals(current)) {
                return Optional.of(new Write(id, copy, current, generation(id)));
            }
            listener.accept(id, Change.UNCHANGED);
        } catch (InvalidArgument e) {
            skipped.put(id, String.valueOf(e.getMessage()));
        }
        return Optional.empty();
    }

    private long generation(InstanceId id) {
        Stored current = stored.get(id);
        return Math.max(current == null ? 0 : current.generation(), pastGenerations.getOrDefault(id, 0L));
    }

    private void send(List<Write> writes) {
        // If a call fails, the write may still have taken effect.
        writes.forEach(write -> unsure.add(write.id()));
        BulkWrites.run(writes, Write::id, this::attempt, (write, outcome) -> {
            dirty.remove(write.id());
            unsure.remove(write.id());
            record(write, outcome);
        });
    }

    private sealed interface Outcome {
        record Written(long generation) implements Outcome {}

        record Overtaken(long generation) implements Outcome {}

        record Invalid(String reason) implements Outcome {}
    }

    private CompletionStage<Outcome> attempt(Write write) {
        return store.write(write).<Outcome>thenApply(Outcome.Written::new).exceptionallyCompose(error -> {
            Throwable cause = Futures.cause(error);
            if (cause instanceof StaleGeneration stale) {
                return CompletableFuture.completedFuture(new Outcome.Overtaken(stale.current()));
            }
            // A registry that is full must still get the deletions, which follow the creations.
            return cause instanceof InvalidArgument
                            || (cause instanceof Overloaded full && full.isDueTo(ErrorCause.HEAP_LIMIT))
                    ? CompletableFuture.completedFuture(new Outcome.Invalid(String.valueOf(cause.getMessage())))
                    : CompletableFuture.failedFuture(cause);
        });
    }

    private void record(Write write, Outcome outcome) {
        InstanceId id = write.id();
        switch (outcome) {
            case Outcome.Written written -> {
                if (write.copy().isPresent()) {
                    stored.put(id, new Stored(write.copy().get(), written.generation()));
                    pastGenerations.remove(id);
                } else {
                    retryRefused(Optional.ofNullable(stored.remove(id))
                            .map(deleted -> deleted.entry().instance().serviceName()));
                    remember(id, written.generation());
                }
                listener.accept(id, write.change());
            }
            case Outcome.Overtaken overtaken -> {
                remember(id, overtaken.generation());
                contested.add(id);
            }
            case Outcome.Invalid invalid -> {
                skipped.put(id, invalid.reason());
                if (write.change() == Change.CREATED) {
                    refused.add(id);
                }
            }
        }
    }

    /** Offers the room that a deletion has made to a refused instance. On a full registry, only the same service can use it. */
    private void retryRefused(Optional<ServiceName> shrunk) {
        refused.stream()
                .filter(id -> Optional.ofNullable(original(id))
                        .map(entry -> entry.instance().serviceName())
                        .equals(shrunk))
                .findFirst()
                .or(() -> refused.stream().findFirst())
                .ifPresent(id -> {
                    refused.remove(id);
                    dirty.add(id);
                });
    }

    private void remember(InstanceId id, long generation) {
        pastGenerations.remove(id);
        pastGenerations.put(id, generation);
        if (pastGenerations.size() > PAST_GENERATIONS_MAX) {
            pastGenerations.remove(pastGenerations.keySet().iterator().next());
        }
    }
}
