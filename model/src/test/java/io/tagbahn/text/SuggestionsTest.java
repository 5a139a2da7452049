// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class SuggestionsTest {

    private static final long SEED = Long.getLong("suggestions.seed", 1);

    @Test
    void agreesWithTheFullMatrixOfEdits() {
        Random random = new Random(SEED);
        for (int round = 0; round < 2_000; round++) {
            String typed = word(random);
            List<String> candidates =
                    Stream.generate(() -> word(random)).limit(30).toList();
            List<String> expected = candidates.stream()
                    .distinct()
                    .filter(candidate -> edits(typed, candidate) <= Math.min(3, typed.length() / 3))
                    .sorted(Comparator.comparingInt(candidate -> edits(typed, candidate)))
                    .limit(3)
                    .toList();

            assertThat(new Suggestions(candidates).closest(typed, 3))
                    .as("seed %d: %s among %s", SEED, typed, candidates)
                    .isEqualTo(expected);
        }
    }

    @Test
    void ignoresLetterCase() {
        Suggestions suggestions = new Suggestions(List.of("Wallet", "CardPayment", "Payment"));

        assertThat(suggestions.closest("PAYMNET", 3)).containsExactly("Payment");
        assertThat(suggestions.containing("pay", 3)).containsExactly("CardPayment", "Payment");
    }

    @Test
    void stopsComparingAtTheLimitOfWork() {
        String typed = "a" + "xy".repeat(100) + "0123";
        String meant = "a" + "xy".repeat(100) + "0124";
        List<String> candidates = new ArrayList<>(IntStream.range(0, Suggestions.ALIGNED_CHARS_MAX / 100)
                .mapToObj(i -> "b" + "xy".repeat(100) + Integer.toString(i + 256, 4))
                .filter(candidate -> edits(typed, candidate) > 1)
                .toList());
        candidates.add(meant);

        assertThat(new Suggestions(candidates).closest(typed, 1_000)).doesNotContain(meant);
        assertThat(new Suggestions(candidates.subList(150, candidates.size())).closest(typed, 1))
                .containsExactly(meant);
    }

    private static String word(Random random) {
        StringBuilder word = new StringBuilder();
        random.ints(random.nextInt(13), 'a', 'd').forEach(word::appendCodePoint);
        return word.toString();
    }

    private static int edits(String a, String b) {
        int[][] edits = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) {
            for (int j = 0; j <= b.length(); j++) {
                if (i == 0 || j == 0) {
                    edits[i][j] = i + j;
                    continue;
                }
                int replace = edits[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                edits[i][j] = Math.min(replace, 1 + Math.min(edits[i - 1][j], edits[i][j - 1]));
                if (i > 1 && j > 1 && a.charAt(i - 1) == b.charAt(j - 2) && a.charAt(i - 2) == b.charAt(j - 1)) {
                    edits[i][j] = Math.min(edits[i][j], edits[i - 2][j - 2] + 1);
                }
            }
        }
        return edits[a.length()][b.length()];
    }
}
