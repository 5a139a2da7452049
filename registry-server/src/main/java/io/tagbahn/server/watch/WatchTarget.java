// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Selector;
import io.tagbahn.model.Where;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.closure.ConceptHistory.LastMeaning;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.inference.MeaningSince;
import io.tagbahn.server.inference.Visibility;
import java.util.List;
import java.util.stream.Stream;

/** A watched query, as one kind of caller sees it. Equal queries run once for all of their readers. */
public sealed interface WatchTarget {

    /** Estimated memory overhead per query and per entry, excluding the text. */
    long FIXED_BYTES = 256;

    /** Returns the approximate memory size in bytes, including the index entries. */
    long bytes();

    /** Returns what the readers may see, and in which namespaces they look. */
    Visibility visibility();

    /** Returns the changes of the ontologies that the terms outlive. */
    default MeaningSince since() {
        return MeaningSince.NOW;
    }

    /** Returns the terms that the ontologies give a meaning. An exact lookup has none. */
    default List<String> terms() {
        return List.of();
    }

    /** Returns the last meanings of the terms that have become unknown or ambiguous since the watch began. */
    default List<LastMeaning> kept(TermClosure closure) {
        return List.of();
    }

    /** Returns the namespace of the readers. */
    default Namespace namespace() {
        return visibility().namespace();
    }

    /**
     * An exact lookup of entries.
     *
     * @param entries in canonical spelling
     * @param where selects the instances
     */
    record Entries(List<String> entries, Where where, Visibility visibility) implements WatchTarget {
        public Entries(List<String> entries) {
            this(entries, Where.NONE, Visibility.ALL);
        }

        public Entries {
            entries = List.copyOf(entries);
        }

        @Override
        public long bytes() {
            long bytes = FIXED_BYTES + WatchTarget.bytes(where);
            for (String entry : entries) {
                bytes += FIXED_BYTES + 2L * entry.length();
            }
            return bytes;
        }
    }

    /** A semantic query. */
    record Semantic(MatchQuery query, Selector selector, Visibility visibility, MeaningSince since)
            implements WatchTarget {

        public Semantic(MatchQuery query) {
            this(query, Selector.NONE, Visibility.ALL, MeaningSince.NOW);
        }

        @Override
        public List<String> terms() {
            return List.of(query.pattern().spelling());
        }

        @Override
        public List<LastMeaning> kept(TermClosure closure) {
            return since.kept(query.pattern().spelling(), closure).stream().toList();
        }

        @Override
        public long bytes() {
            return WatchTarget.bytes(Stream.concat(Stream.of(query.pattern().spelling()), selector.entries().stream()))
                    + WatchTarget.bytes(selector.where());
        }
    }

    /** A query over several terms. */
    record Query(InstanceQuery query, Visibility visibility, MeaningSince since) implements WatchTarget {

        /** Returns all terms of a query. */
        public static List<String> terms(InstanceQuery query) {
            return Stream.of(query.all(), query.any(), query.not(), query.prefer())
                    .flatMap(List::stream)
                    .toList();
        }

        @Override
        public List<String> terms() {
            return terms(query);
        }

        @Override
        public List<LastMeaning> kept(TermClosure closure) {
            return terms(query).stream()
                    .flatMap(term -> since.kept(term, closure).stream())
                    .toList();
        }

        @Override
        public long bytes() {
            return FIXED_BYTES + WatchTarget.bytes(terms(query).stream()) + WatchTarget.bytes(query.where());
        }
    }

    private static long bytes(Where where) {
        return bytes(where.conditions().entrySet().stream().map(Object::toString));
    }

    private static long bytes(Stream<String> texts) {
        return texts.mapToLong(text -> FIXED_BYTES + 4L * text.length()).sum();
    }
}
