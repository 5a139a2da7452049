// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An indexed binary min-heap of leases, ordered by the time at which each must next be examined.
 *
 * <p>Renewal is lazy: it only assigns the new expiry time, and the heap reorders the lease when it reaches the top, at
 * most once per lease duration. Times come from a nanosecond ticker and may wrap around; a lease must not exceed
 * {@code 2^62} ns.
 */
final class LeaseHeap {

    private static final int CAPACITY_MIN = 16;

    private @Nullable StoredInstance[] heap = new StoredInstance[CAPACITY_MIN];
    private int size;

    int size() {
        return size;
    }

    /** Adds an instance, which must not be present. */
    void add(StoredInstance instance, long expiresNanos) {
        if (size == heap.length) {
            heap = Arrays.copyOf(heap, size + (size >> 1));
        }
        instance.expiresNanos(expiresNanos);
        instance.dueNanos(expiresNanos);
        size++;
        siftUp(size - 1, instance);
    }

    /** Moves the expiry time of a lease, in either direction. */
    void renew(StoredInstance instance, long expiresNanos) {
        instance.expiresNanos(expiresNanos);
        if (expiresNanos - instance.dueNanos() < 0) {
            instance.dueNanos(expiresNanos);
            siftUp(instance.leasePosition(), instance);
        }
    }

    /** Removes an instance, which must be present. */
    void remove(StoredInstance instance) {
        int at = instance.leasePosition();
        size--;
        StoredInstance last = at(size);
        heap[size] = null;
        if (at < size) {
            siftDown(at, last);
            siftUp(last.leasePosition(), last);
        }
        if (size < heap.length / 4 && heap.length > CAPACITY_MIN) {
            heap = Arrays.copyOf(heap, Math.max(CAPACITY_MIN, heap.length / 2));
        }
    }

    boolean contains(StoredInstance instance) {
        return instance.leasePosition() < size && heap[instance.leasePosition()] == instance;
    }

    /** Returns whether a lease expired at or before {@code nowNanos}. If so, it is first in the heap afterwards. */
    boolean hasExpired(long nowNanos) {
        while (size > 0 && at(0).dueNanos() - nowNanos <= 0) {
            StoredInstance first = at(0);
            if (first.expiresNanos() - first.dueNanos() <= 0) {
                return true;
            }
            first.dueNanos(first.expiresNanos());
            siftDown(0, first);
        }
        return false;
    }

    /** Removes and returns the instance whose lease expired first, if it expired at or before {@code nowNanos}. */
    Optional<StoredInstance> poll(long nowNanos) {
        return hasExpired(nowNanos) ? pollFirst() : Optional.empty();
    }

    /** Removes and returns the instance that is due first, whatever the time. */
    Optional<StoredInstance> pollFirst() {
        if (size == 0) {
            return Optional.empty();
        }
        StoredInstance first = at(0);
        remove(first);
        return Optional.of(first);
    }

    /** Adds every {@code stride}th lease to a sample. */
    void sample(int stride, List<StoredInstance> sample) {
        for (int position = stride / 2; position < size; position += stride) {
            sample.add(at(position));
        }
    }

    private StoredInstance at(int position) {
        StoredInstance instance = heap[position];
        if (instance == null) {
            throw new IllegalStateException("no lease at " + position + " of " + size);
        }
        return instance;
    }

    private void place(int position, StoredInstance instance) {
        heap[position] = instance;
        instance.leasePosition(position);
    }

    private void siftUp(int from, StoredInstance instance) {
        int at = from;
        while (at > 0) {
            int parent = (at - 1) >>> 1;
            StoredInstance above = at(parent);
            if (above.dueNanos() - instance.dueNanos() <= 0) {
                break;
            }
            place(at, above);
            at = parent;
        }
        place(at, instance);
    }

    private void siftDown(int from, StoredInstance instance) {
        int at = from;
        while (2 * at + 1 < size) {
            int child = 2 * at + 1;
            if (child + 1 < size && at(child + 1).dueNanos() - at(child).dueNanos() < 0) {
                child++;
            }
            StoredInstance below = at(child);
            if (instance.dueNanos() - below.dueNanos() <= 0) {
                break;
            }
            place(at, below);
            at = child;
        }
        place(at, instance);
    }
}
