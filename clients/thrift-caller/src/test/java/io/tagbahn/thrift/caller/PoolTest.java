// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.thrift.caller;

import static io.tagbahn.client.calls.Idempotency.NOT_IDEMPOTENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.calls.BulkheadConfig;
import io.tagbahn.client.calls.CallRejected;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.ledger.NewerLedger;
import io.tagbahn.testsupport.Timeouts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ServerSocketFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The pool under many threads, with servers that have few workers, and at its end. */
class PoolTest extends Ledgers {

    /** The first calls wait with their connections until all have started, so that the pool grows as far as it may. */
    private void callAtOnce(ThriftCaller<NewerLedger.Client> ledger, int threads, int connections) throws Exception {
        callAtOnce(ledger, threads, connections, () -> {});
    }

    private void callAtOnce(
            ThriftCaller<NewerLedger.Client> ledger, int threads, int connections, Runnable whileWaiting)
            throws Exception {
        CompletableFuture<Boolean> gate = new CompletableFuture<>();
        AtomicInteger connected = new AtomicInteger();
        List<Future<String>> calls = new ArrayList<>();
        try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < threads; i++) {
                String id = "call " + i;
                calls.add(executor.submit(() -> ledger.call(NOT_IDEMPOTENT, client -> {
                    connected.incrementAndGet();
                    gate.join();
                    return client.run(id, "ok");
                })));
            }
            try {
                await().until(() -> ledger.caller().counters().calls() == threads && connected.get() >= connections);
                whileWaiting.run();
            } finally {
                gate.complete(true);
            }
        }
        for (Future<String> call : calls) {
            call.get();
        }
        assertThat(executed()).hasSize(threads).doesNotHaveDuplicates();
    }

    @Test
    void twoThousandVirtualThreadsShareFewConnections() throws Exception {
        LedgerServer server = server("a");

        int limit = BulkheadConfig.defaults().perHostMax();

        callAtOnce(
                ledger(server.port()),
                2_000,
                limit,
                () -> assertThat(server.acceptedConnections()).isLessThanOrEqualTo(limit));

        assertThat(server.acceptedConnections()).isLessThan(500);
    }

    /** If each caller had to wait until another's connection has been idle for long enough, they would run out of time. */
    @ParameterizedTest
    @ValueSource(strings = {"TSimpleServer", "TThreadPoolServer", "TThreadedServer"})
    void idleConnectionsGiveUpThePythonServersWorkers(String kind) throws Exception {
        var ledger = ledger(caller(
                CallerConfig.unguarded().withTimeout(Duration.ofSeconds(20)),
                process(Language.PYTHON, "a", 0, kind, "plain").port()));

        callAtOnce(ledger, 30, 30);
    }

    @Test
    void limitPerHostProtectsAServerThatDropsSurplusConnections() throws Exception {
        LedgerServer server =
                closing(new LedgerServer("a", 0, journal(), "plain", ServerSocketFactory.getDefault(), 8));
        CallerConfig config = PATIENT.withBulkhead(BulkheadConfig.defaults().withPerHostMax(4));

        callAtOnce(ledger(caller(config, server.port())), 40, 4);
    }

    @Test
    void surplusIdleConnectionsAreClosedAtOnce() throws Exception {
        LedgerServer server = server("a");
        var pool = new ConnectionPool<>(new Connection.Settings<>(
                NewerLedger.Client::new, LedgerServer.transports("plain"), LedgerServer.protocols("plain"), null));
        List<Connection<NewerLedger.Client>> connections = new ArrayList<>();
        while (connections.size() <= ConnectionPool.IDLE_PER_HOST_MAX) {
            connections.add(pool.borrow(instance("127.0.0.1:" + server.port()).address(), Timeouts.PATIENCE));
        }

        connections.forEach(pool::release);

        assertThat(connections).anyMatch(connection -> !connection.socket.isOpen());
        pool.close();
        assertThat(connections).noneMatch(connection -> connection.socket.isOpen());
    }

    @Test
    void closingLetsACallFinishAndLeavesNoThreadOrSocket() throws Exception {
        LedgerServer server = server("a");
        var ledger = ledger(server.port());
        FutureTask<String> call =
                new FutureTask<>(() -> ledger.call(NOT_IDEMPOTENT, client -> client.run("1", "hang")));
        Thread.ofVirtual().start(call);
        await().until(() -> executed().contains("1"));
        ledger.call(NOT_IDEMPOTENT, client -> client.run("2", "ok"));

        ledger.close();
        server.resume();

        assertThat(call.get()).isEqualTo("a");
        assertThatThrownBy(() -> ledger.call(NOT_IDEMPOTENT, client -> client.run("3", "ok")))
                .isInstanceOf(CallRejected.class);
        await().until(() -> server.openConnections() == 0);
        await().untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
                .extracting(Thread::getName)
                .noneMatch(name -> name.startsWith("tagbahn-thrift") || name.startsWith("tagbahn-caller")));
    }
}
