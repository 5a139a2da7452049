// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static java.net.http.HttpRequest.BodyPublishers.noBody;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.HttpCaller;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.SparqlSelector;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The README's checkout. It sends 50 POSTs a second to the cheapest provider, and records each one that is lost. */
final class TestingCheckout implements AutoCloseable {

    static final String NAME = "readme-checkout";
    static final Path EXAMPLE = Path.of("..", "examples", "payments").toAbsolutePath();

    /**
     * A provider in Python that has no signal handler. Its arguments are a name, HOST:PORT and optionally a file. Until that
     * file exists, it is warming up: it answers with 503, and prints {@code early call} for each payment.
     */
    static final String PROVIDER = """
            import os, sys, time
            from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

            name, address, *warm = sys.argv[1:]

            class Charge(BaseHTTPRequestHandler):
                protocol_version = "HTTP/1.1"
                disable_nagle_algorithm = True

                def respond(self, status):
                    self.send_response(status)
                    self.send_header("Content-Length", str(len(name)))
                    self.end_headers()
                    self.wfile.write(name.encode())

                def do_GET(self):
                    self.respond(200 if self.path == "/warm" and all(map(os.path.exists, warm)) else 503)

                def do_POST(self):
                    if all(map(os.path.exists, warm)):
                        time.sleep(0.01)  # A charge takes time, so that a stop can interrupt it.
                        self.respond(200)
                    else:
                        print("early call", flush=True)
                        self.respond(503)

                def log_message(self, *arguments):
                    pass

            host, port = address.split(":")
            server = ThreadingHTTPServer((host, int(port)), Charge)
            print("listening", flush=True)
            server.serve_forever()
            """;

    private static final int CALLS_PER_SECOND = 50;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final RegistryClient registry;
    private final HttpCaller payments;
    private final SparqlSelector inEuros;
    private final ScheduledExecutorService customers = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> paying;
    private final AtomicLong calls = new AtomicLong();
    private final BlockingQueue<String> lost = new LinkedBlockingQueue<>();
    private volatile String lastReceipt = "";

    /** Returns once a provider has taken a payment. Calls count from then on. */
    TestingCheckout(RegistryClientConfig config) {
        registry = RegistryClient.connect(config.withCaller(NAME));
        SparqlSelector cheapest = SparqlSelector.read(EXAMPLE.resolve("cheapest.rq"));
        inEuros = cheapest.with("currency", new Iri("https://shop.example/ns#EUR"));
        payments = HttpCaller.of(Caller.of(registry, cheapest));
        await().ignoreExceptions()
                .untilAsserted(() -> assertThat(pay().statusCode()).isEqualTo(200));
        paying = customers.scheduleAtFixedRate(this::payAndRecord, 0, 1000 / CALLS_PER_SECOND, TimeUnit.MILLISECONDS);
    }

    private HttpResponse<String> pay() {
        HttpRequest charge = HttpRequest.newBuilder(URI.create("http://payments/charge/EUR"))
                .timeout(TIMEOUT)
                .POST(noBody())
                .build();
        return payments.send(inEuros, charge, BodyHandlers.ofString());
    }

    private void payAndRecord() {
        try {
            HttpResponse<String> receipt = pay();
            if (receipt.statusCode() == 200) {
                lastReceipt = receipt.body();
            } else {
                lost.add("HTTP " + receipt.statusCode() + " from " + receipt.body());
            }
        } catch (RuntimeException e) {
            lost.add(e.toString());
        }
        calls.incrementAndGet();
    }

    /** Waits for the calls of two seconds, in which a caller learns of a change. */
    void awaitCalls() {
        long target = calls.get() + 2 * CALLS_PER_SECOND;
        await().until(() -> calls.get() >= target);
    }

    void awaitReceiptFrom(String provider) {
        await().untilAsserted(() -> assertThat(lastReceipt).isEqualTo(provider));
    }

    /** Returns the errors of the calls that were lost since this method was last called. */
    List<String> takeLost() {
        List<String> errors = new ArrayList<>();
        lost.drainTo(errors);
        return errors;
    }

    @Override
    public void close() {
        paying.cancel(false);
        customers.shutdown();
        await().until(customers::isTerminated);
        payments.close();
        registry.close();
    }
}
