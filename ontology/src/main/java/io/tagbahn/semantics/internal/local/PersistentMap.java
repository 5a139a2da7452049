// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.local;

import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable hash trie. An update shares the unchanged branches, so it takes logarithmic time and does not affect
 * readers of the old map. The values are ordered by the hash codes of their keys, whatever the order of the updates. A
 * map equals only itself.
 */
public final class PersistentMap<K, V> {

    private static final int DIGIT_BITS = 4;
    private static final int BRANCHES = 1 << DIGIT_BITS;

    /** A bucket is larger only if all its keys have the same hash code. */
    private static final int BUCKET_MAX = 16;

    private static final PersistentMap<?, ?> EMPTY = new PersistentMap<>(new Object[0], 0);

    /** @param value null to remove the key */
    private record Change<K, V>(int hash, K key, @Nullable V value) {}

    /** The children of a branch, or the alternating keys and values of a bucket. */
    private final Object[] slots;

    private final int size;

    private PersistentMap(Object[] slots, int size) {
        this.slots = slots;
        this.size = size;
    }

    @SuppressWarnings("unchecked") // it has no entries
    public static <K, V> PersistentMap<K, V> empty() {
        return (PersistentMap<K, V>) EMPTY;
    }

    /** Returns a map that serves as a set, with each member as its own value. */
    public static <K> PersistentMap<K, K> setOf(Collection<K> members) {
        Editor<K, K> set = PersistentMap.<K, K>empty().edit();
        members.forEach(member -> set.put(member, member));
        return set.build();
    }

    public int size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    public boolean containsKey(K key) {
        return find(key) != null;
    }

    public V getOrDefault(K key, V absent) {
        V value = find(key);
        return value == null ? absent : value;
    }

    private @Nullable V find(K key) {
        PersistentMap<K, V> node = this;
        for (int shift = 0; !node.isBucket(); shift += DIGIT_BITS) {
            node = node.child(digit(hash(key), shift));
        }
        for (int i = 0; i < node.size; i++) {
            if (node.key(i).equals(key)) {
                return node.value(i);
            }
        }
        return null;
    }

    public void forEach(BiConsumer<K, V> action) {
        for (int i = 0; i < width(); i++) {
            if (isBucket()) {
                action.accept(key(i), value(i));
            } else {
                child(i).forEach(action);
            }
        }
    }

