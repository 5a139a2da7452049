// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.SimulatedCluster;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
final class HotKeysTest {

    private static final int HOT_PER_SECOND = 200;

    private final HotKeys hot = new HotKeys(HOT_PER_SECOND);
    private long nowNanos = 5;

    /** Looks up the entries in turn, at the given rate, for the given time. */
    private void ask(int perSecond, int seconds, String... entries) {
        for (int i = 0; i < perSecond * seconds; i++) {
            nowNanos += TimeUnit.SECONDS.toNanos(1) / perSecond;
            hot.isHot(entries[i % entries.length], nowNanos);
        }
    }

    @Test
    void frequentKeyIsHot() {
        ask(2 * HOT_PER_SECOND, 3, "a");
        assertThat(hot.isHot("a", nowNanos)).isTrue();
        assertThat(hot.isHot("b", nowNanos)).isFalse();
    }

    @Test
    void nothingIsHotWhenDisabled() {
        HotKeys never = new HotKeys(0);
        for (int i = 0; i < 3_000; i++) {
            nowNanos += TimeUnit.MILLISECONDS.toNanos(1);
            assertThat(never.isHot("a", nowNanos)).isFalse();
        }
    }

    @Test
    void rareKeyIsNotHot() {
        ask(HOT_PER_SECOND / 2, 3, "a");
        assertThat(hot.isHot("a", nowNanos)).isFalse();
    }

    @Test
    void keyCoolsDownWhenTrafficMoves() {
        ask(2 * HOT_PER_SECOND, 3, "a");
        ask(2 * HOT_PER_SECOND, 3, "b");
        assertThat(hot.isHot("a", nowNanos)).isFalse();
        assertThat(hot.isHot("b", nowNanos)).isTrue();
    }

    @Test
    void hotKeyIsFoundAmongMoreKeysThanCounters() {
        int others = 100 * HotKeys.COUNTERS_MAX;
        int rate = 40 * HOT_PER_SECOND;
        for (int i = 0; i < 3 * rate; i++) {
            nowNanos += TimeUnit.SECONDS.toNanos(1) / rate;
            // A period that does not align with the sampling.
            hot.isHot(i % 7 == 0 ? "a" : "other-" + i % others, nowNanos);
        }
        assertThat(hot.isHot("a", nowNanos)).isTrue();
        assertThat(hot.isHot("other-1", nowNanos)).isFalse();
    }

    @Test
    void hotKeyTakesACounterFromRareKeys() {
        hot.isHot("first", nowNanos);
        // Within one second, other entries take all counters before this one is first looked up.
        for (int i = 0; i < HotKeys.COUNTERS_MAX * HotKeys.SAMPLED; i++) {
            hot.isHot("other-" + i / HotKeys.SAMPLED, nowNanos);
        }
        for (int i = 0; i < 4 * HOT_PER_SECOND; i++) {
            hot.isHot("a", nowNanos);
        }
        nowNanos += TimeUnit.SECONDS.toNanos(1);
        for (int i = 0; i < HotKeys.SAMPLED; i++) {
            hot.isHot("b", nowNanos);
        }
        assertThat(hot.isHot("a", nowNanos)).isTrue();
        assertThat(hot.isHot("other-5", nowNanos)).isFalse();
    }

    @Test
    void allOwnersInAClusterShareTheReadsOfAHotEntry() {
        SimulatedCluster cluster = new SimulatedCluster(1, 3);
        cluster.startAll(5);
        cluster.delayNanosMax = SimulatedCluster.MILLI / 2;
        List<String> owners = cluster.running().get(0).cluster.view().owners("books");
        Cluster asking = cluster.running().stream()
                .filter(node -> !owners.contains(node.id))
                .findFirst()
                .orElseThrow()
                .cluster;

        assertThat(answersByNode(cluster, asking, 50)).containsOnlyKeys(owners.get(0));
        assertThat(answersByNode(cluster, asking, 2_000))
                .containsOnlyKeys(owners)
                .allSatisfy((node, answers) -> assertThat(answers).isGreaterThan(5_500));
    }

    /** Counts responses per node over ten seconds. */
    private static Map<String, Integer> answersByNode(SimulatedCluster cluster, Cluster asking, int perSecond) {
        Map<String, Integer> answers = new HashMap<>();
        for (int i = 0; i < 10 * perSecond; i++) {
            asking.find(List.of("books"), cluster.deadline())
                    .thenAccept(found -> found.nodes().forEach(node -> answers.merge(node, 1, Integer::sum)));
            cluster.run(Duration.ofSeconds(1).dividedBy(perSecond));
        }
        return answers;
    }
}
