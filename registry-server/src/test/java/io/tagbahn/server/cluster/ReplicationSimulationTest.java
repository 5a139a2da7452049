// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Simulates whole clusters. {@code -Dcluster.seeds=N} runs N seeds instead of a few, starting after
 * {@code -Dcluster.seed=S}.
 */
@Tag("slow")
class ReplicationSimulationTest {

    private static final int SEEDS = 8;

    static List<Long> seeds() {
        long first = Long.getLong("cluster.seed", 0);
        List<Long> seeds = new ArrayList<>();
        for (long seed = 1; seed <= Long.getLong("cluster.seeds", SEEDS); seed++) {
            seeds.add(first + seed);
        }
        return seeds;
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void nothingIsLostOrResurrectedAndReplicasAgree(long seed) {
        new RandomScenario(seed).live();
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void responsesAreCorrectFromStartup(long seed) {
        new RandomScenario(seed).beginAtOnce();
    }

    @Test
    void sameSeedGivesTheSameRun() {
        RandomScenario one = new RandomScenario(7);
        RandomScenario other = new RandomScenario(7);
        one.live();
        other.live();
        assertThat(one.course()).isEqualTo(other.course());
    }
}
