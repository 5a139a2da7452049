// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.impact;

import io.tagbahn.model.Namespace;
import io.tagbahn.model.OntologyImpact;
import io.tagbahn.model.OntologyImpact.Affected;
import io.tagbahn.model.OntologyImpact.Change;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Collects the changes of one report. It hides what the caller may not read, and keeps only the most important. */
final class Findings {

    static final int CHANGES_MAX = 200;
    static final int CHARS_MAX = 512 << 10;
    private static final int HARMS_MAX = 3;

    /** Causes come before their consequences. */
    private static final List<String> KINDS = List.of(
            Change.CONCEPT_REMOVED,
            Change.NAME_AMBIGUOUS,
            Change.SERVICES_LOST,
            Change.REGISTRATION_DENIED,
            Change.SHAPE_VIOLATED,
            Change.WATCH_CHANGED,
            Change.LOOKUP_CHANGED,
            Change.SERVICES_GAINED);

    private static final Set<String> LOSSES =
            Set.of(Change.CONCEPT_REMOVED, Change.NAME_AMBIGUOUS, Change.SERVICES_LOST);

    private record Section(boolean breaking, String kind) {}

    private final Predicate<Namespace> isReadable;
    private final Map<Section, List<Change>> sections =
            new TreeMap<>(Comparator.comparing((Section section) -> !section.breaking())
                    .thenComparingInt(section -> KINDS.indexOf(section.kind())));
    private final Set<String> gaps = new LinkedHashSet<>();
    private final Set<String> harms = new LinkedHashSet<>();
    private boolean breaking;
    private boolean hasLosses;
    private int visible;
    private int hidden;

    Findings(Predicate<Namespace> isReadable) {
        this.isReadable = isReadable;
    }

    boolean shows(Namespace namespace) {
        return isReadable.test(namespace);
    }

    void add(Change change) {
        breaking |= change.breaking();
        hasLosses |= LOSSES.contains(change.kind());
        if (!change.namespace().map(Namespace::new).map(this::shows).orElse(true)) {
            // A count of safe changes would tell the caller which services run in the other namespaces.
            hidden += change.breaking() ? 1 : 0;
            return;
        }
        visible++;
        List<Change> section =
                sections.computeIfAbsent(new Section(change.breaking(), change.kind()), first -> new ArrayList<>());
        if (section.size() < CHANGES_MAX) {
            section.add(change);
        }
    }

    /** Notes a change as a harm. */
    void addHarm(Change change) {
        change.namespace()
                .ifPresentOrElse(
                        name -> addHarm(new Namespace(name), change.summary()), () -> addHarm(change.summary()));
    }

    /** Notes, as a sentence, a harm in a namespace. */
    void addHarm(Namespace namespace, String harm) {
        if (!shows(namespace)) {
            addHarm("It harms callers or services in a namespace that you may not read.");
        } else {
            addHarm(namespace.equals(Namespace.DEFAULT) ? harm : "[" + namespace + "] " + harm);
        }
    }

    /** Notes, as a sentence, a harm that belongs to no namespace. */
    void addHarm(String harm) {
        if (harms.size() < HARMS_MAX) {
            harms.add(harm);
        }
    }

    /** Returns true if a name no longer gives an answer that it gives today, whether or not a caller is known to ask. */
    boolean hasLosses() {
        return hasLosses;
    }

    /** Notes, as a sentence, something that could not be checked. */
    void addGap(String gap) {
        gaps.add(gap);
    }

    Assessment report() {
        List<Change> changes = new ArrayList<>();
        long chars = 0;
        for (Change change : sections.values().stream()
                .flatMap(List::stream)
                .limit(CHANGES_MAX)
                .toList()) {
            chars += chars(change);
            if (chars <= CHARS_MAX) {
                changes.add(change);
            }
        }
        return new Assessment(
                new OntologyImpact(
                        breaking || !gaps.isEmpty(), changes, visible - changes.size(), hidden, List.copyOf(gaps)),
                List.copyOf(harms));
    }

    private static long chars(Change change) {
        Affected affected = change.affected();
        Stream<String> texts = Stream.of(
                        change.concept(),
                        change.query(),
                        Optional.of(change.summary()),
                        change.remedy(),
                        change.renamedTo())
                .flatMap(Optional::stream);
        Stream<String> names = Stream.of(affected.services(), affected.tokens(), affected.watches(), affected.callers())
                .flatMap(List::stream);
        return Stream.concat(texts, names).mapToLong(String::length).sum();
    }
}
