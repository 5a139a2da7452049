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
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import javax.net.ServerSocketFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The pool under many threads, with servers that have few workers, and at its end. */
class PoolTest extends Ledgers {

    private void callAtOnce(ThriftCaller<NewerLedger.Client> ledger, int threads, String action) throws Exception {
        List<Callable<String>> calls = IntStream.range(0, threads)
                .<Callable<String>>mapToObj(i ->
                        () -> ledger.call(NOT_IDEMPOTENT, client -> client.run("call " + i, action)))
                .toList();
        try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<String> call : executor.invokeAll(calls)) {
                call.get();
            }
        }
        assertThat(executed()).hasSize(threads).doesNotHaveDuplicates();
    }

    @Test
    void twoThousandVirtualThreadsShareFewConnections() throws Exception {
        LedgerServer server = server("a");

        callAtOnce(ledger(server.port()), 2_000, "slow");

        assertThat(server.acceptedConnections()).isLessThan(500);
    }

    /** If each caller had to wait until another's connection has been idle for long enough, they would run out of time. */
    @ParameterizedTest
    @ValueSource(strings = {"TSimpleServer", "TThreadPoolServer", "TThreadedServer"})
    void idleConnectionsGiveUpThePythonServersWorkers(String kind) throws Exception {
        var ledger = ledger(caller(
                CallerConfig.unguarded().withTimeout(Duration.ofSeconds(20)),
                process(Language.PYTHON, "a", 0, kind, "plain").port()));

        callAtOnce(ledger, 30, "slow");
    }

    @Test
    void limitPerHostProtectsAServerThatDropsSurplusConnections() throws Exception {
        LedgerServer server =
                closing(new LedgerServer("a", 0, journal(), "plain", ServerSocketFactory.getDefault(), 8));
        CallerConfig config = PATIENT.withBulkhead(BulkheadConfig.defaults().withPerHostMax(4));

        callAtOnce(ledger(caller(config, server.port())), 40, "slow");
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
