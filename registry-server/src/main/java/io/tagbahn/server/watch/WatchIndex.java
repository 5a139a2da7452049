// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.matching.TagIndex;
import io.tagbahn.server.cache.Topics;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the watched queries that a changed entry may affect.
 *
 * <p>Exact lookups are indexed by their entries, and semantic queries by their {@link Topics}. A candidate found this way
 * is affected only if a changed tag matches it.
 */
final class WatchIndex {

    private final Map<String, Set<WatchTarget>> byEntry = new HashMap<>();
    private final Map<String, Set<WatchTarget.Semantic>> byTopic = new HashMap<>();
    private final Set<WatchTarget.Semantic> semanticTargets = new LinkedHashSet<>();
    private TermClosure closure = TermClosure.empty();

    /** Sets the closure, and reindexes the semantic queries if it changed. */
    void closure(TermClosure now) {
        if (closure.version().equals(now.version())) {
            return;
        }
        Set<WatchTarget.Semantic> all = new LinkedHashSet<>(semanticTargets);
        all.forEach(this::remove);
        closure = now;
        all.forEach(this::add);
    }

    void add(WatchTarget target) {
        if (target instanceof WatchTarget.Entries entries) {
            entries.entries().forEach(entry -> put(byEntry, entry, target));
        } else if (target instanceof WatchTarget.Semantic semantic) {
            semanticTargets.add(semantic);
            Topics.of(semantic.query(), closure).forEach(topic -> put(byTopic, topic, semantic));
        }
    }

    void remove(WatchTarget target) {
        if (target instanceof WatchTarget.Entries entries) {
            entries.entries().forEach(entry -> take(byEntry, entry, target));
        } else if (target instanceof WatchTarget.Semantic semantic) {
            semanticTargets.remove(semantic);
            Topics.of(semantic.query(), closure).forEach(topic -> take(byTopic, topic, semantic));
        }
    }

    private static <T> void put(Map<String, Set<T>> map, String key, T target) {
        map.computeIfAbsent(key, fresh -> new LinkedHashSet<>()).add(target);
    }

    private static <T> void take(Map<String, Set<T>> map, String key, T target) {
        Set<T> targets = map.get(key);
        if (targets != null) {
            targets.remove(target);
            if (targets.isEmpty()) {
                map.remove(key);
            }
        }
    }

    /** Returns the queries whose results may have changed. */
    Set<WatchTarget> affected(Collection<String> entries) {
        Set<WatchTarget> affected = new LinkedHashSet<>();
        entries.forEach(entry -> affected.addAll(byEntry.getOrDefault(entry, Set.of())));
        if (!semanticTargets.isEmpty()) {
            addSemantic(entries, affected);
        }
        return affected;
    }

    /** Matching the changed tags locally is cheaper than rerunning a query on all nodes. */
    private void addSemantic(Collection<String> entries, Set<WatchTarget> affected) {
        List<Tag> tags = new ArrayList<>();
        Set<WatchTarget.Semantic> candidates = new LinkedHashSet<>();
        for (String entry : entries) {
            parsed(entry).ifPresent(tag -> {
                tags.add(tag);
                Topics.of(tag, closure).forEach(topic -> candidates.addAll(byTopic.getOrDefault(topic, Set.of())));
            });
        }
        if (!candidates.isEmpty()) {
            TagIndex changed = TagIndex.of(closure, tags);
            candidates.stream()
                    .filter(semantic -> changed.hasMatch(semantic.query()))
                    .forEach(affected::add);
        }
    }

    private static Optional<Tag> parsed(String entry) {
        try {
            return Optional.of(Tag.parse(entry));
        } catch (InvalidArgument e) {
            return Optional.empty(); // not a tag, so it cannot match
        }
    }
}
