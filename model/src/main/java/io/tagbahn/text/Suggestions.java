// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.text;

import io.tagbahn.annotation.Internal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Suggests a correction for a mistyped word, by edit distance (optimal string alignment), ignoring letter case. Immutable.
 *
 * <p>Anyone can send a mistyped word, so the work for one is limited. Most candidates are ruled out by their length and
 * their letters. If very many resemble the word, the later ones are not compared.
 *
 * @hidden
 */
@Internal
public final class Suggestions {

    private static final int WORD_CHARS_MAX = 256;
    private static final int EDITS_MAX = 3;

    /** The most characters of one word that are aligned with those of all candidates together. */
    static final int ALIGNED_CHARS_MAX = 20_000;

    /** @param letters a bit for each character that occurs, modulo 64 */
    private record Word(String text, String folded, long letters) {

        static Word of(String text) {
            String folded = text.toLowerCase(Locale.ROOT);
            long letters = 0;
            for (int i = 0; i < folded.length(); i++) {
                letters |= 1L << folded.charAt(i);
            }
            return new Word(text, folded, letters);
        }

        /** An edit adds at most one letter and removes at most one. */
        boolean mayBeWithin(int edits, Word other) {
            return Long.bitCount(letters & ~other.letters) <= edits
                    && Long.bitCount(other.letters & ~letters) <= edits
                    && Math.abs(folded.length() - other.folded.length()) <= edits;
        }
    }

    private record Match(String text, int edits) {}

    private final List<Word> candidates;

    /** Prepares candidates for repeated use. */
    public Suggestions(Collection<String> candidates) {
        this.candidates = candidates.stream().distinct().map(Word::of).toList();
    }

    /** Returns the first of the closest candidates, if it differs by at most one edit in three characters, up to three. */
    public static Optional<String> nearest(String typed, Collection<String> candidates) {
        return new Suggestions(candidates).closest(typed, 1).stream().findFirst();
    }

    /** Like {@link #closest(String, int)}, for candidates that are used once. */
    public static List<String> closest(String typed, Collection<String> candidates, int limit) {
        return limit > 0 ? new Suggestions(candidates).closest(typed, limit) : List.of();
    }

    /** Returns up to {@code limit} candidates that are as close as {@link #nearest} requires, closest first. */
    public List<String> closest(String typed, int limit) {
        if (typed.length() > WORD_CHARS_MAX) {
            return List.of();
        }
        Word word = Word.of(typed);
        Alignment alignment = new Alignment();
        List<Match> best = new ArrayList<>();
        int editsMax = Math.min(word.folded().length() / 3, EDITS_MAX);
        for (Word candidate : candidates) {
            if (!word.mayBeWithin(editsMax, candidate)) {
                continue;
            }
            int edits = alignment.edits(word.folded(), candidate.folded(), editsMax);
            if (edits <= editsMax) {
                best.add(new Match(candidate.text(), edits));
                best.sort(Comparator.comparingInt(Match::edits));
                if (best.size() >= limit) {
                    best.subList(limit, best.size()).clear();
                    editsMax = best.get(limit - 1).edits() - 1;
                }
            }
            if (alignment.chars >= ALIGNED_CHARS_MAX) {
                break;
            }
        }
        return best.stream().map(Match::text).toList();
    }

    /** Returns up to {@code limit} candidates that contain a word. */
    public List<String> containing(String typed, int limit) {
        Word word = Word.of(typed);
        List<String> found = new ArrayList<>();
        int chars = 0;
        for (int i = 0; i < candidates.size() && found.size() < limit && chars < ALIGNED_CHARS_MAX; i++) {
            Word candidate = candidates.get(i);
            int offsets = candidate.folded().length() - word.folded().length() + 1;
            if (offsets > 0 && (word.letters() & ~candidate.letters()) == 0) {
                chars += offsets;
                if (candidate.folded().contains(word.folded())) {
                    found.add(candidate.text());
                }
            }
        }
        return found;
    }

    /** Returns the number of edits between two words, or a number above {@code editsMax}, which is at most three. */
    public static int edits(String one, String other, int editsMax) {
        return Math.abs(one.length() - other.length()) > editsMax
                ? editsMax + 1
                : new Alignment().edits(one, other, editsMax);
    }

    /** Ukkonen's algorithm: it computes only the diagonals that a short alignment can reach, so its time is linear. */
    private static final class Alignment {

        private static final int MIDDLE = EDITS_MAX + 1;
        private static final int TOO_MANY = EDITS_MAX + 1;

        /** The last three rows of the matrix, indexed by diagonal. */
        private final int[][] rows = new int[3][2 * MIDDLE + 1];

        private int chars;

        /** The lengths of the words must differ by at most {@code editsMax}. */
        int edits(String one, String other, int editsMax) {
            int prefix = 0;
            int shorter = Math.min(one.length(), other.length());
            while (prefix < shorter && one.charAt(prefix) == other.charAt(prefix)) {
                prefix++;
            }
            // Skipping a common prefix is much cheaper than aligning it.
            chars += prefix / 16;
            for (int i = prefix; i <= one.length(); i++) {
                chars++;
                int[] row = rows[i % 3];
                int[] above = rows[(i + 2) % 3];
                Arrays.fill(row, TOO_MANY);
                int least = TOO_MANY;
                for (int j = Math.max(prefix, i - editsMax); j <= Math.min(other.length(), i + editsMax); j++) {
                    int diagonal = MIDDLE + j - i;
                    int edits = Math.abs(j - i);
                    if (i > prefix && j > prefix) {
                        int replaced = above[diagonal] + (one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1);
                        edits = Math.min(replaced, 1 + Math.min(above[diagonal + 1], row[diagonal - 1]));
                        if (i > prefix + 1 && j > prefix + 1 && isTransposed(one, i, other, j)) {
                            edits = Math.min(edits, rows[(i + 1) % 3][diagonal] + 1);
                        }
                    }
                    row[diagonal] = edits;
                    least = Math.min(least, edits);
                }
                if (least > editsMax) {
                    return TOO_MANY;
                }
            }
            return rows[one.length() % 3][MIDDLE + other.length() - one.length()];
        }

        private static boolean isTransposed(String one, int i, String other, int j) {
            return one.charAt(i - 1) == other.charAt(j - 2) && one.charAt(i - 2) == other.charAt(j - 1);
        }
    }
}
