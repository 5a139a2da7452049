// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted set of entries in UTF-8 byte order, stored as a copy-on-write B+ tree.
 *
 * <p>A change copies the nodes on the paths to its leaves, and shares the rest. The nodes are small because the garbage collector
 * must trace each copy. An entry costs about 5 bytes, a tenth of what it costs in a {@code ConcurrentSkipListMap}. A radix tree
 * would save nothing, because the hash table in {@link Postings} needs the full strings.
 */
final class NameIndex {

    private static final Node[] NO_CHILDREN = {};

    static final NameIndex EMPTY = new NameIndex(new Node(new String[0], NO_CHILDREN), 0);

    private static final int NODE_SIZE_MAX = 64;

    /** Full nodes are split to this size, which leaves them space to grow. */
    private static final int NODE_SIZE_SPLIT = 48;

    /** A smaller node is joined with a neighbour. */
    private static final int NODE_SIZE_MIN = 16;

    private final Node root;
    private final int size;

    private NameIndex(Node root, int size) {
        this.root = root;
        this.size = size;
    }

    /** @param keys the entries of a leaf, or the first entry below each child */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Node(String[] keys, Node[] children) {

        boolean isLeaf() {
            return children.length == 0;
        }

        /** Returns the index of the child that contains the entry, or would contain it. */
        int childOf(String entry) {
            int index = Arrays.binarySearch(keys, entry, Utf8.ORDER);
            return index >= 0 ? index : Math.max(0, -index - 2);
        }

        /** Returns a copy with another child, which may have any size. */
        Node withChild(int index, Node child) {
            if (child.keys.length >= NODE_SIZE_MIN || children.length == 1) {
                return replace(index, index + 1, child.split());
            }
            return index == 0
                    ? replace(0, 2, child.join(children[1]).split())
                    : replace(
                            index - 1,
                            index + 1,
                            children[index - 1].join(child).split());
        }

        private Node replace(int from, int to, Node branch) {
            return new Node(splice(keys, from, to, branch.keys), splice(children, from, to, branch.children));
        }

        private Node join(Node next) {
            return new Node(
                    splice(keys, keys.length, keys.length, next.keys),
                    splice(children, children.length, children.length, next.children));
        }

        /** Returns a branch whose children hold this node's content. None of them is empty or too large. */
        Node split() {
            if (keys.length > 0 && keys.length <= NODE_SIZE_MAX) {
                return new Node(new String[] {keys[0]}, new Node[] {this});
            }
            int parts = (keys.length + NODE_SIZE_SPLIT - 1) / NODE_SIZE_SPLIT;
            Node branch = new Node(new String[parts], new Node[parts]);
            for (int part = 0; part < parts; part++) {
                int from = (int) ((long) keys.length * part / parts);
                int to = (int) ((long) keys.length * (part + 1) / parts);
                branch.keys[part] = keys[from];
                branch.children[part] = new Node(
                        Arrays.copyOfRange(keys, from, to),
                        isLeaf() ? NO_CHILDREN : Arrays.copyOfRange(children, from, to));
            }
            return branch;
        }

        /** Visits the entries from {@code start} on. Returns false once the visitor has done so. */
        boolean visit(String start, Predicate<String> visitor) {
            int first = start.isEmpty() ? 0 : isLeaf() ? search(keys, 0, start) : childOf(start);
            for (int i = first; i < keys.length; i++) {
                boolean proceeds =
                        isLeaf() ? visitor.test(keys[i]) : children[i].visit(i == first ? start : "", visitor);
                if (!proceeds) {
                    return false;
                }
            }
            return true;
        }
    }

    /** Returns a copy of an array in which other elements replace a range. */
    private static <T> T[] splice(T[] array, int from, int to, T[] replacement) {
        T[] result = Arrays.copyOf(array, array.length - (to - from) + replacement.length);
        System.arraycopy(replacement, 0, result, from, replacement.length);
        System.arraycopy(array, to, result, from + replacement.length, array.length - to);
        return result;
    }

