// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.testsupport;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Hands out loopback ports that no other test gets, so a server can restart on its port, and a stopped server's port stays closed.
 *
 * <p>The ports are below the ephemeral range, from which outgoing connections take theirs. A JVM reserves a block of ports by
 * listening on the block's first port until it exits.
 */
public final class FreePorts {

    private static final int FIRST = 10_000;

    private static final int BLOCK_SIZE = 250;

    /** The last block ends below a node's default ports, and below those that the benchmarks choose. */
    private static final int BLOCKS = 40;

    private static final List<ServerSocket> reservations = new ArrayList<>();
    private static int next;
    private static int end;

    private FreePorts() {}

    /** Returns a port such that it and the next port, which a node uses for its peers, are free. */
    public static int next() {
        return next(1, 2);
    }

    /** Returns the first of several evenly spaced ports. The ports between them are free too. */
    public static synchronized int next(int nodes, int step) {
        int count = nodes * step;
        if (count >= BLOCK_SIZE) {
            throw new IllegalArgumentException(count + " ports do not fit in a block of " + BLOCK_SIZE);
        }
        while (true) {
            if (next + count >= end) {
                next = reserveBlock() + 1;
                end = next + BLOCK_SIZE - 1;
            }
            int first = next;
            next += count;
            if (IntStream.range(first, next).allMatch(FreePorts::isFree)) {
                return first;
            }
        }
    }

    private static int reserveBlock() {
        IllegalStateException failure = new IllegalStateException("every block of ports is reserved");
        int start = ThreadLocalRandom.current().nextInt(BLOCKS);
        for (int i = 0; i < BLOCKS; i++) {
            int port = FIRST + (start + i) % BLOCKS * BLOCK_SIZE;
            try {
                reservations.add(new ServerSocket(port, 1, InetAddress.getLoopbackAddress()));
                return port;
            } catch (IOException e) {
                failure.addSuppressed(e);
            }
        }
        throw failure;
    }

    private static boolean isFree(int port) {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket stream = new ServerSocket(port, 1, loopback);
                DatagramSocket datagrams = new DatagramSocket(port, loopback)) {
            return stream.isBound() && datagrams.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
