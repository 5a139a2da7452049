// SPDX-License-Identifier: Apache-2.0
package org.example.payments;

import static io.tagbahn.client.calls.Idempotency.NOT_IDEMPOTENT;

import com.sun.net.httpserver.HttpServer;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.calls.CallFailure;
import io.tagbahn.client.calls.CalledHost;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.HostRejected;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** Answers {@code POST /pay/CURRENCY} by calling the cheapest provider of that currency. It knows no provider by name. */
public final class Checkout implements AutoCloseable {

    private final Duration timeout;
    private final SparqlSelector cheapest;
    private final SemanticCopy copy;
    private final Caller providers;

    Checkout(RegistryClient registry, Path query, Duration timeout) throws InterruptedException {
        this.timeout = timeout;
        cheapest = SparqlSelector.read(query);
        copy = SemanticCopy.of(registry, Reasoning.rdfs().withTags());
        providers = Caller.of(copy, cheapest);
        if (!copy.awaitReady(Duration.ofMinutes(1))) {
            System.err.println("Calls will fail until the registry has sent the descriptions.");
        }
    }

    /** Returns the receipt. A call moves to the next provider only if the cheaper one has certainly not executed it. */
    String pay(String currency) {
        SparqlSelector selector = cheapest.withTurtle("currency", ":" + currency);
        return providers.call(selector, timeout, NOT_IDEMPOTENT, host -> charge(host, currency));
    }

    private static String charge(CalledHost host, String currency) throws IOException, InterruptedException {
        Http.Response response = Http.post("http://" + host.address() + "/charge/" + currency, host.remaining());
        return switch (response.status()) {
            case 200 -> response.body();
            case 429 -> throw new HostRejected(host.address() + " is overloaded");
            default -> throw new IOException(host.address() + " returned status " + response.status());
        };
    }

    private Http.Response handle(String currency) {
        try {
            return new Http.Response(200, pay(currency));
        } catch (InvalidArgument e) {
            return new Http.Response(400, e.reason());
        } catch (CallFailure e) {
            return new Http.Response(502, e.toString());
        }
    }

    @Override
    public void close() {
        providers.close();
        copy.close();
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        if (args.length != 3) {
            System.err.println("usage: Checkout REGISTRY QUERY-FILE PORT");
            System.exit(2);
        }
        RegistryClient registry = RegistryClient.connect(
                RegistryClientConfig.defaults().withRegistries(args[0]).withCaller("checkout"));
        Checkout checkout = new Checkout(registry, Path.of(args[1]), Duration.ofSeconds(10));
        HttpServer server = Http.serve(Integer.parseInt(args[2]), "/pay/", checkout::handle);
        registry.closeOnShutdown(Duration.ZERO, () -> {
            server.stop(1);
            checkout.close();
        });
        System.out.println("ready " + Http.address(server));
    }
}
