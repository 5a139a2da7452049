// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import io.tagbahn.model.Namespace;
import io.tagbahn.server.limits.HeapShare;
import io.tagbahn.server.limits.SharedLimit;

/** Limits the number and the memory of waiting long polls. Each poll holds its own copy of its query. Thread-safe. */
final class PollLimit {

    /** The memory of a poll, apart from its query. */
    private static final int POLL_BYTES = 2 << 10;

    private final SharedLimit count;
    private final SharedLimit bytes = new SharedLimit(HeapShare.POLLS.bytesMax());

    PollLimit(int countMax) {
        this.count = new SharedLimit(countMax);
    }

    boolean allows(Namespace namespace, long queryBytes) {
        return count.allows(namespace, 1) && bytes.allows(namespace, POLL_BYTES + queryBytes);
    }

    void add(Namespace namespace, long queryBytes) {
        count.add(namespace, 1);
        bytes.add(namespace, POLL_BYTES + queryBytes);
    }

    void remove(Namespace namespace, long queryBytes) {
        count.add(namespace, -1);
        bytes.add(namespace, -POLL_BYTES - queryBytes);
    }
}
