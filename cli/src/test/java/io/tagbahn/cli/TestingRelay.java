// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** Relays connections to a local port, and lets a test act before a request arrives there. */
final class TestingRelay implements AutoCloseable {

    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());

    TestingRelay() throws IOException {}

    String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    /** @param beforeRequest receives the bytes that a client has sent, as Latin-1 text, before they are forwarded */
    void start(int port, Consumer<String> beforeRequest) {
        inBackground(() -> {
            while (!listener.isClosed()) {
                Socket client = listener.accept();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
                inBackground(() -> copy(client, server, beforeRequest));
                inBackground(() -> copy(server, client, response -> {}));
            }
        });
    }

    private static void copy(Socket from, Socket to, Consumer<String> observer) throws IOException {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            byte[] buffer = new byte[1 << 16];
            int count;
            while ((count = from.getInputStream().read(buffer)) > 0) {
                observer.accept(new String(buffer, 0, count, StandardCharsets.ISO_8859_1));
                to.getOutputStream().write(buffer, 0, count);
            }
        }
    }

    private interface Task {
        void run() throws IOException;
    }

    private static void inBackground(Task task) {
        Thread thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (IOException closed) {
                        // The test or one of the two sides has closed the socket.
                    }
                },
                "relay");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
