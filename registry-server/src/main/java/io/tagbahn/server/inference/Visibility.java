// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.model.Diagnostics;
import io.tagbahn.model.Namespace;
import io.tagbahn.server.cluster.read.LookupResult;
import io.tagbahn.server.store.InstanceView;
import java.util.List;
import java.util.stream.IntStream;

/** Decides which results of a lookup a caller may see. Watches whose visibilities are equal share their results. */
public interface Visibility {

    Visibility ALL = (entry, peers) -> peers;

    /**
     * Returns the instances that the caller may find under a tag or service name, as it may see them.
     *
     * @param entry the plain spelling, not a store key
     * @param peers the stored instances under that entry in {@link #namespace}
     */
    List<InstanceView> visible(String entry, List<InstanceView> peers);

    /** Returns the result of a lookup of the entries, as the caller may see it. */
    default LookupResult visible(List<String> entries, LookupResult found) {
        if (!isLimited() && namespace().isDefault()) {
            return found;
        }
        return found.withPeers(IntStream.range(0, entries.size())
                .mapToObj(i -> visible(entries.get(i), found.peers().get(i)))
                .toList());
    }

    /** Returns the matches that the caller may see. A limited caller gets only the diagnostics about its terms, because others name near misses. */
    default PatternLookupResult visible(PatternLookupResult found) {
        if (!isLimited() && namespace().isDefault()) {
            return found;
        }
        List<PatternLookupResult.Found> matches = found.found().stream()
                .map(each -> new PatternLookupResult.Found(
                        each.match(), visible(each.match().tag(), each.peers())))
                .filter(each -> !each.peers().isEmpty())
                .toList();
        return new PatternLookupResult(
                matches,
                found.ontologyVersion(),
                found.degradedReason(),
                isLimited() ? Diagnostics.from(found.diagnostics()).termWarnings() : found.diagnostics(),
                found.nodes(),
                found.retagged());
    }

    /** Returns the namespace in which the caller looks. */
    default Namespace namespace() {
        return Namespace.DEFAULT;
    }

    /** Returns the caller's view of each namespace that {@link Fallback} tries after this one. */
    default List<Visibility> fallback() {
        return List.of();
    }

    /** Returns true if anything may be hidden. */
    default boolean isLimited() {
        return false;
    }
}
