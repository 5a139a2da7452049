// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.matching.TagIndex;
import io.tagbahn.server.store.EntryListener;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one tag index per namespace up to date with the store, lazily. Thread-safe.
 *
 * <p>The writer only journals added and removed entries, so registration does no inference. The next query applies the
 * journal first, and so sees every earlier write. A large backlog is applied in the background, shortly after the
 * writes have completed. The backlog is bounded by one pending change per entry plus the journal.
 */
public final class LiveIndex implements EntryListener {

    private static final Logger log = LoggerFactory.getLogger(LiveIndex.class);

    /** Maximum changes left for the next query. A larger backlog is applied in the background. */
    private static final int PENDING_MAX = 512;

    /** While writes continue, a backlog may grow to this size, because each small batch is merged again many times. */
    static final int BATCH_MAX = 8_192;

    /** Journal length above which the writer itself compacts the journal into the pending changes. */
    static final int JOURNAL_MAX = 16_384;

    private final Executor delayedExecutor;
    private final Executor executor;
    private final Function<String, Tag> parser;
    private final Object journalLock = new Object();
    private final Object indexLock = new Object();
    /** Entries added (true) or removed (false) since the index was built. */
    @GuardedBy("journalLock")
    private Map<String, Boolean> pending = new LinkedHashMap<>();

    /** Later changes, in order. */
    @GuardedBy("journalLock")
    private List<Step> journal = new ArrayList<>();

    @GuardedBy("journalLock")
    private int journaled;

    private record Step(List<String> entries, boolean isPresent) {}

    /**
     * The indexes of plain tags under one closure. Changed only under {@code indexLock}.
     *
     * @param empty the index of each namespace that has no semantic tags, and therefore no place in the map
     */
    private record Indexes(TagIndex empty, Map<Namespace, TagIndex> byNamespace) {
        Indexes(TermClosure closure) {
            this(TagIndex.empty(closure), new ConcurrentHashMap<>());
        }

        TagIndex of(Namespace namespace) {
            return byNamespace.getOrDefault(namespace, empty);
        }
    }

    private volatile boolean behind;
    private volatile boolean catchingUp;
    private volatile Indexes indexes;
    /** Changes applied while the index is being rebuilt for another closure. */
    @GuardedBy("indexLock")
    private @Nullable Map<String, Boolean> changesDuringRebuild;

    /**
     * Creates an empty index.
     *
     * @param delayedExecutor runs a short task after a delay
     * @param executor applies large backlogs; may reject tasks
     */
    public LiveIndex(TermClosure closure, Executor delayedExecutor, Executor executor) {
        this(closure, delayedExecutor, executor, Tag::parse);
    }

    /** @param parser parses an entry as a tag */
    LiveIndex(TermClosure closure, Executor delayedExecutor, Executor executor, Function<String, Tag> parser) {
        this.delayedExecutor = delayedExecutor;
        this.parser = parser;
        this.indexes = new Indexes(closure);
        this.executor = executor;
    }

    @Override
    public void added(List<String> entries) {
        enqueue(entries, true);
    }

    @Override
    public void removed(List<String> entries) {
        // A dropped tag still matches while it has a former posting, which leads a lookup to its instance.
    }

    @Override
    public void forgotten(List<String> entries) {
        enqueue(entries, false);
    }

    @Override
    public void touched(List<String> entries) {
        // The index holds no instances. They are looked up at query time.
    }

    private void enqueue(List<String> entries, boolean isPresent) {
        int count;
        synchronized (journalLock) {
            journal.add(new Step(entries, isPresent));
            journaled += entries.size();
            if (journaled > JOURNAL_MAX) {
                replay(takeJournal(), pending);
            }
            count = pending.size() + journaled;
            behind = true;
        }
        if (count > PENDING_MAX && !catchingUp) {
            catchingUp = true;
            delayedExecutor.execute(() -> catchUp(count));
        }
    }

    @GuardedBy("journalLock")
    private List<Step> takeJournal() {
        List<Step> steps = journal;
        journal = new ArrayList<>();
        journaled = 0;
        return steps;
    }

    private static void replay(List<Step> steps, Map<String, Boolean> changes) {
        steps.forEach(step -> step.entries().forEach(entry -> changes.put(entry, step.isPresent())));
    }

