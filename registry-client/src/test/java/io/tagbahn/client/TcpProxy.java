// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** A link to a server that can be cut, frozen and restored. */
final class TcpProxy implements AutoCloseable {

    private final AtomicInteger connections = new AtomicInteger();
    private final ServerSocket server;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private volatile List<InetSocketAddress> targets;
    private volatile Consumer<String> beforeRequest = request -> {};
    private volatile boolean cut;
    private volatile CompletableFuture<Void> thawed = CompletableFuture.completedFuture(null);

    TcpProxy(InetSocketAddress target) throws IOException {
        this.targets = List.of(target);
        this.server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        start(this::accept);
    }

    String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    /** Gives new connections to these servers in turn, as a load balancer does. */
    void leadTo(InetSocketAddress... servers) {
        targets = List.of(servers);
    }

    /** Passes the bytes that a client has sent to an action, as Latin-1 text, before they are forwarded. */
    void beforeRequest(Consumer<String> action) {
        beforeRequest = action;
    }

    int connections() {
        return connections.get();
    }

    /** Breaks all current and new connections. */
    void cut() {
        cut = true;
        sockets.forEach(TcpProxy::close);
    }

    /** Holds back all bytes but keeps accepting connections, as the kernel does for a stopped process. */
    void freeze() {
        if (thawed.isDone()) {
            thawed = new CompletableFuture<>();
        }
    }

    void restore() {
        cut = false;
        thawed.complete(null);
    }

    private void accept() {
        while (!server.isClosed()) {
            try {
                Socket inbound = server.accept();
                sockets.add(inbound);
                if (cut) {
                    close(inbound);
                    continue;
                }
                Socket outbound = connectFor(inbound);
                sockets.add(outbound);
                start(() -> copy(inbound, outbound, true));
                start(() -> copy(outbound, inbound, false));
            } catch (IOException e) {
                sockets.removeIf(Socket::isClosed); // the target is down or this proxy is closed
            }
        }
    }

    private Socket connectFor(Socket inbound) throws IOException {
        List<InetSocketAddress> servers = targets;
        InetSocketAddress target = servers.get(connections.getAndIncrement() % servers.size());
        try {
            return new Socket(target.getAddress(), target.getPort());
        } catch (IOException e) {
            close(inbound);
            throw e;
        }
    }

    private void copy(Socket from, Socket to, boolean fromClient) {
        byte[] buffer = new byte[16 * 1024];
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                thawed.join();
                if (fromClient) {
                    beforeRequest.accept(new String(buffer, 0, count, StandardCharsets.ISO_8859_1));
                }
                out.write(buffer, 0, count);
                out.flush();
            }
        } catch (IOException e) {
            sockets.removeIf(Socket::isClosed); // cut
        } finally {
            close(from);
            close(to);
        }
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "proxy");
        thread.setDaemon(true);
        thread.start();
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        cut();
        thawed.complete(null);
    }
}
