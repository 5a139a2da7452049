// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import io.tagbahn.model.Degradable;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Diagnostics;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.RankedInstance;
import io.tagbahn.server.cluster.read.LookupResult;
import io.tagbahn.server.cluster.read.ReadGap;
import io.tagbahn.server.inference.MultiTermLookupResult;
import io.tagbahn.server.inference.PatternLookupResult;
import io.tagbahn.server.store.ContentHash;
import io.tagbahn.server.store.InstanceView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A result of a watched query, with the watch token that identifies it. */
public sealed interface WatchAnswer extends Degradable {

    /** Estimated memory overhead of an object, excluding its text. */
    long FIXED_BYTES = 64;

    /** Identifies the rows, the mark and the total of the result. Equal results have equal tokens on every node. */
    String token();

    /** Returns the nodes that produced the result. Changes on those nodes can change it. */
    Set<String> nodes();

    /** Returns the approximate memory size in bytes. */
    long bytes();

    /** Returns true if the result has no instance. */
    boolean isEmpty();

    /** Passes each row to an action, in the order of the result. */
    void forEachRow(Consumer<ResultRows.Row> action);

    /** Returns the instance of each row. */
    Stream<Instance> instances();

    /** Returns this result with only the rows at some positions. */
    WatchAnswer only(BitSet positions);

    /** Returns why the result says nothing and cannot be delivered; empty if it can. */
    default Optional<ReadGap> unknownBecause() {
        return Optional.empty();
    }

    /**
     * The result of an exact lookup.
     *
     * @param encodedBytesMax an upper bound on the size of its instances in a response
     */
    record Exact(LookupResult found, String token, long encodedBytesMax) implements WatchAnswer {

        Exact(LookupResult found, String token) {
            this(
                    found,
                    token,
                    found.peers().stream()
                            .flatMap(List::stream)
                            .mapToLong(InstanceView::encodedBytesMax)
                            .sum());
        }

        @Override
        public void forEachRow(Consumer<ResultRows.Row> action) {
            for (int group = 0; group < found.peers().size(); group++) {
                rows(group, group, found.peers().get(group), action);
            }
        }

        @Override
        public Stream<Instance> instances() {
            return found.peers().stream().flatMap(List::stream).map(InstanceView::instance);
        }

        @Override
        public WatchAnswer only(BitSet positions) {
            return new Exact(found.withPeers(selected(found.peers(), positions)), token);
        }

        @Override
        public boolean isEmpty() {
            return found.isEmpty();
        }

        @Override
        public DegradedReason degradedReason() {
            return found.degradedReason();
        }

        @Override
        public Set<String> nodes() {
            return found.nodes();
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
            return found.answered() || !found.isEmpty() ? Optional.empty() : found.gap();
        }
    }

    /** The result of a semantic query. */
    record Semantic(PatternLookupResult found, String token) implements WatchAnswer {

        @Override
        public void forEachRow(Consumer<ResultRows.Row> action) {
            for (int group = 0; group < found.found().size(); group++) {
                PatternLookupResult.Found each = found.found().get(group);
                rows(group, RowHash.mixed(0, each.match()), each.peers(), action);
            }
        }

        @Override
        public Stream<Instance> instances() {
            return found.found().stream().flatMap(each -> each.peers().stream()).map(InstanceView::instance);
        }

        @Override
        public WatchAnswer only(BitSet positions) {
            List<List<InstanceView>> peers = selected(
                    found.found().stream().map(PatternLookupResult.Found::peers).toList(), positions);
            List<PatternLookupResult.Found> matches = new ArrayList<>();
            for (int group = 0; group < peers.size(); group++) {
                if (!peers.get(group).isEmpty()) {
                    matches.add(new PatternLookupResult.Found(
                            found.found().get(group).match(), peers.get(group)));
                }
            }
            return new Semantic(
                    new PatternLookupResult(
                            matches,
                            found.ontologyVersion(),
                            found.degradedReason(),
                            found.diagnostics(),
                            found.nodes()),
                    token);
        }

        @Override
        public boolean isEmpty() {
            return found.found().isEmpty();
        }

        @Override
        public DegradedReason degradedReason() {
            return found.degradedReason();
        }

        @Override
        public Set<String> nodes() {
            return found.nodes();
        }

