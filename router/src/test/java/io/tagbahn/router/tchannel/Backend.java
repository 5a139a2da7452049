// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel;

import io.tagbahn.concurrent.Threads;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The listening port of an instance, which a test operates by hand. */
final class Backend implements AutoCloseable {

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Peer> accepted = new CopyOnWriteArrayList<>();

    Backend() throws IOException {
        server.setSoTimeout(Peer.PATIENCE_MILLIS);
    }

    String hostPort() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    Instance as(String service) {
        return Instance.of(new ServiceName(service), HostPort.parse(hostPort()));
    }

    /** Waits for a router to dial, and completes the handshake. */
    Peer accept() throws IOException {
        Peer peer = new Peer(server.accept());
        accepted.add(peer);
        peer.read();
        peer.send(Peer.init(true, hostPort()));
        return peer;
    }

    /** Handles the requests of one connection on a thread of its own, until either side closes. */
    void serve(Handler handler) {
        Threads.daemon("backend", () -> {
                    try (Peer peer = accept()) {
                        while (true) {
                            handler.handle(peer, peer.readMessage());
                        }
                    } catch (IOException e) {
                        // The test is over, or expects the connection to close.
                    }
                })
                .start();
    }

    interface Handler {
        void handle(Peer peer, Peer.Message request) throws IOException;
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (Peer peer : accepted) {
            peer.close();
        }
    }
}
