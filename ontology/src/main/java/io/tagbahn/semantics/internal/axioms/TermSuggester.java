// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.axioms;

import io.tagbahn.text.Suggestions;
import java.util.Arrays;
import java.util.Collection;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Suggests the known term that an unknown one is probably a misspelling of: the same local name in another case, with
 * one letter added, removed or changed, with two letters transposed, or in another namespace.
 *
 * <p>Uses symmetric deletion: names are indexed by the hashes of their one-letter deletions, so a lookup costs one
 * binary search per letter.
 */
public final class TermSuggester {

    /** Only this many leading characters of a name are compared. */
    private static final int NAME_MAX = 64;

    /** Maximum candidates whose edit distance is computed. */
    private static final int CANDIDATES_MAX = 200;

    private static final int GONE = -1;

    private static final long INDEX_MASK = 0xFFFF_FFFFL;

    private final String[] terms;
    /**
     * Sorted entries: the hash of a name or one of its deletions in the high 32 bits, the term's index in the low 32.
     */
    private final long[] keys;

    public TermSuggester(Collection<String> iris) {
        this(new String[0], new long[0], term -> false, iris);
    }

    /** Merges the entries that stay, which are sorted already, with those of the added terms. */
    private TermSuggester(String[] oldTerms, long[] oldKeys, Predicate<String> stays, Collection<String> added) {
        String[] kept = Arrays.stream(oldTerms).filter(stays).toArray(String[]::new);
        this.terms = Stream.concat(Arrays.stream(kept), added.stream()).toArray(String[]::new);
        Arrays.sort(terms);
        this.keys =
                new long[Arrays.stream(terms).mapToInt(TermSuggester::entries).sum()];
        int[] newIndexes = new int[oldTerms.length];
        Arrays.fill(newIndexes, GONE);
        int firstAdded = keys.length;
        int keptSoFar = 0;
        int old = 0;
        for (int i = 0; i < terms.length; i++) {
            if (keptSoFar < kept.length && terms[i].equals(kept[keptSoFar])) {
                while (!oldTerms[old].equals(terms[i])) {
                    old++;
                }
                newIndexes[old++] = i;
                keptSoFar++;
            } else {
                String name = name(terms[i]);
                for (int gone = -1; gone < name.length(); gone++) {
                    keys[--firstAdded] = ((long) hashWithout(name, gone) << 32) | i;
                }
            }
        }
        Arrays.sort(keys, firstAdded, keys.length);
        merge(oldKeys, newIndexes, firstAdded);
    }

    /** Merges old entries with the added ones, which are at the end of {@link #keys}. */
    private void merge(long[] oldKeys, int[] newIndexes, int firstAdded) {
        int count = 0;
        int nextAdded = firstAdded;
        for (long oldKey : oldKeys) {
            int index = newIndexes[(int) (oldKey & INDEX_MASK)];
            if (index != GONE) {
                long key = (oldKey & ~INDEX_MASK) | index;
                while (nextAdded < keys.length && keys[nextAdded] < key) {
                    keys[count++] = keys[nextAdded++];
                }
                keys[count++] = key;
            }
        }
    }

    /**
     * Returns a suggester for the terms that stay and the added ones. It equals a new one, and is much cheaper to
     * build.
     *
     * @param added terms that this suggester does not have
     */
    public TermSuggester changed(Predicate<String> stays, Collection<String> added) {
        return new TermSuggester(terms, keys, stays, added);
    }

    /** Returns the number of index entries for a term. */
    public static int entries(String iri) {
        return name(iri).length() + 1;
    }

    /** Returns the part of an IRI after its last {@code #}, {@code /} or {@code :}, in lower case. */
    private static String name(String iri) {
        String name = iri.substring(Vocabulary.namespaceLength(iri)).toLowerCase(Locale.ROOT);
        return name.length() <= NAME_MAX ? name : name.substring(0, NAME_MAX);
    }

    private static int hashWithout(String name, int gone) {
        int hash = 7;
        for (int i = 0; i < name.length(); i++) {
            if (i != gone) {
                hash = hash * 31 + name.charAt(i);
            }
        }
        return hash;
    }

    /** Returns the closest known term, if one is close enough. */
    public Optional<String> nearest(String iri) {
        String name = name(iri);
        if (name.isEmpty()) {
            return Optional.empty();
        }
        int best = -1;
        int bestDistance = Integer.MAX_VALUE;
        int compared = 0;
        for (int gone = -1; gone < name.length(); gone++) {
            long from = (long) hashWithout(name, gone) << 32;
            int at = Arrays.binarySearch(keys, from);
            for (at = at < 0 ? -at - 1 : at;
                    at < keys.length && keys[at] >> 32 == from >> 32 && compared < CANDIDATES_MAX;
                    at++) {
                int term = (int) (keys[at] & INDEX_MASK);
                compared++;
                int distance = distance(iri, name, terms[term]);
                if (distance < bestDistance || (distance == bestDistance && term < best)) {
                    best = term;
                    bestDistance = distance;
                }
            }
        }
        return best < 0 ? Optional.empty() : Optional.of(terms[best]);
    }

    /**
     * Ranks a candidate, which may be a mere hash collision. A typo is likelier than a wrong namespace, so it costs
     * less.
     */
    private static int distance(String iri, String name, String term) {
        String other = name(term);
        int letters = Suggestions.edits(name, other, 2);
        if (letters > 2 || (letters > 0 && name.length() < 4)) {
            return Integer.MAX_VALUE;
        }
        boolean sameNamespace = Vocabulary.namespace(iri).equals(Vocabulary.namespace(term));
        if (!sameNamespace && letters > 0) {
            return Integer.MAX_VALUE;
        }
        return letters + (sameNamespace ? 0 : 4);
    }
}
