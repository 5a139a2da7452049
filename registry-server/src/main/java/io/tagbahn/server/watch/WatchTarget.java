// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import io.tagbahn.model.Locality;
import io.tagbahn.semantics.MatchQuery;
import java.util.List;
import java.util.Optional;

/** A watched query. Equal queries run once for all of their readers. */
public sealed interface WatchTarget {

    /** Estimated memory overhead per query and per entry, excluding the text. */
    long FIXED_BYTES = 256;

    /** Returns the approximate memory size in bytes, including the index entries. */
    long bytes();

    /**
     * An exact lookup of entries.
     *
     * @param entries in canonical spelling
     */
    record Entries(List<String> entries) implements WatchTarget {

        public Entries {
            entries = List.copyOf(entries);
        }

        @Override
        public long bytes() {
            long bytes = FIXED_BYTES;
            for (String entry : entries) {
                bytes += FIXED_BYTES + 2L * entry.length();
            }
            return bytes;
        }
    }

    /** A semantic query. */
    record Semantic(MatchQuery query, Optional<Locality> near) implements WatchTarget {

        @Override
        public long bytes() {
            return FIXED_BYTES + 4L * query.pattern().spelling().length();
        }
    }
}
