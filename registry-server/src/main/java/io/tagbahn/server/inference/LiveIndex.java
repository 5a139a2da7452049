// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.TagIndex;
import io.tagbahn.server.store.EntryListener;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the tag index up to date with the store, lazily. Thread-safe.
 *
 * <p>The writer only journals added and removed entries, so registration does no inference. The next query applies the
 * journal first, and so sees every earlier write. A large backlog is applied in the background, shortly after the
 * writes have completed. The backlog is bounded by one pending change per entry plus the journal.
 */
public final class LiveIndex implements EntryListener {

    private static final Logger log = LoggerFactory.getLogger(LiveIndex.class);

    /** Maximum changes left for the next query. A larger backlog is applied in the background. */
    private static final int PENDING_MAX = 512;

    /** Journal length above which the writer itself compacts the journal into the pending changes. */
    static final int JOURNAL_MAX = 16_384;

    private final Executor soon;
    private final Executor executor;
    private final Function<String, Tag> parser;
    private final Object journalLock = new Object();
    private final Object work = new Object();
    /** Entries added (true) or removed (false) since the index was built. Guarded by {@code journalLock}. */
    private Map<String, Boolean> pending = new LinkedHashMap<>();

    /** Later changes, in order. Guarded by {@code journalLock}. */
    private List<Step> journal = new ArrayList<>();

    private int journaled;

    private record Step(List<String> entries, boolean there) {}

    private volatile boolean behind;
    private volatile boolean catchingUp;
    private volatile TagIndex index;
    /** Changes applied while the index is being rebuilt for another closure. Guarded by {@code work}. */
    private @Nullable Map<String, Boolean> since;

    /**
     * Creates an empty index.
     *
     * @param soon runs a short task after a delay
     * @param executor applies large backlogs; may reject tasks
     */
    public LiveIndex(Closure closure, Executor soon, Executor executor) {
        this(closure, soon, executor, Tag::parse);
    }

    /** @param parser parses an entry as a tag */
    LiveIndex(Closure closure, Executor soon, Executor executor, Function<String, Tag> parser) {
        this.soon = soon;
        this.parser = parser;
        this.index = TagIndex.empty(closure);
        this.executor = executor;
    }

    @Override
    public void added(List<String> entries) {
        enqueue(entries, true);
    }

    @Override
    public void removed(List<String> entries) {
        enqueue(entries, false);
    }

    @Override
    public void touched(List<String> entries) {
        // The index holds no instances. They are looked up at query time.
    }

    private void enqueue(List<String> entries, boolean there) {
        int count;
        synchronized (journalLock) {
            journal.add(new Step(entries, there));
            journaled += entries.size();
            if (journaled > JOURNAL_MAX) {
                replay(takeJournal(), pending);
            }
            count = pending.size() + journaled;
            behind = true;
        }
        if (count > PENDING_MAX && !catchingUp) {
            catchingUp = true;
            soon.execute(this::catchUp);
        }
    }

    private List<Step> takeJournal() {
        List<Step> steps = journal;
        journal = new ArrayList<>();
        journaled = 0;
        return steps;
    }

    private static void replay(List<Step> steps, Map<String, Boolean> changes) {
        steps.forEach(step -> step.entries().forEach(entry -> changes.put(entry, step.there())));
    }

    private void catchUp() {
        try {
            executor.execute(() -> {
                catchingUp = false;
                current();
            });
        } catch (RejectedExecutionException e) {
            catchingUp = false; // the next query catches up
        }
    }

    /**
     * Returns the index with all earlier writes applied. The cost is proportional to the changes since the last call.
     */
    public TagIndex current() {
        if (!behind) {
            return index;
        }
        synchronized (work) {
            Map<String, Boolean> changes;
            List<Step> steps;
            synchronized (journalLock) {
                changes = pending;
                pending = new LinkedHashMap<>();
                steps = takeJournal();
            }
            replay(steps, changes);
            if (!changes.isEmpty()) {
                index = appliedOrKept(changes);
                if (since != null) {
                    since.putAll(changes);
                }
            }
            synchronized (journalLock) {
                behind = !pending.isEmpty() || !journal.isEmpty();
            }
            return index;
        }
    }

    /** Like {@link #current}, but returns empty instead of applying changes or waiting for a thread that does. */
    Optional<TagIndex> ifCurrent() {
        return behind ? Optional.empty() : Optional.of(index);
    }

    /** Applies changes. If that fails they stay pending, and newer changes take precedence over them. */
    private TagIndex appliedOrKept(Map<String, Boolean> changes) {
        boolean isDone = false;
        try {
            TagIndex next = applied(index, changes);
            isDone = true;
            return next;
        } finally {
            if (!isDone) {
                synchronized (journalLock) {
                    pending.forEach(changes::put);
                    pending = changes;
                }
            }
        }
    }

    private TagIndex applied(TagIndex index, Map<String, Boolean> changes) {
        List<String> added = new ArrayList<>();
        List<String> removed = new ArrayList<>();
        changes.forEach((entry, there) -> {
            if (index.holds(entry) == there) {
                return; // removed and added again, or a plain name
            }
            try {
                if (!there) {
                    removed.add(entry);
                } else if (isSemantic(entry)) {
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
    public Closure closure() {
        return index.closure();
    }

    /** Rebuilds the index for a new closure beside the one in use, catches it up, and swaps it in. */
    public void compile(Closure closure) {
        TagIndex before;
        synchronized (work) {
            before = current();
            since = new LinkedHashMap<>();
        }
        try {
            TagIndex next = before.on(closure);
            synchronized (work) {
                current();
                Map<String, Boolean> changes = since;
                index = changes == null || changes.isEmpty() ? next : applied(next, changes);
            }
        } finally {
            synchronized (work) {
                since = null; // also after a failure, or the map would grow forever
            }
        }
    }
}
