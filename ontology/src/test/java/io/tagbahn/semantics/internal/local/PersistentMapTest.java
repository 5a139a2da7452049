// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.semantics.internal.description.JudgedDescriptions;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PersistentMapTest {

    private static final long SEED = Long.getLong("incremental.seed", 1);
    private final Random random = new Random(SEED);

    @Test
    void behavesLikeACopiedHashMapWhileItGrowsAndShrinks() {
        PersistentMap<Long, Integer> map = PersistentMap.empty();
        Map<Long, Integer> expected = new HashMap<>();
        for (int step = 0; step < 300; step++) {
            Map<Long, Integer> before = new HashMap<>(expected);
            Set<Long> touched = new HashSet<>();
            PersistentMap.Editor<Long, Integer> editor = map.edit();
            for (int i = random.nextInt(100); i > 0; i--) {
                // The keys of the first kind all have the hash code 0.
                long key = random.nextInt(8) == 0 ? random.nextInt(40) * 0x100000001L : random.nextInt(600);
                touched.add(key);
                if (step % 100 < 30) {
                    editor.put(key, i % 3);
                    expected.put(key, i % 3);
                } else {
                    editor.remove(key);
                    expected.remove(key);
                }
            }

            PersistentMap<Long, Integer> next = editor.build();

            assertHolds(map, before);
            assertHolds(next, expected);
            Set<Long> different = new HashSet<>();
            next.forEachDifference(map, different::add);
            touched.removeIf(key -> Objects.equals(before.get(key), expected.get(key)));
            assertThat(different).as("seed %d", SEED).isEqualTo(touched);
            map = next;
        }
    }

    private static void assertHolds(PersistentMap<Long, Integer> map, Map<Long, Integer> expected) {
        Map<Long, Integer> found = new HashMap<>();
        Iterator<Integer> values = map.values();
        map.forEach((key, value) -> found.put(key, value.equals(values.next()) ? map.getOrDefault(key, -1) : -1));
        assertThat(found).as("seed %d", SEED).isEqualTo(expected).hasSize(map.size());
        assertThat(values).isExhausted();
    }

    @Test
    void countedFilterEqualsOneThatIsBuiltAfresh() {
        JudgedCounts counts = new JudgedCounts();
        for (int step = 0; step < 30; step++) {
            List<List<String>> namespaces = Stream.generate(() -> random.ints(random.nextInt(4_000), 0, 5_000)
                            .distinct()
                            .mapToObj(i -> "urn:provider:" + i)
                            .toList())
                    .limit(1 + random.nextInt(2))
                    .toList();

            assertThat(counts.update(
                            namespaces.stream().map(PersistentMap::setOf).toList()))
                    .as("seed %d", SEED)
                    .isEqualTo(
                            filterOf(namespaces.stream().flatMap(List::stream).toList()));
        }
    }

    private static JudgedDescriptions filterOf(List<String> descriptions) {
        long[] words = new long[JudgedDescriptions.wordsFor(descriptions.size())];
        descriptions.forEach(each ->
                JudgedDescriptions.bits(each, words.length).forEach(bit -> words[bit / Long.SIZE] |= 1L << bit));
        return new JudgedDescriptions(Arrays.stream(words).boxed().toList());
    }
}
