// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import java.util.Arrays;
import java.util.function.Consumer;

/**
 * A posting of two or more instances; immutable for readers.
 *
 * <p>Successive postings share one array, and each sees only its own prefix. The writer appends past the end that
 * readers see, so adding an instance takes amortized constant time.
 */
final class SharedPosting implements Posting {

    private final StoredInstance[] instances;
    private final int size;

    private SharedPosting(StoredInstance[] instances, int size) {
        this.instances = instances;
        this.size = size;
    }

    static SharedPosting of(StoredInstance first, StoredInstance second) {
        return new SharedPosting(new StoredInstance[] {first, second}, 2);
    }

    @Override
    public SharedPosting with(StoredInstance instance) {
        StoredInstance[] longer =
                size < instances.length ? instances : Arrays.copyOf(instances, size + Math.max(2, size / 4));
        longer[size] = instance;
        return new SharedPosting(longer, size + 1);
    }

    /** Returns this posting minus an instance that is in it. A single remaining instance becomes the posting itself. */
    Posting without(StoredInstance instance) {
        int at = 0;
        while (instances[at] != instance) {
            at++;
        }
        if (size == 2) {
            return instances[1 - at];
        }
        StoredInstance[] rest = new StoredInstance[size - 1];
        System.arraycopy(instances, 0, rest, 0, at);
        System.arraycopy(instances, at + 1, rest, at, size - at - 1);
        return new SharedPosting(rest, size - 1);
    }

    @Override
    public void forEachAvailable(long writes, Consumer<? super InstanceView> visitor) {
        for (int i = 0; i < size; i++) {
            instances[i].forEachAvailable(writes, visitor);
        }
    }
}