    private void catchUp(int earlierBacklog) {
        int backlog;
        synchronized (journalLock) {
            backlog = pending.size() + journaled;
        }
        if (backlog > earlierBacklog && backlog < BATCH_MAX) {
            delayedExecutor.execute(() -> catchUp(backlog));
            return;
        }
        try {
            executor.execute(() -> {
                catchingUp = false;
                applyBacklog();
            });
        } catch (RejectedExecutionException e) {
            catchingUp = false; // the next query catches up
        }
    }

    /**
     * Returns a namespace's index with all earlier writes applied. The cost is proportional to the changes since the
     * last call.
     */
    public TagIndex current(Namespace namespace) {
        applyBacklog();
        return indexes.of(namespace);
    }

    private void applyBacklog() {
        if (!behind) {
            return;
        }
        synchronized (indexLock) {
            Map<String, Boolean> changes;
            List<Step> steps;
            synchronized (journalLock) {
                changes = pending;
                pending = new LinkedHashMap<>();
                steps = takeJournal();
            }
            replay(steps, changes);
            if (!changes.isEmpty()) {
                applyOrKeep(changes);
                if (changesDuringRebuild != null) {
                    changesDuringRebuild.putAll(changes);
                }
            }
            synchronized (journalLock) {
                behind = !pending.isEmpty() || !journal.isEmpty();
            }
        }
    }

    /** Like {@link #current}, but returns empty instead of applying changes or waiting for a thread that does. */
    Optional<TagIndex> ifCurrent(Namespace namespace) {
        return behind ? Optional.empty() : Optional.of(indexes.of(namespace));
    }

    /** Applies changes. If that fails they stay pending, and newer changes take precedence over them. */
    private void applyOrKeep(Map<String, Boolean> changes) {
        boolean isDone = false;
        try {
            apply(changes, indexes);
            isDone = true;
        } finally {
            if (!isDone) {
                synchronized (journalLock) {
                    pending.forEach(changes::put);
                    pending = changes;
                }
            }
        }
    }

    /** Applying a change twice does no harm, so a call that fails halfway can be repeated. */
    private void apply(Map<String, Boolean> changes, Indexes target) {
        Map<Namespace, Map<String, Boolean>> byNamespace = new HashMap<>();
        changes.forEach((key, isPresent) -> byNamespace
                .computeIfAbsent(StoreKeys.namespace(key), namespace -> new LinkedHashMap<>())
                .put(StoreKeys.plain(key), isPresent));
        byNamespace.forEach((namespace, ownChanges) -> {
            TagIndex next = applyTo(target.of(namespace), ownChanges);
            if (next.size() == 0) {
                target.byNamespace().remove(namespace);
            } else {
                target.byNamespace().put(namespace, next);
            }
        });
    }

    private TagIndex applyTo(TagIndex index, Map<String, Boolean> changes) {
        List<String> added = new ArrayList<>();
        List<String> removed = new ArrayList<>();
        changes.forEach((entry, isPresent) -> {
            try {
                if (!isPresent) {
                    removed.add(entry);
                } else if (!index.holds(entry) && isSemantic(entry)) {
                    added.add(entry);
                }
            } catch (InvalidArgument e) {
                log.debug("skipped an entry that is not a tag", e);
            }
        });
        return index.withSpellings(added, removed);
    }

    private boolean isSemantic(String entry) {
        Tag tag = parser.apply(entry);
        return !(tag instanceof ServiceName) && tag.spelling().equals(entry);
    }

    /** Returns the closure that queries currently use. */
    public TermClosure closure() {
        return indexes.empty().closure();
    }

    /** Rebuilds the indexes for a new closure beside those in use, catches them up, and swaps them in. */
    public void compile(TermClosure closure) {
        Indexes next = new Indexes(closure);
        synchronized (indexLock) {
            applyBacklog();
            next.byNamespace().putAll(indexes.byNamespace());
            changesDuringRebuild = new LinkedHashMap<>();
        }
        try {
            next.byNamespace().replaceAll((namespace, index) -> index.on(closure));
            synchronized (indexLock) {
                applyBacklog();
                apply(Objects.requireNonNull(changesDuringRebuild), next);
                indexes = next;
            }
        } finally {
            synchronized (indexLock) {
                changesDuringRebuild = null; // also after a failure, or the map would grow forever
            }
        }
    }
}
