// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.syntax;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.graph.impl.GraphBase;
import org.apache.jena.util.iterator.ExtendedIterator;
import org.apache.jena.util.iterator.NullIterator;
import org.apache.jena.util.iterator.WrappedIterator;
import org.apache.jena.vocabulary.RDF;

/**
 * Collects the triples of a document as numbered terms, and sorts them into a read-only graph in linear time.
 *
 * <p>Jena's own graphs hash a triple by combining the hashes of its terms with XOR. Numbered names such as {@code
 * concept-17} then collide so often that loading takes quadratic time.
 */
public final class TripleTable {

    private static final int POSITIONS = 3;
    private static final int ABSENT = -1;

    /** A node with its string and its places in the arrays here, without the characters. */
    private static final long TERM_BYTES = 100;

    /** What a literal takes in addition, for its label and value. */
    private static final long LITERAL_BYTES = 100;

    private final ParseMeter meter;
    private Node[] terms = new Node[16];
    private int termCount;
    /** An open-addressing hash table of term numbers plus one, at most half full. */
    private int[] slots = new int[32];
    /** The subject, predicate and object of each triple in turn, in document order and with repetitions. */
    private int[] cells = new int[16 * POSITIONS];

    private int rows;

    public TripleTable(ParseMeter meter) {
        this.meter = meter;
    }

    public void add(Triple triple) {
        if (rows * POSITIONS == cells.length) {
            int grown = (rows + rows / 2) * POSITIONS;
            meter.charge((long) Integer.BYTES * grown);
            cells = Arrays.copyOf(cells, grown);
        }
        cells[rows * POSITIONS] = numberAt(0, triple.getSubject());
        cells[rows * POSITIONS + 1] = numberAt(1, triple.getPredicate());
        cells[rows * POSITIONS + 2] = number(triple.getObject());
        rows++;
    }

    /** Most triples repeat the subject of the one before, and many its predicate. Comparing is cheaper than hashing. */
    private int numberAt(int position, Node term) {
        return rows > 0 && terms[cell(rows - 1, position)].equals(term) ? cell(rows - 1, position) : number(term);
    }

    private int number(Node term) {
        int slot = slot(term);
        if (slots[slot] > 0) {
            return slots[slot] - 1;
        }
        meter.charge(TERM_BYTES + ParseMeter.bytesOf(text(term)) + (term.isLiteral() ? literalBytes(term) : 0));
        terms[termCount++] = term;
        slots[slot] = termCount;
        if (termCount == terms.length) {
            meter.require(6L * Integer.BYTES * termCount);
            terms = Arrays.copyOf(terms, 2 * termCount);
            slots = new int[4 * termCount];
            for (int i = 0; i < termCount; i++) {
                slots[slot(terms[i])] = i + 1;
            }
        }
        return termCount - 1;
    }

    private static long literalBytes(Node literal) {
        // The value of an XML literal is a tree.
        boolean isTree = literal.getLiteralDatatypeURI().equals(RDF.uri + "XMLLiteral");
        return LITERAL_BYTES
                + literal.getLiteralLanguage().length()
                + (isTree ? 2_000 + 30L * text(literal).length() : 0);
    }

    private int slot(Node term) {
        long hash = hash(1, text(term));
        if (term.isLiteral()) {
            // A language implies the datatype, whose IRI is longer than most labels.
            String language = term.getLiteralLanguage();
            hash = hash(hash, language.isEmpty() ? term.getLiteralDatatypeURI() : language);
        }
        int slot = (int) (hash >>> 32) & (slots.length - 1);
        while (slots[slot] > 0 && !terms[slots[slot] - 1].equals(term)) {
            slot = (slot + 1) & (slots.length - 1);
        }
        return slot;
    }

    private static long hash(long start, String text) {
        long hash = start;
        for (int i = 0; i < text.length(); i++) {
            hash = (Long.rotateLeft(hash, 29) ^ text.charAt(i)) * 0x9E3779B97F4A7C15L;
        }
        return hash;
    }

