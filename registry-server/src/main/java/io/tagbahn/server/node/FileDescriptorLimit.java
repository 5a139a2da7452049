// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.Optional;

/**
 * The file descriptors of a process. Each connection uses one.
 *
 * @param max the process's limit
 * @param open the number in use
 */
record FileDescriptorLimit(long max, long open) {

    /** Clients get this many connections however low the limit is. */
    static final int CONNECTIONS_MIN = 8;

    private static final long RESERVED_MIN = 32;
    private static final long RESERVED_MAX = 1_024;

    /** Returns empty if the platform does not report descriptors. */
    static Optional<FileDescriptorLimit> ofThisProcess() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? Optional.of(
                        new FileDescriptorLimit(unix.getMaxFileDescriptorCount(), unix.getOpenFileDescriptorCount()))
                : Optional.empty();
    }

    /**
     * Caps a connection limit so that a quarter of all descriptors, at most {@value #RESERVED_MAX}, remains for other nodes
     * and for files.
     */
    int connectionsMax(int allowed) {
        long reserved = Math.max(RESERVED_MIN, Math.min(RESERVED_MAX, max / 4));
        return (int) Math.min(allowed, Math.max(CONNECTIONS_MIN, max - open - reserved));
    }
}