        @Override
        public long bytes() {
            long bytes = FIXED_BYTES;
            for (PatternLookupResult.Found each : found.found()) {
                bytes += FIXED_BYTES + 2L * each.match().tag().length() + WatchAnswer.bytes(each.peers());
                for (String axiom : each.match().explanation()) {
                    bytes += FIXED_BYTES + 2L * axiom.length();
                }
            }
            return bytes;
        }
    }

    /** The result of a query over several terms. */
    record Ranked(MultiTermLookupResult found, String token) implements WatchAnswer {

        @Override
        public void forEachRow(Consumer<ResultRows.Row> action) {
            found.result()
                    .instances()
                    .forEach(each -> action.accept(new ResultRows.Row(0, RowHash.of(each), each.instance())));
        }

        @Override
        public Stream<Instance> instances() {
            return found.result().instances().stream().map(RankedInstance::instance);
        }

        @Override
        public WatchAnswer only(BitSet positions) {
            QueryResult whole = found.result();
            QueryResult part = whole.withInstances(
                    positions.stream().mapToObj(whole.instances()::get).toList());
            return new Ranked(new MultiTermLookupResult(part, found.nodes(), found.bytes()), token);
        }

        @Override
        public boolean isEmpty() {
            return found.result().instances().isEmpty();
        }

        @Override
        public DegradedReason degradedReason() {
            return found.result().degradedReason();
        }

        @Override
        public Set<String> nodes() {
            return found.nodes();
        }

        @Override
        public long bytes() {
            return FIXED_BYTES + found.bytes();
        }
    }

    static WatchAnswer of(InstanceQuery query, MultiTermLookupResult found) {
        // All nodes of a cluster must compute the same token.
        long hash = query.hasModeOrRank() ? 4 : 3;
        for (RankedInstance each : found.result().instances()) {
            hash = RowHash.mixed(hash, each);
        }
        QueryResult result = found.result();
        return new Ranked(
                found,
                DeltaTokens.of(
                        withWarnings(hash, result.diagnostics()),
                        result.degradedReason(),
                        result.total() - result.instances().size()));
    }

    static WatchAnswer of(LookupResult found) {
        long hash = 1;
        for (List<InstanceView> peers : found.peers()) {
            hash = ContentHash.mixed(hash, hash(peers));
        }
        return new Exact(found, DeltaTokens.of(hash, found.degradedReason(), 0));
    }

    /** The token excludes most diagnostics and the ontology version, so changes to those do not wake readers. */
    static WatchAnswer of(PatternLookupResult found) {
        long hash = 2;
        for (PatternLookupResult.Found each : found.found()) {
            hash = ContentHash.mixed(RowHash.mixed(hash, each.match()), hash(each.peers()));
        }
        return new Semantic(found, DeltaTokens.of(withWarnings(hash, found.diagnostics()), found.degradedReason(), 0));
    }

    /** A new warning about a term wakes the readers, because they may get no other result for a long time. */
    private static long withWarnings(long before, List<String> diagnostics) {
        long hash = before;
        for (String warning : Diagnostics.from(diagnostics).termWarnings()) {
            hash = ContentHash.mixed(hash, ContentHash.of(warning));
        }
        return hash;
    }

    private static void rows(int group, long groupHash, List<InstanceView> peers, Consumer<ResultRows.Row> action) {
        for (InstanceView peer : peers) {
            long hash = ContentHash.mixed(groupHash, RowHash.of(peer.instance()));
            action.accept(new ResultRows.Row(group, hash, peer.instance()));
        }
    }

    /** Keeps the instances at some positions, which are counted across all groups. */
    private static List<List<InstanceView>> selected(List<List<InstanceView>> groups, BitSet positions) {
        List<List<InstanceView>> selected = new ArrayList<>();
        int first = 0;
        for (List<InstanceView> peers : groups) {
            selected.add(positions.get(first, first + peers.size()).stream()
                    .mapToObj(peers::get)
                    .toList());
            first += peers.size();
        }
        return selected;
    }

    private static long bytes(List<InstanceView> peers) {
        long bytes = FIXED_BYTES;
        for (InstanceView peer : peers) {
            bytes += FIXED_BYTES + peer.encodedBytesMax();
        }
        return bytes;
    }

    /** Hashes instances independently of their order. */
    private static long hash(List<InstanceView> peers) {
        List<Long> hashes = new ArrayList<>(peers.size());
        peers.forEach(peer -> hashes.add(RowHash.of(peer.instance())));
        Collections.sort(hashes);
        long hash = peers.size();
        for (long each : hashes) {
            hash = ContentHash.mixed(hash, each);
        }
        return hash;
    }
}
