// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.description;

import io.tagbahn.model.InvalidArgument;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The descriptions that a caller's reasoner has read, as a Bloom filter. It only explains a verdict or adds a warning,
 * so false positives are acceptable: one in 200 among 2,000 descriptions, and one in five among 10,000. Immutable.
 *
 * @param words the filter's bits; none if the caller reads no descriptions
 */
public record JudgedDescriptions(List<Long> words) {

    public static final JudgedDescriptions NOT_READ = new JudgedDescriptions(List.of());

    private static final int WORDS_MIN = 8;
    private static final int WORDS_MAX = 512;
    private static final int DESCRIPTIONS_PER_WORD = 4;
    private static final int HASHES = 3;

    public JudgedDescriptions {
        if (words.size() > WORDS_MAX) {
            throw new InvalidArgument("judged", "must have at most " + WORDS_MAX + " words, got " + words.size());
        }
        words = List.copyOf(words);
    }

    /** Returns the size of the filter for this many descriptions, in 64-bit words. */
    public static int wordsFor(int descriptions) {
        return Math.min(WORDS_MAX, WORDS_MIN + descriptions / DESCRIPTIONS_PER_WORD);
    }

    /**
     * Returns true if the caller reads descriptions, and one of an instance's tags belongs to a description that it has
     * not read.
     */
    public boolean lacksAnyOf(List<String> tags) {
        return !words.isEmpty()
                && tags.stream()
                        .flatMap(tag -> OwnedIri.subjectOf(tag).stream())
                        .flatMapToInt(subject -> bits(subject.description(), words.size()))
                        .anyMatch(bit -> (words.get(bit / Long.SIZE) & (1L << bit)) == 0);
    }

    /**
     * Returns the bits that a description sets. The IRI has a digest in it, so the parts of its hash code are
     * independent enough.
     */
    public static IntStream bits(String description, int words) {
        return IntStream.range(0, HASHES)
                .map(i -> Math.floorMod(Integer.rotateLeft(description.hashCode(), 11 * i), words * Long.SIZE));
    }
}
