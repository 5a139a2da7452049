// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.thrift.caller;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.awaitility.Awaitility.await;

import io.tagbahn.ledger.Entry;
import io.tagbahn.ledger.Ledger;
import io.tagbahn.ledger.Refused;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import javax.net.ServerSocketFactory;
import org.apache.thrift.TMultiplexedProcessor;
import org.apache.thrift.TProcessor;
import org.apache.thrift.protocol.TBinaryProtocol;
import org.apache.thrift.protocol.TCompactProtocol;
import org.apache.thrift.protocol.TProtocolFactory;
import org.apache.thrift.server.TServer;
import org.apache.thrift.server.TThreadPoolServer;
import org.apache.thrift.transport.TServerSocket;
import org.apache.thrift.transport.TSocket;
import org.apache.thrift.transport.TTransportException;
import org.apache.thrift.transport.TTransportFactory;
import org.apache.thrift.transport.layered.TFramedTransport;
import org.jspecify.annotations.Nullable;

/** libthrift's {@code TThreadPoolServer} on a loopback port. It appends the id of each call that it executes to a journal. */
final class LedgerServer implements Ledger.Iface, AutoCloseable {

    private final String name;
    private final Path journal;
    private final ServerSocket listener;
    private final TServer server;
    private final CompletableFuture<Void> serving;
    private final List<Socket> accepted = new CopyOnWriteArrayList<>();
    private final CountDownLatch resumed = new CountDownLatch(1);

    LedgerServer(String name, Path journal) throws IOException, TTransportException {
        this(name, 0, journal, "plain", ServerSocketFactory.getDefault(), 1_000);
    }

    /** @param wire may contain the words framed, compact and multiplexed */
    LedgerServer(String name, int port, Path journal, String wire, ServerSocketFactory sockets, int workers)
            throws IOException, TTransportException {
        this.name = name;
        this.journal = journal;
        listener = sockets.createServerSocket(port, 1_000, InetAddress.getLoopbackAddress());
        TServerSocket transport = new TServerSocket(listener, 0) {
            @Override
            public TSocket accept() throws TTransportException {
                TSocket socket = super.accept();
                accepted.add(socket.getSocket());
                return socket;
            }
        };
        TProcessor processor = new Ledger.Processor<>(this);
        if (wire.contains("multiplexed")) {
            TMultiplexedProcessor multiplexed = new TMultiplexedProcessor();
            multiplexed.registerProcessor("ledger", processor);
            processor = multiplexed;
        }
        server = new TThreadPoolServer(new TThreadPoolServer.Args(transport)
                .processor(processor)
                .transportFactory(transports(wire))
                .protocolFactory(protocols(wire))
                .minWorkerThreads(1)
                .maxWorkerThreads(workers));
        serving = CompletableFuture.runAsync(server::serve, Thread.ofPlatform().daemon()::start);
        await().pollDelay(Duration.ZERO).forever().until(server::isServing);
    }

    /** Runs until its input ends. The arguments are those of {@code ledger_server.py}. */
    public static void main(String[] arguments) throws Exception {
        LedgerServer server = new LedgerServer(
                arguments[0],
                Integer.parseInt(arguments[1]),
                Path.of(arguments[2]),
                arguments[4],
                ServerSocketFactory.getDefault(),
                1_000);
        System.out.println(server.port());
        var _ = System.in.read();
    }

    static TTransportFactory transports(String wire) {
        return wire.contains("framed") ? new TFramedTransport.Factory() : new TTransportFactory();
    }

    static TProtocolFactory protocols(String wire) {
        return wire.contains("compact") ? new TCompactProtocol.Factory() : new TBinaryProtocol.Factory();
    }

    int port() {
        return listener.getLocalPort();
    }

    int acceptedConnections() {
        return accepted.size();
    }

    long openConnections() {
        return accepted.stream().filter(socket -> !socket.isClosed()).count();
    }

    void closeConnections() {
        for (Socket socket : accepted) {
            try (socket) {
                socket.shutdownOutput(); // unlike closing, this takes effect before the worker wakes
            } catch (IOException _) {
                // The worker has closed it.
            }
        }
    }

    /** Lets the calls that hang respond. */
    void resume() {
        resumed.countDown();
    }

    @Override
    public @Nullable String run(String id, String action) throws Refused {
        note(id);
        try {
            switch (action) {
                case "refuse" -> throw new Refused("no");
                case "crash" -> throw new IllegalStateException("crash");
                case "die" -> Runtime.getRuntime().halt(1);
                case "hang" -> resumed.await();
                default -> {}
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return action.equals("nothing") ? null : name;
    }

    @Override
    public ByteBuffer echo(ByteBuffer data) {
        return data;
    }

    @Override
    public void store(Entry entry) {
        note(entry.text);
    }

    @Override
    public void note(String id) {
        try {
            Files.writeString(journal, id + "\n", CREATE, APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        server.stop();
        resume();
        await().until(() -> {
            closeConnections();
            return serving.isDone();
        });
    }
}
