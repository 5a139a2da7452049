// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Locality;
import io.tagbahn.server.store.ContentHash;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** What a node remembers of a result in order to compute a {@link Delta} from it. Immutable. */
final class ResultRows {

    /**
     * An instance at one place in a result.
     *
     * @param group the position of the tag or match that lists the instance
     * @param hash covers everything that a response says about the row
     */
    record Row(int group, long hash, InstanceId id, Locality locality) {
        Row(int group, long hash, Instance instance) {
            this(group, hash, instance.id(), instance.locality());
        }
    }

    private final List<Row> rows = new ArrayList<>();
    private final String token;
    private final long bytes;

    ResultRows(WatchAnswer result) {
        result.forEachRow(rows::add);
        long hash = rows.size();
        long size = 4 * WatchAnswer.FIXED_BYTES;
        for (Row row : rows) {
            hash = ContentHash.mixed(hash, row.hash());
            size += 2 * WatchAnswer.FIXED_BYTES + row.id().value().length();
        }
        this.token = DeltaTokens.ofRows(result, hash);
        this.bytes = size;
    }

    /** Identifies these rows in this order. */
    String token() {
        return token;
    }

    /** Returns the approximate memory size in bytes. */
    long bytes() {
        return bytes;
    }

    int size() {
        return rows.size();
    }

    Row get(int position) {
        return rows.get(position);
    }

    /** Returns the positions of the rows in the order of a response: nearest first within each match. */
    int[] order(Optional<Locality> near) {
        IntStream positions = IntStream.range(0, rows.size());
        if (near.isEmpty()) {
            return positions.toArray();
        }
        int[] distances = rows.stream()
                .mapToInt(row -> near.get().distanceTo(row.locality()))
                .toArray();
        return positions
                .boxed()
                .sorted(Comparator.<Integer>comparingInt(
                                position -> rows.get(position).group())
                        .thenComparingInt(position -> distances[position]))
                .mapToInt(Integer::intValue)
                .toArray();
    }
}
