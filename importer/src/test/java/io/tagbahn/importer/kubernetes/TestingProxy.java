// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer.kubernetes;

import io.tagbahn.concurrent.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A port on loopback that treats each connection in one way. Whatever a client asks for, it reaches only the given port. */
final class TestingProxy implements AutoCloseable {

    enum Behaviour {
        CONNECT,
        SOCKS,
        SILENT,
        RESET,
        NOT_HTTP,
        CUT_SHORT,
        WEB_PAGE,
        NEEDS_PASSWORD
    }

    /** The lines of all requests. */
    final List<String> lines = new CopyOnWriteArrayList<>();

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();

    private interface Task {
        void run() throws IOException;
    }

    TestingProxy(Behaviour behaviour, int targetPort) throws IOException {
        inBackground(() -> {
            while (true) {
                Socket client = listener.accept();
                sockets.add(client);
                inBackground(() -> serve(client, behaviour, targetPort));
            }
        });
    }

    int port() {
        return listener.getLocalPort();
    }

    private void serve(Socket client, Behaviour behaviour, int targetPort) throws IOException {
        InputStream in = client.getInputStream();
        if (behaviour == Behaviour.SOCKS) {
            in.skipNBytes(in.readNBytes(2)[1]);
            client.getOutputStream().write(new byte[] {5, 0});
            lines.add(new String(in.readNBytes(in.readNBytes(5)[4]), StandardCharsets.UTF_8));
            in.skipNBytes(2);
        } else {
            for (String line = "-"; !line.isEmpty(); lines.add(line)) {
                line = new String(HttpResponse.line(in, 1_000).orElse(new byte[0]), StandardCharsets.UTF_8).strip();
            }
        }
        String response = switch (behaviour) {
            case CONNECT -> "HTTP/1.1 200 OK\r\n\r\n";
            case SOCKS -> "\5\0\0\1\0\0\0\0\0\0";
            case SILENT, RESET -> "";
            case NOT_HTTP -> "SSH-2.0-OpenSSH\r\n";
            case CUT_SHORT -> "HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\n{\"items\": [";
            case WEB_PAGE -> "HTTP/1.1 200 OK\r\n\r\n<html>";
            case NEEDS_PASSWORD -> "HTTP/1.1 407 No\r\n\r\n";
        };
        client.getOutputStream().write(response.getBytes(StandardCharsets.UTF_8));
        if (behaviour == Behaviour.CONNECT || behaviour == Behaviour.SOCKS) {
            Socket target = new Socket(InetAddress.getLoopbackAddress(), targetPort);
            sockets.add(target);
            inBackground(() -> in.transferTo(target.getOutputStream()));
            target.getInputStream().transferTo(client.getOutputStream());
        }
        if (behaviour != Behaviour.SILENT) {
            client.setSoLinger(behaviour == Behaviour.RESET, 0);
            client.close();
        }
    }

    private static void inBackground(Task task) {
        Threads.daemon("proxy", () -> {
                    try {
                        task.run();
                    } catch (IOException e) {
                        // One side has closed its socket.
                    }
                })
                .start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