    public Iterator<V> values() {
        return new Iterator<>() {
            private int returned;
            private int nextChild;
            private Iterator<V> ofChild = Collections.emptyIterator();

            @Override
            public boolean hasNext() {
                return returned < size;
            }

            @Override
            public V next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                if (isBucket()) {
                    return value(returned++);
                }
                while (!ofChild.hasNext()) {
                    ofChild = child(nextChild++).values();
                }
                returned++;
                return ofChild.next();
            }
        };
    }

    /**
     * Visits the keys that only one of two maps has, or whose values differ. It skips the branches that the maps share.
     */
    public void forEachDifference(PersistentMap<K, V> other, Consumer<K> action) {
        if (this == other) {
            return;
        }
        if (isBucket() || other.isBucket()) {
            Map<K, V> unmatched = new HashMap<>();
            other.forEach(unmatched::put);
            forEach((key, value) -> {
                if (!value.equals(unmatched.remove(key))) {
                    action.accept(key);
                }
            });
            unmatched.keySet().forEach(action);
        } else {
            for (int i = 0; i < BRANCHES; i++) {
                child(i).forEachDifference(other.child(i), action);
            }
        }
    }

    /** Returns a read-only view. Its entry set is a copy. */
    public Map<K, V> asMap() {
        return new AbstractMap<>() {
            @Override
            @SuppressWarnings("unchecked") // a key is only hashed and compared
            public @Nullable V get(Object key) {
                return find((K) key);
            }

            @Override
            public boolean containsKey(Object key) {
                return get(key) != null;
            }

            @Override
            public int size() {
                return PersistentMap.this.size();
            }

            @Override
            public Set<Map.Entry<K, V>> entrySet() {
                Map<K, V> copy = new HashMap<>();
                PersistentMap.this.forEach(copy::put);
                return Collections.unmodifiableMap(copy).entrySet();
            }
        };
    }

    public Editor<K, V> edit() {
        return new Editor<>(this);
    }

    /** Collects changes, so that each branch is copied only once. The last change of a key wins. */
    public static final class Editor<K, V> {
        private final PersistentMap<K, V> original;
        private final Map<K, Change<K, V>> changes = new HashMap<>();

        private Editor(PersistentMap<K, V> original) {
            this.original = original;
        }

        public void put(K key, V value) {
            changes.put(key, new Change<>(hash(key), key, value));
        }

        public void remove(K key) {
            changes.put(key, new Change<>(hash(key), key, null));
        }

        /** Puts a value, or removes the key if the value is empty. */
        public void putOrRemove(K key, V value, Predicate<V> isEmpty) {
            changes.put(key, new Change<>(hash(key), key, isEmpty.test(value) ? null : value));
        }

        public PersistentMap<K, V> build() {
            return original.apply(sorted(new ArrayList<>(changes.values())), 0);
        }
    }

    private static <K, V> List<Change<K, V>> sorted(List<Change<K, V>> changes) {
        changes.sort((one, other) -> Integer.compareUnsigned(one.hash(), other.hash()));
        return changes;
    }

    /** @param changes sorted, and with the same first {@code shift} bits in their hashes */
    private PersistentMap<K, V> apply(List<Change<K, V>> changes, int shift) {
        if (changes.isEmpty()) {
            return this;
        } else if (!isBucket()) {
            return branch(slots.clone(), changes, shift);
        }
        List<Change<K, V>> entries = entriesAfter(changes);
        return entries.size() <= BUCKET_MAX || shift == Integer.SIZE
                ? bucket(entries)
                : branch(Collections.nCopies(BRANCHES, EMPTY).toArray(), entries, shift);
    }

    private List<Change<K, V>> entriesAfter(List<Change<K, V>> changes) {
        List<Change<K, V>> entries = new ArrayList<>(changes);
        entries.removeIf(change -> change.value() == null);
        if (isEmpty()) {
            return entries;
        }
        Map<K, V> kept = new HashMap<>();
        forEach(kept::put);
        changes.forEach(change -> kept.remove(change.key()));
        kept.forEach((key, value) -> entries.add(new Change<>(hash(key), key, value)));
        return sorted(entries);
    }

    @SuppressWarnings("unchecked") // see slots
    private static <K, V> PersistentMap<K, V> branch(Object[] children, List<Change<K, V>> changes, int shift) {
        int size = 0;
        int end = 0;
        for (int i = 0; i < BRANCHES; i++) {
            int start = end;
            while (end < changes.size() && digit(changes.get(end).hash(), shift) == i) {
                end++;
            }
            PersistentMap<K, V> child =
                    ((PersistentMap<K, V>) children[i]).apply(changes.subList(start, end), shift + DIGIT_BITS);
            children[i] = child;
            size += child.size;
        }
        if (size > BUCKET_MAX) {
            return new PersistentMap<>(children, size);
        }
        return new PersistentMap<>(
                Stream.of(children)
                        .flatMap(child -> Stream.of(((PersistentMap<K, V>) child).slots))
                        .toArray(),
                size);
    }

    private static <K, V> PersistentMap<K, V> bucket(List<Change<K, V>> entries) {
        Object[] slots = new Object[2 * entries.size()];
        for (int i = 0; i < entries.size(); i++) {
            slots[2 * i] = entries.get(i).key();
            slots[2 * i + 1] = Objects.requireNonNull(entries.get(i).value());
        }
        return entries.isEmpty() ? empty() : new PersistentMap<>(slots, entries.size());
    }

    /** A branch has fewer slots than entries. */
    private boolean isBucket() {
        return slots.length == 2 * size;
    }

    private int width() {
        return isBucket() ? size : BRANCHES;
    }

    private static int hash(Object key) {
        return key.hashCode() * 0x9E3779B9;
    }

    private static int digit(int hash, int shift) {
        return (hash << shift) >>> (Integer.SIZE - DIGIT_BITS);
    }

    @SuppressWarnings("unchecked") // see slots
    private PersistentMap<K, V> child(int index) {
        return (PersistentMap<K, V>) slots[index];
    }

    @SuppressWarnings("unchecked") // see slots
    private K key(int index) {
        return (K) slots[2 * index];
    }

    @SuppressWarnings("unchecked") // see slots
    private V value(int index) {
        return (V) slots[2 * index + 1];
    }
}
