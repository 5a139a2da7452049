// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A registered instance that handles each request with the script that the test has set last. */
final class ScriptedInstance implements AutoCloseable {

    enum Version {
        HTTP_1,
        HTTP_2;

        Wire connect(int port) throws IOException {
            return wire(new Socket(InetAddress.getLoopbackAddress(), port), true);
        }

        private Wire wire(Socket socket, boolean client) throws IOException {
            socket.setSoTimeout((int) PATIENCE.toMillis());
            socket.setTcpNoDelay(true);
            return this == HTTP_1 ? new Http1Wire(socket) : new Http2Wire(socket, client);
        }
    }

    interface Script {
        void handle(Wire wire, Message head) throws IOException;
    }

    private final ServerSocket listener = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final String service;
    private final Version version;
    private volatile Script script = (wire, head) -> wire.close();

    ScriptedInstance(ProxyFixture fixture, String service, Version version) throws IOException {
        this.service = service;
        this.version = version;
        threads.execute(this::accept);
        fixture.register(ProxyFixture.instance(service, port())
                .withMetadata(version == Version.HTTP_2 ? Map.of("protocol", "h2") : Map.of()));
    }

    private void accept() {
        try {
            while (true) {
                Socket socket = listener.accept();
                sockets.add(socket);
                threads.execute(() -> serve(socket));
            }
        } catch (IOException closed) {
            // The test has ended.
        }
    }

    private void serve(Socket socket) {
        try (Wire wire = version.wire(socket, false)) {
            while (true) {
                Message head = wire.readHead();
                script.handle(wire, head);
            }
        } catch (IOException closed) {
            // Either side has ended the connection.
        }
    }

    void follow(Script newScript) {
        script = newScript;
    }

    int port() {
        return listener.getLocalPort();
    }

    Version version() {
        return version;
    }

    /** Returns a request that the router sends to this instance. Its default port must not be dropped. */
    Message request(String start, String... headers) {
        return Message.of(start, headers).with("Host: " + service + ".service.tagbahn:80");
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
        threads.shutdownNow();
    }
}
