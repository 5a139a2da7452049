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
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The index over the entries of a store, under the closure in force.
 *
 * <p>The thread that writes only notes what has changed. Whoever asks next brings the index up to date first, so that
 * every answer knows all that was written before the question; where many changes wait, an executor does it a moment
 * later, when the calls that made them have their answers. What waits is at most one note for each entry, and the last changes as they came.
 */
public final class LiveIndex implements EntryListener {

    private static final Logger log = LoggerFactory.getLogger(LiveIndex.class);

    /** Changes that are left for the next question; more are worked in soon. */
    private static final int NOTED_MAX = 512;

    /** Entries in the journal beyond which the writer itself makes notes of them, as nobody else has come to it. */
    static final int JOURNAL_MAX = 16_384;

    private final Executor soon;
    private final Executor executor;
    private final Function<String, Tag> reading;
    private final Object notes = new Object();
    private final Object work = new Object();
    /** What is there (true) or gone (false) since the index was made; guarded by {@code notes}. */
    private Map<String, Boolean> noted = new LinkedHashMap<>();

    /** What came after that, in its order; guarded by {@code notes}. */
    private List<Step> journal = new ArrayList<>();

    private int journaled;

    private record Step(List<String> entries, boolean there) {}

    private volatile boolean behind;
    private volatile boolean catchingUp;
    private volatile TagIndex index;
    /** What was worked in while another closure is being prepared; guarded by {@code work}. */
    private @Nullable Map<String, Boolean> since;

    /**
     * An index of nothing.
     *
     * @param soon runs what is short after a moment
     * @param executor catches up where much has changed; may refuse
     */
    public LiveIndex(Closure closure, Executor soon, Executor executor) {
        this(closure, soon, executor, Tag::parse);
    }

    /** @param reading makes tags of entries, or fails */
    LiveIndex(Closure closure, Executor soon, Executor executor, Function<String, Tag> reading) {
        this.soon = soon;
        this.reading = reading;
        this.index = TagIndex.empty(closure);
        this.executor = executor;
    }

    @Override
    public void added(List<String> entries) {
        note(entries, true);
    }

    @Override
    public void removed(List<String> entries) {
        note(entries, false);
    }

    @Override
    public void touched(List<String> entries) {
        // Who carries a tag is looked up when it is asked for.
    }

    private void note(List<String> entries, boolean there) {
        int count;
        synchronized (notes) {
            journal.add(new Step(entries, there));
            journaled += entries.size();
            if (journaled > JOURNAL_MAX) {
                replay(takeJournal(), noted);
            }
            count = noted.size() + journaled;
            behind = true;
        }
        if (count > NOTED_MAX && !catchingUp) {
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
            catchingUp = false; // the next question does it
        }
    }

    /** The index with all that was written before the call. Takes as long as what has changed since the last call asks. */
    public TagIndex current() {
        if (!behind) {
            return index;
        }
        synchronized (work) {
            Map<String, Boolean> changes;
            List<Step> steps;
            synchronized (notes) {
                changes = noted;
                noted = new LinkedHashMap<>();
                steps = takeJournal();
            }
            replay(steps, changes);
            if (!changes.isEmpty()) {
                index = appliedOrKept(changes);
                if (since != null) {
                    since.putAll(changes);
                }
            }
            synchronized (notes) {
                behind = !noted.isEmpty() || !journal.isEmpty();
            }
            return index;
        }
    }

    /** What can't be worked in stays noted, under what was noted since. */
    private TagIndex appliedOrKept(Map<String, Boolean> changes) {
        boolean isDone = false;
        try {
            TagIndex next = applied(index, changes);
            isDone = true;
            return next;
        } finally {
            if (!isDone) {
                synchronized (notes) {
                    noted.forEach(changes::put);
                    noted = changes;
                }
            }
        }
    }

    private TagIndex applied(TagIndex index, Map<String, Boolean> changes) {
        List<String> added = new ArrayList<>();
        List<String> removed = new ArrayList<>();
        changes.forEach((entry, there) -> {
            if (index.holds(entry) == there) {
                return; // it went and came back, or is a name
            }
            try {
                if (!there) {
                    removed.add(entry);
                } else if (hasMeaning(entry)) {
                    added.add(entry);
                }
            } catch (InvalidArgument e) {
                log.debug("left out an entry that is no tag", e);
            }
        });
        return index.withSpellings(added, removed);
    }

    private boolean hasMeaning(String entry) {
        Tag tag = reading.apply(entry);
        return !(tag instanceof ServiceName) && tag.spelling().equals(entry);
    }

    /** What questions are answered under. */
    public Closure closure() {
        return index.closure();
    }

    /** Puts the index under another closure; meanwhile questions are answered under the one before. */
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
                since = null; // also where it failed: else it would grow for ever
            }
        }
    }
}
