// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.process;

import io.tagbahn.model.HostPort;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Finds free pairs of consecutive loopback ports. */
public final class Ports {

    /** Below the ephemeral range, where an outgoing connection could take a restarting node's port. */
    private static final int FIRST = 22_000;

    private static final int LAST = 31_000;

    private Ports() {}

    /** Returns the lower port of each pair. The ports are not reserved. */
    public static List<Integer> free(int nodes) {
        List<Integer> found = new ArrayList<>();
        int port = FIRST + 2 * ThreadLocalRandom.current().nextInt((LAST - FIRST) / 2);
        for (int tried = FIRST; tried < LAST && found.size() < nodes; tried += 2, port += 2) {
            if (port >= LAST) {
                port = FIRST;
            }
            if (isFree(port) && isFree(port + 1)) {
                found.add(port);
            }
        }
        if (found.size() < nodes) {
            throw new IllegalStateException(
                    "cannot find " + nodes + " free port pairs between " + FIRST + " and " + LAST);
        }
        return found;
    }

    public static HostPort loopback(int port) {
        return HostPort.parse("127.0.0.1:" + port);
    }

    private static boolean isFree(int port) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        try (ServerSocket streams = new ServerSocket();
                DatagramSocket datagrams = new DatagramSocket(null)) {
            streams.bind(address);
            datagrams.bind(address);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
