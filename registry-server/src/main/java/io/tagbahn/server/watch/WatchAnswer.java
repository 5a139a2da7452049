// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import io.tagbahn.model.Degradable;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.Match;
import io.tagbahn.model.RankedInstance;
import io.tagbahn.model.TermMatch;
import io.tagbahn.server.cluster.read.LookupResult;
import io.tagbahn.server.cluster.read.ReadGap;
import io.tagbahn.server.inference.QueryLookupResult;
import io.tagbahn.server.inference.SemanticLookupResult;
import io.tagbahn.server.store.ContentHash;
import io.tagbahn.server.store.InstanceView;
import io.tagbahn.text.TermWarnings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A result of a watched query, with the watch token that identifies it. */
public sealed interface WatchAnswer extends Degradable {

    /** Estimated memory overhead of an object, excluding its text. */
    long FIXED_BYTES = 64;

    /** Returns a hash of the result. Equal results have equal tokens on every node. */
    String token();

    /** Returns the nodes that produced the result. Changes on those nodes can change it. */
    Set<String> by();

    /** Returns the approximate memory size in bytes. */
    long bytes();

    /** Returns true if the result has no instance. */
    boolean isEmpty();

    /** Returns why the result says nothing and cannot be delivered; empty if it can. */
    default Optional<ReadGap> unknownBecause() {
        return Optional.empty();
    }

    /** The result of an exact lookup. */
    record Exact(LookupResult found, String token) implements WatchAnswer {

        @Override
        public boolean isEmpty() {
            return found.isEmpty();
        }

        @Override
        public DegradedReason degradedReason() {
            return found.degradedReason();
        }

        @Override
        public Set<String> by() {
            return found.by();
        }

        @Override
        public long bytes() {
            long bytes = FIXED_BYTES;
            for (List<InstanceView> peers : found.peers()) {
                bytes += WatchAnswer.bytes(peers);
            }
            return bytes;
        }

        @Override
        public Optional<ReadGap> unknownBecause() {
            return found.answered() ? Optional.empty() : found.gap();
        }
    }

    /** The result of a semantic query. */
    record Semantic(SemanticLookupResult found, String token) implements WatchAnswer {

        @Override
        public boolean isEmpty() {
            return found.found().isEmpty();
        }

        @Override
        public DegradedReason degradedReason() {
            return found.degradedReason();
        }

        @Override
        public Set<String> by() {
            return found.by();
        }

        @Override
        public long bytes() {
            long bytes = FIXED_BYTES;
            for (SemanticLookupResult.Found each : found.found()) {
                bytes += FIXED_BYTES + 2L * each.match().tag().length() + WatchAnswer.bytes(each.peers());
                for (String axiom : each.match().explanation()) {
                    bytes += FIXED_BYTES + 2L * axiom.length();
                }
            }
            return bytes;
        }
    }

    /** The result of a query over several terms. */
    record Ranked(QueryLookupResult found, String token) implements WatchAnswer {
        @Override
        public boolean isEmpty() {
            return found.result().instances().isEmpty();
        }

        @Override
        public DegradedReason degradedReason() {
            return found.result().degradedReason();
        }

        @Override
        public Set<String> by() {
            return found.by();
        }

        @Override
        public long bytes() {
            return FIXED_BYTES + found.bytes();
        }
    }

    /** The token excludes the total, so changes beyond the query's limit do not wake readers. */
    static WatchAnswer of(InstanceQuery query, QueryLookupResult found) {
        // An older node ignores the mode and the rank. Its token must differ, so that it answers and the reader
        // notices.
        long hash = query.hasModeOrRank() ? 4 : 3;
        for (RankedInstance each : found.result().instances()) {
            hash = ContentHash.mixed(hash, hash(each.instance()));
            if (each.score().isPresent()) {
                hash = ContentHash.mixed(
                        hash, Double.doubleToLongBits(each.score().getAsDouble()));
            }
            for (TermMatch match : each.matches()) {
                hash = ContentHash.mixed(hash, ContentHash.of(match.term()));
                hash = hash(hash, new Match(match.tag(), match.degree(), match.distance(), match.explanation()));
            }
        }
        return new Ranked(found, token(withWarnings(hash, found.result().diagnostics())));
    }

    static WatchAnswer of(LookupResult found) {
        long hash = 1;
        for (List<InstanceView> peers : found.peers()) {
            hash = ContentHash.mixed(hash, hash(peers));
        }
        return new Exact(found, token(hash));
    }

    /** The token excludes most diagnostics and the ontology version, so changes to those do not wake readers. */
    static WatchAnswer of(SemanticLookupResult found) {
        long hash = 2;
        for (SemanticLookupResult.Found each : found.found()) {
            hash = ContentHash.mixed(hash(hash, each.match()), hash(each.peers()));
        }
        return new Semantic(found, token(withWarnings(hash, found.diagnostics())));
    }

    /** A new warning about a term wakes the readers, because they may get no other result for a long time. */
    private static long withWarnings(long before, List<String> diagnostics) {
        long hash = before;
        for (String warning : TermWarnings.among(diagnostics)) {
            hash = ContentHash.mixed(hash, ContentHash.of(warning));
        }
        return hash;
    }

    private static long bytes(List<InstanceView> peers) {
        long bytes = FIXED_BYTES;
        for (InstanceView peer : peers) {
            bytes += FIXED_BYTES + peer.encodedBytesMax();
        }
        return bytes;
    }

    private static long hash(long before, Match match) {
        long hash = ContentHash.mixed(before, ContentHash.of(match.tag()));
        hash = ContentHash.mixed(hash, ContentHash.of(match.degree().name()));
        hash = ContentHash.mixed(hash, match.distance());
        for (String axiom : match.explanation()) {
            hash = ContentHash.mixed(hash, ContentHash.of(axiom));
        }
        return hash;
    }

    private static long hash(Instance instance) {
        long hash = ContentHash.of(instance);
        return instance.namespace().isDefault()
                ? hash
                : ContentHash.mixed(hash, ContentHash.of(instance.namespace().name()));
    }

    /** Hashes instances independently of their order. */
    private static long hash(List<InstanceView> peers) {
        List<Long> hashes = new ArrayList<>(peers.size());
        peers.forEach(peer -> hashes.add(hash(peer.instance())));
        Collections.sort(hashes);
        long hash = peers.size();
        for (long each : hashes) {
            hash = ContentHash.mixed(hash, each);
        }
        return hash;
    }

    private static String token(long hash) {
        return "w" + Long.toUnsignedString(hash, Character.MAX_RADIX);
    }
}
