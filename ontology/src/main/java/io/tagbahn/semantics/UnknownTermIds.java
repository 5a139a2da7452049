// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import java.util.Arrays;

/**
 * Numbers for the terms of a segment that no ontology knows, of which there may be as many as tags. A term is kept as the
 * place where it stands in the first tag that has it: 30 bytes, where a map of texts takes 150.
 *
 * <p>An IRI is its text without brackets, a literal its text in N-Triples. Not changed once its segment is made.
 */
final class UnknownTermIds {

    static final int ABSENT = -1;

    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private final String[] tags;
    /** Differs from table to table, so that nobody can choose terms that all collide; no number depends on it. */
    private final int seed = System.identityHashCode(this);
    /** Open addressing: the number of a term plus one, 0 where free; at most half full. */
    private int[] table = new int[16];

    private int[] tagOf = new int[8];
    private int[] startOf = new int[8];
    private int[] lengthOf = new int[8];
    private int[] hashOf = new int[8];
    private int count;

    UnknownTermIds(String[] tags) {
        this.tags = tags;
    }

    /** The number of a term, or {@link #ABSENT}. */
    int find(String term) {
        return table[slot(term, hash(term))] - 1;
    }

    /** The number of a term that stands in a tag from an offset on; the next one where it has none yet. */
    int number(String term, int tag, int start) {
        if (count == tagOf.length) {
            grow();
        }
        int hash = hash(term);
        int slot = slot(term, hash);
        if (table[slot] == 0) {
            tagOf[count] = tag;
            startOf[count] = start;
            lengthOf[count] = term.length();
            hashOf[count] = hash;
            table[slot] = ++count;
        }
        return table[slot] - 1;
    }

    /** That of the term, or the free one where it would go. */
    private int slot(String term, int hash) {
        int slot = hash & (table.length - 1);
        while (table[slot] != 0 && !is(table[slot] - 1, term, hash)) {
            slot = (slot + 1) & (table.length - 1);
        }
        return slot;
    }

    private boolean is(int number, String term, int hash) {
        return hashOf[number] == hash
                && lengthOf[number] == term.length()
                && tags[tagOf[number]].startsWith(term, startOf[number]);
    }

    /** Gives back the room for further terms; none may come after this. */
    void trim() {
        resize(count);
    }

    private void resize(int terms) {
        tagOf = Arrays.copyOf(tagOf, terms);
        startOf = Arrays.copyOf(startOf, terms);
        lengthOf = Arrays.copyOf(lengthOf, terms);
        hashOf = Arrays.copyOf(hashOf, terms);
    }

    private void grow() {
        resize(2 * count);
        table = new int[4 * count];
        for (int number = 0; number < count; number++) {
            int slot = hashOf[number] & (table.length - 1);
            while (table[slot] != 0) {
                slot = (slot + 1) & (table.length - 1);
            }
            table[slot] = number + 1;
        }
    }

    private int hash(String term) {
        long hash = seed;
        for (int i = 0; i < term.length(); i++) {
            hash = (Long.rotateLeft(hash, 23) ^ term.charAt(i)) * MULTIPLIER;
        }
        return (int) (hash >>> 32);
    }
}
