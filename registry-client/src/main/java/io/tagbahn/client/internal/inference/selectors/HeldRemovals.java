// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.selectors;

import io.tagbahn.client.internal.inference.mirror.Lag;
import io.tagbahn.semantics.internal.description.OwnedIri;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Keeps tags that have left the catalog in the index and the graph until their replacements have arrived. The tags of
 * one registration arrive in any order, so a graph could otherwise have neither the former description of a host nor
 * its new one.
 *
 * <p>If the hosts of a description are known, their registrations name the replacements. Otherwise, the replacement is
 * another version of the same provider, or another statement with the same subject and predicate. Not thread-safe.
 */
final class HeldRemovals {

    /** The removed tags of one description, or a single other tag. */
    static final class Removal {
        final String subject;
        final Set<String> tags = new HashSet<>();
        final long sinceNanos;
        final boolean isDescription;

        /** Whether the registrations of the subject's hosts have been requested. */
        boolean hasAskedHosts;

        private final Key key;

        private Removal(Key key, String subject, long sinceNanos) {
            this.key = key;
            this.subject = subject;
            this.sinceNanos = sinceNanos;
            this.isDescription = OwnedIri.parse(key.id()).isPresent();
        }
    }

    /**
     * Identifies tags that come and go together.
     *
     * @param family what the tags have in common with their replacement
     * @param size the number of tags
     */
    private record Key(String id, String family, int size) {

        static Key of(String tag) {
            return OwnedIri.subjectOf(tag)
                    .map(owned -> new Key(owned.description(), owned.originalProvider(), owned.statements()))
                    .orElseGet(() -> new Key(
                            tag,
                            tag.startsWith("<") ? tag.substring(0, tag.indexOf('>', tag.indexOf('>') + 1)) : tag,
                            1));
        }
    }

    private record Arrival(int tags, long lastNanos) {}

    private final LongSupplier nanos;
    private final Map<Key, Removal> removals = new LinkedHashMap<>();

    /** The recent additions, by family. */
    private final Map<String, Map<Key, Arrival>> arrivals = new HashMap<>();

    HeldRemovals(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** Returns the description that owns a tag, or else the subject of a statement, or else the tag. */
    static String subjectOf(String tag) {
        return OwnedIri.subjectOf(tag)
                .map(OwnedIri::description)
                .orElseGet(() -> tag.startsWith("<") ? tag.substring(1, tag.indexOf('>')) : tag);
    }

    void added(String tag) {
        Key key = Key.of(tag);
        Removal removal = removals.get(key);
        if (removal == null || !removal.tags.remove(tag)) {
            arrivals.computeIfAbsent(key.family(), first -> new HashMap<>())
                    .merge(
                            key,
                            new Arrival(1, nanos.getAsLong()),
                            (before, now) -> new Arrival(before.tags() + 1, now.lastNanos()));
        } else if (removal.tags.isEmpty()) {
            removals.remove(key);
        }
    }

    void hold(String tag) {
        Key key = Key.of(tag);
        Optional.ofNullable(arrivals.get(key.family())).ifPresent(family -> family.remove(key));
        removals.computeIfAbsent(key, first -> new Removal(key, subjectOf(tag), nanos.getAsLong()))
                .tags
                .add(tag);
    }

    Collection<Removal> all() {
        return removals.values();
    }

    /**
     * Returns whether a complete replacement has arrived at about the time of a removal, and no other replacement is
     * still arriving.
     */
    boolean isReplaced(Removal removal) {
        return !isArriving(removal)
                && arrivalsFor(removal)
                        .anyMatch(arrival ->
                                removal.sinceNanos - arrival.getValue().lastNanos() < Lag.PATIENCE.toNanos());
    }

    /** Returns whether a replacement may still come. */
    boolean awaitsReplacement(Removal removal) {
        Duration patience = isArriving(removal) ? HostMove.STALLED_MAX : Lag.PATIENCE;
        return nanos.getAsLong() - removal.sinceNanos < patience.toNanos();
    }

    private boolean isArriving(Removal removal) {
        return arrivalsFor(removal)
                .anyMatch(
                        arrival -> arrival.getValue().tags() < arrival.getKey().size());
    }

    private Stream<Map.Entry<Key, Arrival>> arrivalsFor(Removal removal) {
        return arrivals.getOrDefault(removal.key.family(), Map.of()).entrySet().stream();
    }

    /** Ends the removals that need not wait, and returns their tags. */
    List<String> release(Predicate<Removal> mustWait) {
        List<String> released = new ArrayList<>();
        removals.values().removeIf(removal -> !mustWait.test(removal) && released.addAll(removal.tags));
        return released;
    }

    void forgetOldArrivals() {
        long nowNanos = nanos.getAsLong();
        arrivals.values()
                .forEach(family -> family.values()
                        .removeIf(arrival -> nowNanos - arrival.lastNanos() >= HostMove.STALLED_MAX.toNanos()));
        arrivals.values().removeIf(Map::isEmpty);
    }

    boolean isEmpty() {
        return removals.isEmpty();
    }
}
