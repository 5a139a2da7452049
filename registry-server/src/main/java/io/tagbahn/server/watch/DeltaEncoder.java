// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import io.tagbahn.model.InstanceId;
import io.tagbahn.server.store.Utf8;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Computes the changes that lead to one result, each once for all readers. Confined to the {@link WatchHub} thread. */
final class DeltaEncoder {

    /** The cache holds this much plus twice the size of the result, so the limit on results also bounds the caches. */
    private static final int CACHE_BYTES_MIN = 8 << 10;

    /** The estimated size of a cache entry with an empty change. */
    private static final int ENTRY_BYTES = 384;

    /** The estimated size of a range, row, id or tag in a change. The instances are shared with the result. */
    private static final int ELEMENT_BYTES = 32;

    /** What a delta saves for each row that it does not repeat, at least. */
    private static final int ROW_BYTES_MIN = 100;

    private static final int ID_OVERHEAD_BYTES = 4;

    private record Key(String base, DeltaRequest request) {}

    private final WatchAnswer result;
    private final ResultRows rows;
    private final Map<Key, Optional<WatchHub.Change>> cached = new HashMap<>();
    private long cacheBytesLeft;

    DeltaEncoder(WatchAnswer result) {
        this.result = result;
        this.rows = new ResultRows(result);
        this.cacheBytesLeft = CACHE_BYTES_MIN + 2 * result.bytes();
    }

    ResultRows rows() {
        return rows;
    }

    /** Returns the change since an earlier result, or empty if the whole result is no larger. */
    Optional<WatchHub.Change> since(ResultRows base, DeltaRequest request) {
        Key key = new Key(base.token(), request);
        if (cached.containsKey(key)) {
            return cached.get(key);
        }
        Optional<WatchHub.Change> change = compute(base, request);
        // A full cache keeps its entries. Localities recur in turn, so eviction would make every lookup miss.
        if (cacheBytesLeft > 0) {
            cached.put(key, change);
            cacheBytesLeft -= ENTRY_BYTES
                    + ELEMENT_BYTES * change.map(DeltaEncoder::elements).orElse(0L);
        }
        return change;
    }

    private static long elements(WatchHub.Change change) {
        Delta delta = change.delta();
        long sentRows = delta.ranges().stream()
                .mapToLong(range -> (long) range.start() + range.count() - delta.baseRows())
                .reduce(0, Math::max);
        int tags = change.rows() instanceof WatchAnswer.Exact exact
                ? exact.found().peers().size()
                : 0;
        return sentRows + tags + delta.ranges().size() + delta.removed().size();
    }

    private Optional<WatchHub.Change> compute(ResultRows base, DeltaRequest request) {
        Map<Long, Integer> unused = new HashMap<>(2 * base.size());
        int[] baseOrder = base.order(request.near());
        for (int position = 0; position < baseOrder.length; position++) {
            unused.put(base.get(baseOrder[position]).hash(), position);
        }
        BitSet sent = new BitSet();
        int nextSent = base.size();
        int[] order = rows.order(request.near());
        int[] sources = new int[order.length];
        for (int position = 0; position < order.length; position++) {
            Integer known = unused.remove(rows.get(order[position]).hash());
            sent.set(order[position], known == null);
            sources[position] = known == null ? nextSent++ : known;
        }
        List<String> removed = absent(unused.values().stream()
                .sorted()
                .map(position -> base.get(baseOrder[position]).id())
                .toList());
        long savedBytes = (long) ROW_BYTES_MIN * (rows.size() - sent.cardinality());
        if (savedBytes
                <= removed.stream()
                        .mapToLong(id -> ID_OVERHEAD_BYTES + Utf8.length(id))
                        .sum()) {
            return Optional.empty();
        }
        Delta delta = new Delta(DeltaTokens.forReader(base, request), base.size(), ranges(sources), removed);
        return Optional.of(new WatchHub.Change(delta, result.only(sent)));
    }

    /** Returns those of the ids that no row of the result has. */
    private List<String> absent(List<InstanceId> candidates) {
        Set<InstanceId> ids = new LinkedHashSet<>(candidates);
        for (int position = 0; position < rows.size() && !ids.isEmpty(); position++) {
            ids.remove(rows.get(position).id());
        }
        return ids.stream().map(InstanceId::value).toList();
    }

    /** Joins consecutive positions. */
    private static List<Delta.Range> ranges(int[] positions) {
        List<Delta.Range> ranges = new ArrayList<>();
        int first = 0;
        for (int next = 1; next <= positions.length; next++) {
            if (next == positions.length || positions[next] != positions[next - 1] + 1) {
                ranges.add(new Delta.Range(positions[first], next - first));
                first = next;
            }
        }
        return ranges;
    }
}
