// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import java.util.Arrays;

/**
 * Assigns ids to a segment's terms that no ontology knows, which may be as numerous as its tags. A term is stored as
 * its position in the first tag that contains it: 30 bytes, against 150 in a map of strings.
 *
 * <p>An IRI is keyed by its text without brackets, a literal by its N-Triples form. Read-only once the segment is
 * built.
 */
final class UnknownTermIds {

    static final int ABSENT = -1;

    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private final String[] tags;
    /** A per-table seed prevents crafted hash collisions. Ids do not depend on it. */
    private final int seed = System.identityHashCode(this);
    /** Open addressing: a term's id plus one, or 0 if free. At most half full. */
    private int[] table = new int[16];

    private int[] tagOf = new int[8];
    private int[] startOf = new int[8];
    private int[] lengthOf = new int[8];
    private int[] hashOf = new int[8];
    private int count;

    UnknownTermIds(String[] tags) {
        this.tags = tags;
    }

    int size() {
        return count;
    }

    String term(int id) {
        return tags[tagOf[id]].substring(startOf[id], startOf[id] + lengthOf[id]);
    }

    /** Returns a term's id, or {@link #ABSENT}. */
    int find(String term) {
        return table[slot(term, hash(term))] - 1;
    }

    /** Returns the id of a term that starts at an offset of a tag, assigning the next id if the term is new. */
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

    /** Returns the term's slot, or the free slot where it belongs. */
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

    /** Releases spare capacity. No terms may be added afterwards. */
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
