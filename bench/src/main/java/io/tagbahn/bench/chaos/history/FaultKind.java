// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.chaos.history;

import java.util.Locale;

/** The faults that the {@code history} scenario injects. */
public enum FaultKind {
    /** {@code kill -9}, and a restart with the data directory. */
    KILL,
    /** {@code kill -9}, and a restart with an empty data directory. */
    WIPE,
    /** {@code kill -9}, and a restart after the other nodes have dropped their tombstones. */
    DOWNTIME,
    /** A graceful shutdown and a restart. */
    RESTART,
    /** {@code SIGSTOP} and {@code SIGCONT}. */
    PAUSE,
    /** {@code SIGSTOP} for fractions of a second, again and again. */
    STUTTER,
    /** One thread of a node is suspended, while the others run. */
    STALL,
    /** A new node joins. */
    JOIN,
    /** A node leaves for good. */
    LEAVE,
    /** The nodes split into two groups, or two of them cannot reach each other. Clients still reach all. */
    PARTITION,
    /** A node's wall clock jumps, and later jumps back. */
    SKEW,
    /** A node cannot write to any file. */
    DISK;

    /** Returns the name on the command line and in reports. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