    int size() {
        return size;
    }

    /** Applies {@code changes[from..to)} to the leaf that they fall into. */
    private interface Edit {
        String[] apply(String[] leaf, List<String> changes, int from, int to);
    }

    /** Returns this set plus the entries, which must be sorted, distinct and absent. */
    NameIndex plus(List<String> added) {
        return added.isEmpty() ? this : apply(added, NameIndex::merge, size + added.size());
    }

    /** Returns this set minus the entries, which must be sorted, distinct and present. */
    NameIndex minus(List<String> removed) {
        return removed.isEmpty() ? this : apply(removed, NameIndex::subtract, size - removed.size());
    }

    private NameIndex apply(List<String> changes, Edit edit, int newSize) {
        Node newRoot = apply(root, changes, 0, changes.size(), edit);
        while (newRoot.keys.length > NODE_SIZE_MAX) {
            newRoot = newRoot.split();
        }
        while (newRoot.children.length == 1) {
            newRoot = newRoot.children[0];
        }
        return new NameIndex(newRoot, newSize);
    }

    /** Returns the changed node, which its parent must split or join as needed. */
    private static Node apply(Node node, List<String> changes, int from, int to, Edit edit) {
        if (node.isLeaf()) {
            return new Node(edit.apply(node.keys, changes, from, to), NO_CHILDREN);
        }
        Node branch = node;
        int start = from;
        while (start < to) {
            int child = branch.childOf(changes.get(start));
            int end = child + 1 == branch.keys.length ? to : start + 1;
            while (end < to && Utf8.compare(changes.get(end), branch.keys[child + 1]) < 0) {
                end++;
            }
            branch = branch.withChild(child, apply(branch.children[child], changes, start, end, edit));
            start = end;
        }
        return branch;
    }

    private static String[] merge(String[] leaf, List<String> added, int from, int to) {
        String[] out = new String[leaf.length + to - from];
        int next = 0;
        int length = 0;
        for (int i = from; i < to; i++) {
            String entry = added.get(i);
            int at = search(leaf, next, entry);
            System.arraycopy(leaf, next, out, length, at - next);
            length += at - next;
            out[length++] = entry;
            next = at;
        }
        System.arraycopy(leaf, next, out, length, leaf.length - next);
        return out;
    }

    private static String[] subtract(String[] leaf, List<String> removed, int from, int to) {
        String[] out = new String[leaf.length - (to - from)];
        int next = 0;
        int length = 0;
        for (int i = from; i < to; i++) {
            // The entries of one instance are often adjacent.
            int at = leaf[next].equals(removed.get(i)) ? next : search(leaf, next, removed.get(i));
            System.arraycopy(leaf, next, out, length, at - next);
            length += at - next;
            next = at + 1;
        }
        System.arraycopy(leaf, next, out, length, leaf.length - next);
        return out;
    }

    /** Returns the entry's index or insertion point, searching from {@code from}. */
    private static int search(String[] leaf, int from, String entry) {
        int at = Arrays.binarySearch(leaf, from, leaf.length, entry, Utf8.ORDER);
        return at >= 0 ? at : -at - 1;
    }

    /** Returns the canonical string for an entry, or null if it is absent. */
    @Nullable
    String find(String entry) {
        Node node = root;
        while (!node.isLeaf()) {
            node = node.children[node.childOf(entry)];
        }
        int index = Arrays.binarySearch(node.keys, entry, Utf8.ORDER);
        return index >= 0 ? node.keys[index] : null;
    }

    /**
     * Visits the entries that start with the prefix, in order, until the visitor returns false.
     *
     * @param after if present, only entries that sort after it are visited
     */
    void visit(String prefix, Optional<String> after, Predicate<String> visitor) {
        // Appending the lowest character gives the next string in the order.
        String start = after.filter(last -> Utf8.compare(last, prefix) >= 0)
                .map(last -> last + '\0')
                .orElse(prefix);
        root.visit(start, entry -> entry.startsWith(prefix) && visitor.test(entry));
    }
}
