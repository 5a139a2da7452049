// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;

/** The addresses of one host name, in the order in which to try them: those that failed most recently come last. */
final class ServerAddresses {

    /** Oldest failure first. */
    private final List<InetSocketAddress> failed = new ArrayList<>();

    private final Queue<InetSocketAddress> untried = new ArrayDeque<>(1);

    /** Starts a round in which each of these addresses is tried once. */
    void startRound(List<InetSocketAddress> resolved) {
        failed.retainAll(resolved);
        untried.clear();
        resolved.stream().sorted(Comparator.comparingInt(failed::indexOf)).forEach(untried::add);
    }

    boolean hasNext() {
        return !untried.isEmpty();
    }

    InetSocketAddress next() {
        return untried.remove();
    }

    /** Records that an address accepted no connection, or fell silent. */
    void failed(InetSocketAddress address) {
        failed.remove(address);
        failed.add(address);
    }
}
