// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.calls.EjectionConfig;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OutlierDetectorTest {

    private static final OutlierDetector.Stats GOOD = did(0, 10);

    private final OutlierDetector outliers = new OutlierDetector(EjectionConfig.defaults());

    private static OutlierDetector.Stats did(int failures, double latencyMillis) {
        return new OutlierDetector.Stats(100, failures, 1, 100, latencyMillis * 1e6);
    }

    private static List<OutlierDetector.Stats> with(int good, OutlierDetector.Stats... others) {
        List<OutlierDetector.Stats> records = new ArrayList<>(List.of(others));
        for (int i = 0; i < good; i++) {
            records.add(GOOD);
        }
        return records;
    }

    @Test
    void hostThatFailsMoreThanTheOthersIsFound() {
        assertThat(outliers.of(with(3, did(31, 10)), 0)).containsExactly(0);
        assertThat(outliers.of(with(3, did(30, 10)), 0)).isEmpty();
    }

    @Test
    void hostMuchSlowerThanEquallyNearHostsIsDetected() {
        assertThat(outliers.of(with(3, did(0, 51)), 0)).containsExactly(0);
        assertThat(outliers.of(with(3, did(0, 50)), 0)).isEmpty();
        OutlierDetector.Stats far = new OutlierDetector.Stats(100, 0, 3, 100, 200e6);
        assertThat(outliers.of(with(3, far), 0)).isEmpty();
    }

    @Test
    void slowerOfTwoHostsMayBeTheBaseline() {
        assertThat(outliers.of(with(1, did(0, 500)), 0)).isEmpty();
        assertThat(outliers.of(with(1, did(90, 10)), 0)).containsExactly(0);
    }

    @Test
    void hostsThatHoldLittleWeightDoNotSetTheNorm() {
        OutlierDetector.Stats canary = new OutlierDetector.Stats(100, 0, 1, 10, 1e6);
        assertThat(outliers.of(with(0, canary, canary, canary, did(40, 100)), 0))
                .isEmpty();
    }

    @Test
    void noOutlierIfAllHostsFail() {
        assertThat(outliers.of(with(0, did(90, 10), did(90, 10), did(95, 10)), 0))
                .isEmpty();
    }

    @Test
    void ejectionIsCappedAndTakesTheWorstFirst() {
        List<OutlierDetector.Stats> records = with(5, did(60, 10), did(90, 10), did(70, 10), did(80, 10));
        assertThat(outliers.of(records, 0)).containsExactly(1, 3, 2); // a third of nine
        assertThat(outliers.of(records, 2)).containsExactly(1);
        assertThat(outliers.of(records, 5)).isEmpty();
    }

    @Test
    void lastHostIsNeverEjected() {
        assertThat(outliers.of(with(0, did(100, 10)), 0)).isEmpty();
        OutlierDetector all = new OutlierDetector(EjectionConfig.defaults().withShareMax(1));
        assertThat(all.of(with(1, did(100, 10)), 0)).hasSize(1);
        assertThat(all.of(with(0, did(100, 10)), 1)).isEmpty();
    }

    @Test
    void hostWithFewCallsIsNotJudged() {
        OutlierDetector.Stats few = new OutlierDetector.Stats(9, 9, 1, 100, 0);
        assertThat(outliers.of(with(3, few), 0)).isEmpty();
    }
}
