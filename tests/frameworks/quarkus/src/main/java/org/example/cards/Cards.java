// SPDX-License-Identifier: Apache-2.0
package org.example.cards;

import io.quarkus.runtime.Startup;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.Idempotency;
import jakarta.annotation.PreDestroy;
import jakarta.inject.Singleton;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** A payment service whose checkout calls whichever service offers the concept {@code payment}. */
@Startup
@Singleton
@Path("/")
public class Cards {

    private final HttpClient http = HttpClient.newHttpClient();
    private final RegistryClient registry;
    private final Caller payment;

    Cards(
            @ConfigProperty(name = "tagbahn.registry") String address,
            @ConfigProperty(name = "quarkus.http.port") int port) {
        registry = RegistryClient.connect(address);
        registry.register("cards", "127.0.0.1:" + port);
        payment = Caller.of(registry, CallTarget.concept("payment"));
    }

    @GET
    @Path("pay")
    public String pay() {
        return "paid by card";
    }

    @GET
    @Path("checkout")
    public String checkout() {
        return payment.call(Idempotency.IDEMPOTENT, host -> {
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + host.address() + "/pay"))
                    .timeout(host.remaining())
                    .build();
            return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
        });
    }

    @PreDestroy
    void close() {
        payment.close();
        registry.close();
    }
}
