// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import io.tagbahn.model.Instance;
import io.tagbahn.model.Match;
import io.tagbahn.model.RankedInstance;
import io.tagbahn.model.TermMatch;
import io.tagbahn.server.store.ContentHash;

/** Hashes of the parts of a result. Watch tokens are made of them, so they are the same on every node. */
final class RowHash {

    private RowHash() {}

    static long of(Instance instance) {
        long hash = ContentHash.of(instance);
        return instance.namespace().isDefault()
                ? hash
                : ContentHash.mixed(hash, ContentHash.of(instance.namespace().name()));
    }

    /** Hashes every field, including those whose change alone wakes no reader. */
    static long of(RankedInstance ranked) {
        long hash = mixed(ranked.preferred(), ranked);
        for (TermMatch match : ranked.matches()) {
            hash = ContentHash.mixed(hash, ContentHash.of(match.ancestor().orElse("")));
            hash = ContentHash.mixed(hash, Double.doubleToLongBits(match.share().orElse(Double.NaN)));
        }
        return hash;
    }

    static long mixed(long before, Match match) {
        long hash = ContentHash.mixed(before, ContentHash.of(match.tag()));
        hash = ContentHash.mixed(hash, ContentHash.of(match.degree().name()));
        hash = ContentHash.mixed(hash, match.distance());
        for (String axiom : match.explanation()) {
            hash = ContentHash.mixed(hash, ContentHash.of(axiom));
        }
        return hash;
    }

    static long mixed(long before, RankedInstance ranked) {
        long hash = ContentHash.mixed(before, of(ranked.instance()));
        if (ranked.score().isPresent()) {
            hash = ContentHash.mixed(
                    hash, Double.doubleToLongBits(ranked.score().getAsDouble()));
        }
        for (TermMatch match : ranked.matches()) {
            hash = ContentHash.mixed(hash, ContentHash.of(match.term()));
            hash = mixed(hash, new Match(match.tag(), match.degree(), match.distance(), match.explanation()));
        }
        return hash;
    }
}
