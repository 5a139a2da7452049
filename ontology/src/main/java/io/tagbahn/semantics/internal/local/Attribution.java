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
 * Determines which shared statements belong to each description. Normally these are the statements that the description
 * is connected to, and its digest confirms that. If hosts disagree, the statements are taken from the registration of
 * one of the description's hosts. The description is withheld until then, because it would be evaluated with another
 * host's statements. Not thread-safe.
 */
public final class Attribution {

    /** The most statements that a description may have. */
    private static final int STATEMENTS_MAX = 10_000;

    /**
     * Among many copies of one file, guessing would take quadratic time. After wrong guesses of this many statements in
     * all, only guesses of up to {@link #SMALL_MAX} statements are tried.
     */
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
    private Set<String> unconfirmed = new HashSet<>();

    /**
     * The statements that an unconfirmed description was connected to when its host's registration was read. If more
     * arrive, the registration is read again.
     */
    private final Map<String, Set<String>> connectedWhenRead = new HashMap<>();

    private final Set<String> withheld = new HashSet<>();

    /** @param listener called with a description that the reasoner has to read again */
    public Attribution(FactGroups facts, Consumer<String> listener) {
        this.facts = facts;
        this.listener = listener;
    }

    /** Notes that the tags of a description have changed. */
    public void changed(String description) {
        connectedWhenRead.remove(description);
        withheld.remove(description);
        if (facts.isWhole(description)) {
            unconfirmed.add(description);
        } else {
            unconfirmed.remove(description);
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
        editor.putOrRemove(description, statements, List::isEmpty);
        return editor.build();
    }

    public void sharedChanged() {
        shared = null;
    }

    private List<String> connectedTo(String description, int max) {
        shared = shared == null ? new NamedParts(facts.shared()) : shared;
        return shared.connectedTo(description, facts.of(description), max);
    }

    /**
     * Attributes the statements that digests confirm. Returns a tag of each description that needs the registration of
     * a host instead.
     */
    public List<String> guess() {
        Map<String, String> wanted = new HashMap<>();
        Map<List<String>, List<String>> equalParts = new HashMap<>();
        int wasted = 0;
        for (String description : List.copyOf(unconfirmed)) {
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
            Set<String> known = connectedWhenRead.get(description);
            if (known == null || (connected.size() <= SMALL_MAX && !known.containsAll(connected))) {
                owned.stream().filter(NamedParts::isType).findFirst().ifPresent(tag -> wanted.put(description, tag));
                if (known == null && wanted.containsKey(description) && withheld.add(description)) {
                    listener.accept(description);
                }
            }
        }
        unconfirmed = new HashSet<>(
                unconfirmed); // a hash set never shrinks its table, and each iteration would scan all of it
        return List.copyOf(wanted.values());
    }

    /** Attributes statements by the facts in the registration of one host. */
    public void learn(Collection<String> record) {
        NamedParts stated = new NamedParts(record);
        for (String tag : record) {
            String description = NamedParts.subjectOf(tag);
            if (NamedParts.isType(tag) && unconfirmed.contains(description)) {
                List<String> owned = facts.of(description);
                Optional<List<String>> found = NamedParts.ownAmong(description, owned, stated.all(description))
                        .or(() -> NamedParts.ownAmong(
                                description, owned, stated.connectedTo(description, owned, Integer.MAX_VALUE)));
                if (found.isPresent()) {
                    confirm(description, found.get());
                } else {
                    // The host has further plain tags about the parts, or the token may not read all of its tags. The
                    // statements are then treated as plain tags.
                    connectedWhenRead.put(description, Set.copyOf(connectedTo(description, SMALL_MAX)));
                    put(description, List.of());
                }
            }
        }
    }

    private void confirm(String description, List<String> statements) {
        unconfirmed.remove(description);
        connectedWhenRead.remove(description);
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

    /** Releases all withheld descriptions, because the reasoner no longer reads any shared statement. */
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
