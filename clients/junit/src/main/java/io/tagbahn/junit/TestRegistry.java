// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.junit;

import io.tagbahn.client.OntologyFile;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Unreachable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A node that keeps its addresses and its temporary data directory across restarts, and a client. Not thread-safe. */
final class TestRegistry implements AutoCloseable {

    private static final String LISTEN = "node.listen";
    private static final String HTTP_LISTEN = "http.listen";
    private static final String DATA_DIRECTORY = "node.data-dir";
    private static final String HOST = "127.0.0.1";

    /** The settings that a test cannot change. */
    static final Set<String> RESERVED_SETTINGS = Set.of(LISTEN, HTTP_LISTEN, DATA_DIRECTORY);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    private final Path directory;
    private final Map<String, String> settings = new HashMap<>(Map.of(
            LISTEN,
            HOST + ":0",
            HTTP_LISTEN,
            HOST + ":0",
            "cluster.listen",
            HOST + ":0",
            "node.drain",
            "0ms",
            "lease.checkpoint",
            "false"));
    private final RegistryClient client;
    private @Nullable IsolatedNode node;

    /** @param previous the {@link #addresses} of an earlier node, which this one takes if they are still free */
    TestRegistry(
            Map<String, String> given,
            Map<String, String> previous,
            List<Path> taxonomies,
            UnaryOperator<RegistryClientConfig> clientConfig) {
        try {
            directory = Files.createTempDirectory("tagbahn-node-data");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create the node's data directory", e);
        }
        settings.putAll(Patience.nodeSettings(given));
        previous.forEach((key, address) -> {
            if (isFree(address)) {
                settings.put(key, address);
            }
        });
        settings.put(DATA_DIRECTORY, directory.toString());
        try {
            startNode();
            client = RegistryClient.connect(
                    clientConfig.apply(Patience.clientConfig().withRegistries(address())));
        } catch (RuntimeException | Error e) {
            discardNode();
            throw e;
        }
        try {
            awaitReady();
            taxonomies.forEach(this::upload);
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    private static boolean isFree(String address) {
        try (ServerSocket probe = new ServerSocket()) {
            probe.bind(new InetSocketAddress(
                    InetAddress.getAllByName(HOST)[0], HostPort.parse(address).port()));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the listen addresses, by the keys of their settings. */
    Map<String, String> addresses() {
        return Map.of(LISTEN, address(), HTTP_LISTEN, httpAddress());
    }

    private void upload(Path file) {
        OntologyFile document = OntologyFile.read(IsolatedNode.iriOf(file), file);
        try {
            client.ontologies().put(document);
        } catch (RegistryException e) {
            throw new IllegalStateException(file + ": " + e.getMessage(), e);
        }
    }

    RegistryClient client() {
        return client;
    }

    String address() {
        return Objects.requireNonNull(settings.get(LISTEN));
    }

    String httpAddress() {
        return Objects.requireNonNull(settings.get(HTTP_LISTEN));
    }

    void start() {
        if (node == null) {
            startNode();
            awaitReady();
        }
    }

    private void startNode() {
        IsolatedNode started = IsolatedNode.start(settings);
        node = started;
        settings.put(LISTEN, HOST + ":" + started.address().getPort());
        settings.put(
                HTTP_LISTEN, HOST + ":" + started.httpAddress().orElseThrow().getPort());
    }

    /** Asks through the client, so that this also waits for the client to reconnect. */
    private void awaitReady() {
        long deadlineNanos = System.nanoTime() + Patience.TIMEOUT.toNanos();
        RegistryException failure = null;
        while (System.nanoTime() - deadlineNanos < 0 && !Thread.currentThread().isInterrupted()) {
            try {
                if (client.status().ready()) {
                    return;
                }
            } catch (Unreachable | OutcomeUnknown | NotReady e) {
                failure = e;
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        throw new IllegalStateException("the node at " + address() + " did not become ready", failure);
    }

    void stop() {
        IsolatedNode running = node;
        node = null;
        if (running != null) {
            running.close();
        }
    }

    private void discardNode() {
        stop();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + directory, e);
        }
    }

    @Override
    public void close() {
        try {
            client.close();
        } finally {
            discardNode();
        }
    }
}