    private static String text(Node term) {
        if (term.isURI()) {
            return term.getURI();
        } else if (term.isLiteral()) {
            return term.getLiteralLexicalForm();
        }
        return term.isBlank() ? term.getBlankNodeLabel() : term.toString();
    }

    /** Returns the triples as they were added. */
    public Stream<Triple> inOrder() {
        return IntStream.range(0, rows).mapToObj(this::triple);
    }

    private Triple triple(int row) {
        return Triple.create(terms[cell(row, 0)], terms[cell(row, 1)], terms[cell(row, 2)]);
    }

    /** Returns a term of a triple. Positions wrap around, so the subject follows the object. */
    private int cell(int row, int position) {
        return cells[row * POSITIONS + position % POSITIONS];
    }

    /** Returns the distinct triples as a thread-safe graph that compares terms, not values. Add nothing afterwards. */
    public Graph toGraph() {
        meter.charge((long) Integer.BYTES * (4L * rows + termCount));
        int[] all = sorted(sorted(sorted(IntStream.range(0, rows).toArray(), 2), 1), 0);
        int distinct = 0;
        for (int row : all) {
            if (distinct == 0 || compare(all[distinct - 1], 0, key(row), POSITIONS) != 0) {
                all[distinct++] = row;
            }
        }
        int[] bySubject = Arrays.copyOf(all, distinct);
        int[] byObject = sorted(bySubject, 2);
        return new SortedGraph(List.of(bySubject, sorted(byObject, 1), byObject));
    }

    private int[] key(int row) {
        return Arrays.copyOfRange(cells, row * POSITIONS, (row + 1) * POSITIONS);
    }

    /** A stable counting sort by the term at one position. */
    private int[] sorted(int[] order, int position) {
        int[] starts = new int[termCount + 1];
        for (int row : order) {
            starts[cell(row, position) + 1]++;
        }
        for (int term = 0; term < termCount; term++) {
            starts[term + 1] += starts[term];
        }
        int[] sorted = new int[order.length];
        for (int row : order) {
            sorted[starts[cell(row, position)]++] = row;
        }
        return sorted;
    }

    /** Compares a triple with a key in {@code length} positions, beginning at {@code first}. */
    private int compare(int row, int first, int[] key, int length) {
        int order = 0;
        for (int position = first; order == 0 && position < first + length; position++) {
            order = Integer.compare(cell(row, position), key[position % POSITIONS]);
        }
        return order;
    }

    /** Every pattern is a range in one of three orders, which begin with the subject, predicate and object. */
    private final class SortedGraph extends GraphBase {

        private final List<int[]> orders;

        SortedGraph(List<int[]> orders) {
            this.orders = orders;
        }

        @Override
        protected int graphBaseSize() {
            return orders.get(0).length;
        }

        @Override
        protected ExtendedIterator<Triple> graphBaseFind(Triple pattern) {
            Node[] wanted = {pattern.getSubject(), pattern.getPredicate(), pattern.getObject()};
            int[] key = {ABSENT, ABSENT, ABSENT};
            int first = 0;
            int length = 0;
            for (int position = 0; position < POSITIONS; position++) {
                if (wanted[position].isConcrete()) {
                    key[position] = slots[slot(wanted[position])] - 1;
                    if (key[position] == ABSENT) {
                        return NullIterator.instance();
                    }
                    first = wanted[(position + 2) % POSITIONS].isConcrete() ? first : position;
                    length++;
                }
            }
            int[] order = orders.get(first);
            int from = search(order, first, key, length, 0);
            int to = search(order, first, key, length, 1);
            return WrappedIterator.createNoRemove(Arrays.stream(order, from, to).iterator())
                    .mapWith(TripleTable.this::triple);
        }

        /** Returns the first index whose comparison with the key is at least {@code least}. */
        private int search(int[] order, int first, int[] key, int length, int least) {
            int low = 0;
            int high = order.length;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (compare(order[middle], first, key, length) < least) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low;
        }
    }
}
