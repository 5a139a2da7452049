// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds fixed ports for nodes. The next port, used between members, is free too.
 *
 * <p>The ports are below the ephemeral range, because an outgoing connection could take an ephemeral port between the
 * check and the node's start.
 */
final class FreePorts {

    /** The start of the ephemeral port range on Linux; other systems start higher. */
    private static final int OUTGOING_FROM = 32_768;

    private static final int FROM = 10_000;

    private FreePorts() {}

    /** Returns a port such that it and the next port are free. */
    static int next() {
        return next(1, 2);
    }

    /** Returns the first of several evenly spaced ports. Each of them and its next port are free. */
    static int next(int nodes, int step) {
        int until = OUTGOING_FROM - nodes * step;
        while (true) {
            int port = ThreadLocalRandom.current().nextInt(FROM, until);
            if (areFree(port, nodes, step)) {
                return port;
            }
        }
    }

    private static boolean areFree(int port, int nodes, int step) {
        for (int i = 0; i < nodes; i++) {
            if (!isFree(port + step * i) || !isFree(port + step * i + 1)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isFree(int port) {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket stream = new ServerSocket(port, 1, loopback);
                DatagramSocket datagrams = new DatagramSocket(new InetSocketAddress(loopback, port))) {
            return stream.isBound() && datagrams.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
