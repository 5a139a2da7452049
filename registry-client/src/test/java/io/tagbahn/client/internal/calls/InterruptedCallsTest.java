// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tagbahn.client.calls.CallOutcomeUnknown;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.HostCall;
import io.tagbahn.client.calls.HttpCaller;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The application interrupts threads that wait for a host, which accepts connections and never responds. */
final class InterruptedCallsTest {

    private final ServerSocket server = new ServerSocket(0, 1_000, InetAddress.getLoopbackAddress());

    InterruptedCallsTest() throws IOException {}

    @AfterEach
    void closeServer() throws IOException {
        server.close();
    }

    private Caller caller(CallerConfig config) {
        Instance host = Instance.of(new ServiceName("books"), HostPort.parse("127.0.0.1:" + server.getLocalPort()));
        return Caller.of(List.of(host), TestingHosts.BOOKS, config.withTimeout(Duration.ofMinutes(1)));
    }

    @Test
    void virtualThreadsThatReadASocketOpenNoBreaker() throws Exception {
        try (Socket unused = new Socket(server.getInetAddress(), server.getLocalPort())) {
            checkInterrupts(_ -> {
                try (Socket socket = new Socket()) {
                    socket.connect(unused.getRemoteSocketAddress());
                    Thread.currentThread().interrupt();
                    return socket.getInputStream().read();
                }
            });
        }
    }

    @Test
    void interruptThatAClientHasWrappedOpensNoBreaker() throws Exception {
        checkInterrupts(_ -> {
            Thread.currentThread().interrupt();
            try {
                new CountDownLatch(1).await();
                return 0;
            } catch (InterruptedException e) {
                throw new IOException("the request has failed", e);
            }
        });
    }

    private void checkInterrupts(HostCall<Integer> function) throws Exception {
        try (Caller caller = caller(CallerConfig.defaults())) {
            for (int i = 0; i < 10; i++) {
                CompletableFuture<Void> checked = CompletableFuture.runAsync(
                        () -> {
                            Throwable failure = catchThrowable(() -> caller.call(Idempotency.IDEMPOTENT, function));
                            assertThat(Thread.interrupted())
                                    .as("is interrupted")
                                    .isTrue();
                            assertThat(failure).isInstanceOf(CallOutcomeUnknown.class);
                        },
                        Thread::startVirtualThread);
                checked.get();
            }
            assertThat(caller.counters().breakersOpened()).isZero();
            assertThat(caller.counters().attempts()).isEqualTo(10);
        }
    }

    @Test
    void threadThatIsAlreadyInterruptedSendsNoRequest() throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://books/")).build();
        try (HttpCaller books = HttpCaller.of(caller(CallerConfig.unguarded()))) {
            for (int i = 0; i < 500; i++) {
                Thread.currentThread().interrupt();
                var _ = catchThrowable(() -> books.send(request, BodyHandlers.discarding()));
                assertThat(Thread.interrupted()).isTrue();
            }
        }
        try (Socket last = new Socket(server.getInetAddress(), server.getLocalPort());
                Socket first = server.accept()) {
            assertThat(first.getPort()).as("the first connection").isEqualTo(last.getLocalPort());
        }
    }

    @Test
    void interruptNearTheTimeoutOfARequestStaysSet() throws Exception {
        AtomicInteger lost = new AtomicInteger();
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://books/"))
                .timeout(Duration.ofMillis(100))
                .build();
        try (HttpCaller books = HttpCaller.of(caller(CallerConfig.unguarded()))) {
            List<Thread> threads = new ArrayList<>();
            for (int i = 0; i < 600; i++) {
                Duration delay = Duration.ofMillis(98 + i % 6);
                threads.add(Thread.startVirtualThread(() -> {
                    Thread sender = Thread.currentThread();
                    CompletableFuture<Void> interrupted = new CompletableFuture<Void>()
                            .completeOnTimeout(null, delay.toMillis(), TimeUnit.MILLISECONDS)
                            .thenRun(sender::interrupt);
                    var _ = catchThrowable(() -> books.send(request, BodyHandlers.discarding()));
                    interrupted.join();
                    lost.addAndGet(Thread.interrupted() ? 0 : 1);
                }));
            }
            for (Thread thread : threads) {
                thread.join();
            }
        }
        assertThat(lost).hasValue(0);
    }
}
