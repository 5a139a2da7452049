// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.limits;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CacheBudgetTest {

    @ParameterizedTest
    @ValueSource(longs = {32, 256, 1_000, 65_536})
    void allCachesTogetherTakeAtMostThreeEighthsOfTheHeap(long heapMebibytes) {
        long heapBytes = heapMebibytes << 20;
        long[] shares = Arrays.stream(CacheBudget.values())
                .mapToLong(cache -> cache.bytesMax(heapBytes))
                .toArray();

        assertThat(Arrays.stream(shares).min().orElseThrow()).isPositive();
        assertThat(Arrays.stream(shares).sum()).isLessThanOrEqualTo(heapBytes / 8 * 3);
    }
}
