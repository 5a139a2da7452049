// SPDX-License-Identifier: Apache-2.0
package org.example.payments;

import static java.net.URLEncoder.encode;
import static java.net.http.HttpRequest.BodyPublishers.noBody;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.calls.CallFailure;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.HttpCaller;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.SparqlSelector;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;

/** Answers {@code POST /pay/CURRENCY} by calling the cheapest provider of that currency. It knows no provider by name. */
public final class Checkout implements AutoCloseable {

    static final String SHOP = "https://shop.example/ns#";
    private static final int PAYMENT_SECONDS_MAX = 10;

    private final Duration timeout;
    private final SparqlSelector cheapest;
    private final HttpCaller payments;

    Checkout(RegistryClient registry, Path query, Duration timeout) throws InterruptedException {
        this.timeout = timeout;
        cheapest = SparqlSelector.read(query);
        payments = HttpCaller.of(Caller.of(registry, cheapest));
        // A checkout that started without the descriptions would replace a working one, and fail its payments.
        while (!payments.awaitReady(Duration.ofMinutes(1))) {
            System.err.println("Waiting for the registry to send the descriptions.");
        }
    }

    /** Returns the provider's response. A request moves to the next provider only if the cheaper one has certainly not executed it. */
    HttpResponse<String> pay(String currency) {
        SparqlSelector selector = cheapest.with("currency", new Iri(SHOP + currency));
        return charge(selector, currency);
    }

    /** Pays one provider, such as the one that a customer has chosen among the {@link Offers}. No other takes its place. */
    HttpResponse<String> book(String provider, String currency) {
        SparqlSelector selector = cheapest.with("currency", new Iri(SHOP + currency));
        return charge(selector.with("provider", new Iri(provider)), currency);
    }

    private HttpResponse<String> charge(SparqlSelector selector, String currency) {
        URI uri = URI.create("http://payments/charge?currency=" + encode(currency, UTF_8));
        var charge = HttpRequest.newBuilder(uri).timeout(timeout).POST(noBody()).build();
        return payments.send(selector, charge, BodyHandlers.ofString());
    }

    private Http.Response handle(URI request) {
        try {
            HttpResponse<String> receipt = pay(request.getRawPath().substring("/pay/".length()));
            return new Http.Response(receipt.statusCode(), receipt.body());
        } catch (InvalidArgument e) {
            return new Http.Response(400, e.reason());
        } catch (CallFailure e) {
            return new Http.Response(502, e.toString());
        }
    }

    @Override
    public void close() {
        payments.close();
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        if (args.length != 3) {
            System.err.println("usage: Checkout REGISTRY QUERY-FILE PORT");
            System.exit(2);
        }
        RegistryClient registry = RegistryClient.connect(
                RegistryClientConfig.fromEnvironment().withRegistries(args[0]).withCaller("checkout"));
        Checkout checkout = new Checkout(registry, Path.of(args[1]), Duration.ofSeconds(PAYMENT_SECONDS_MAX));
        HttpServer server = Http.serve(Integer.parseInt(args[2]), "/pay/", checkout::handle);
        registry.closeOnShutdown(Duration.ZERO, () -> {
            server.stop(PAYMENT_SECONDS_MAX); // Stopping must outlast the longest payment.
            checkout.close();
        });
        Http.announceReady(server);
    }
}
