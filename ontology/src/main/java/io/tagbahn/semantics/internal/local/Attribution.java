// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.local;

import io.tagbahn.semantics.internal.description.NamedParts;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Knows which of the shared statements belong to each description. Unless hosts disagree, the description's digest confirms the
 * statements that it is connected to. Otherwise they come from the record of one of its hosts, and the description is withheld until
 * then, because it would be judged by another's statements. Not thread-safe.
 */
public final class Attribution {

    /** As many as a description may have. */
    private static final int STATEMENTS_MAX = 10_000;

    /** Among many copies of one file, the guesses would take quadratic time. After this many wasted statements, only small ones are tried. */
    private static final int WASTED_MAX = 50_000;

    private static final int SMALL_MAX = 100;

    private final FactGroups facts;
    private final Consumer<String> listener;

    /** Null after a change, until it is needed. */
    private @Nullable NamedParts shared;

    /** The descriptions that have named parts. */
    private PersistentMap<String, List<String>> parts = PersistentMap.empty();

    /** The statements of each description that lead to a named resource. */
    private PersistentMap<String, List<String>> links = PersistentMap.empty();

    /** The descriptions that their digests have not confirmed yet. */
    private Set<String> open = new HashSet<>();

    /** The statements that an open description was connected to when its record was read. That may have been partial. */
    private final Map<String, Set<String>> readAmong = new HashMap<>();

    private final Set<String> withheld = new HashSet<>();

    /** @param listener called with a description that the reasoner has to read again */
    public Attribution(FactGroups facts, Consumer<String> listener) {
        this.facts = facts;
        this.listener = listener;
    }

    /** Notes that the tags of a description have changed. */
    public void changed(String description) {
        readAmong.remove(description);
        withheld.remove(description);
        if (facts.isWhole(description)) {
            open.add(description);
        } else {
            open.remove(description);
        }
        parts = with(parts, description, List.of());
        links = with(
                links,
                description,
                facts.of(description).stream().filter(NamedParts::isLink).toList());
    }

    private static PersistentMap<String, List<String>> with(
            PersistentMap<String, List<String>> all, String description, List<String> statements) {
        if (statements.isEmpty() && !all.containsKey(description)) {
            return all;
        }
        PersistentMap.Editor<String, List<String>> editor = all.edit();
        if (statements.isEmpty()) {
            editor.remove(description);
        } else {
            editor.put(description, statements);
        }
        return editor.build();
    }

    public void sharedChanged() {
        shared = null;
    }

    private List<String> connectedTo(String description, int max) {
        shared = shared == null ? new NamedParts(facts.shared()) : shared;
        return shared.connectedTo(description, facts.of(description), max);
    }

    /** Attributes what it can, and returns a tag of each description whose record is needed. */
    public List<String> guess() {
        Map<String, String> wanted = new HashMap<>();
        Map<List<String>, List<String>> equalParts = new HashMap<>();
        int wasted = 0;
        for (String description : List.copyOf(open)) {
            List<String> owned = facts.of(description);
            if (NamedParts.areWhole(description, owned, List.of())) {
                confirm(description, List.of());
                continue;
            }
            int max = wasted < WASTED_MAX ? STATEMENTS_MAX : SMALL_MAX;
            List<String> connected = connectedTo(description, max);
            Optional<List<String>> guessed =
                    connected.size() <= max ? NamedParts.ownAmong(description, owned, connected) : Optional.empty();
            if (guessed.isPresent()) {
                confirm(description, equalParts.computeIfAbsent(guessed.get(), first -> first));
                continue;
            }
            wasted += connected.size();
            Set<String> known = readAmong.get(description);
            if (known == null || (connected.size() <= SMALL_MAX && !known.containsAll(connected))) {
                owned.stream().filter(NamedParts::isType).findFirst().ifPresent(tag -> wanted.put(description, tag));
                if (known == null && wanted.containsKey(description) && withheld.add(description)) {
                    listener.accept(description);
                }
            }
        }
        open = new HashSet<>(open); // a set keeps its largest table, and would scan it each time
        return List.copyOf(wanted.values());
    }

    /** Reads the facts in the record of one host. */
    public void learn(Collection<String> record) {
        NamedParts stated = new NamedParts(record);
        for (String tag : record) {
            String description = tag.substring(1, tag.indexOf('>'));
            if (NamedParts.isType(tag) && open.contains(description)) {
                List<String> owned = facts.of(description);
                Optional<List<String>> found = NamedParts.ownAmong(description, owned, stated.all(description))
                        .or(() -> NamedParts.ownAmong(
                                description, owned, stated.connectedTo(description, owned, Integer.MAX_VALUE)));
                if (found.isPresent()) {
                    confirm(description, found.get());
                } else {
                    // The host has further plain tags about the parts, or the token may not read all. They all count as
                    // plain tags.
                    readAmong.put(description, Set.copyOf(connectedTo(description, SMALL_MAX)));
                    put(description, List.of());
                }
            }
        }
    }

    private void confirm(String description, List<String> statements) {
        open.remove(description);
        readAmong.remove(description);
        put(description, statements);
    }

    private void put(String description, List<String> statements) {
        boolean hasChanged = !Set.copyOf(statements).equals(Set.copyOf(parts.getOrDefault(description, List.of())));
        if (hasChanged) {
            parts = with(parts, description, statements);
        }
        if (withheld.remove(description) || hasChanged) {
            listener.accept(description);
        }
    }

    /** Ends the withholding, because no statement that the reasoner reads is shared any longer. */
    public void release() {
        withheld.forEach(listener);
        withheld.clear();
    }

    public boolean isWithheld(String description) {
        return withheld.contains(description);
    }

    /** Returns a tag of each description that is withheld. */
    public List<String> awaitedTags() {
        return withheld.stream()
                .flatMap(description -> facts.of(description).stream()
                        .filter(NamedParts::isType)
                        .limit(1))
                .toList();
    }

    /** Returns the statements about named parts, by description. */
    public PersistentMap<String, List<String>> parts() {
        return parts;
    }

    public PersistentMap<String, List<String>> links() {
        return links;
    }
}
