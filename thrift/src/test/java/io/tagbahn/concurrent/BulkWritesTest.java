// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.InstanceId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class BulkWritesTest {

    @Test
    void onlySmallWritesWidenTheWindow() {
        List<Integer> inFlight = writesInFlight(Duration.ofNanos(100_000));

        assertThat(inFlight).contains(256).allMatch(count -> count <= 256);
        assertThat(inFlight.subList(2_000, 3_000)).containsOnly(32);
    }

    @Test
    void slowNodesKeepTheNarrowWindow() {
        assertThat(writesInFlight(Duration.ofMillis(10))).allMatch(count -> count <= 32);
    }

    /** Returns the count at the start of each write. The first 2,000 of 3,000 writes are small. */
    private static List<Integer> writesInFlight(Duration perWrite) {
        List<Integer> items = IntStream.range(0, 3_000).boxed().toList();
        List<Integer> written = new ArrayList<>();
        List<Integer> inFlight = new ArrayList<>();

        BulkWrites.run(
                items,
                item -> item < 2_000,
                () -> written.size() * perWrite.toNanos(),
                item -> new InstanceId("id-" + item),
                item -> {
                    inFlight.add(item + 1 - written.size());
                    return CompletableFuture.completedFuture(item);
                },
                (_, result) -> written.add(result));

        assertThat(written).isEqualTo(items);
        return inFlight;
    }
}
