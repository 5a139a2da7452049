// SPDX-License-Identifier: Apache-2.0
package org.example.cards;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.CalledHost;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.Idempotency;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.RequestOptions;
import java.util.concurrent.CompletionStage;

/** A payment service whose checkout calls whichever service offers the concept {@code payment}. */
public final class Cards implements AutoCloseable {

    private final Vertx vertx = Vertx.vertx();
    private final HttpClient http = vertx.createHttpClient();
    private final RegistryClient registry;
    private final Caller payment;

    Cards(String registryAddress, int port) {
        registry = RegistryClient.connect(registryAddress);
        payment = Caller.of(registry, CallTarget.concept("payment"));
        HttpServer server =
                await(vertx.createHttpServer().requestHandler(this::handle).listen(port, "127.0.0.1"));
        registry.register("cards", "127.0.0.1:" + server.actualPort());
    }

    public static void main(String[] arguments) {
        Cards cards = new Cards(System.getenv("TAGBAHN_REGISTRY"), Integer.parseInt(System.getenv("PORT")));
        Runtime.getRuntime().addShutdownHook(new Thread(cards::close));
    }

    private void handle(HttpServerRequest request) {
        if (request.path().equals("/pay")) {
            request.response().end("paid by card");
        } else {
            Future.fromCompletionStage(payment.callAsync(Idempotency.IDEMPOTENT, this::pay))
                    .onSuccess(receipt -> request.response().end(receipt))
                    .onFailure(error -> request.response().setStatusCode(503).end(error.toString()));
        }
    }

    private CompletionStage<Buffer> pay(CalledHost host) {
        return http.request(new RequestOptions().setAbsoluteURI("http://" + host.address() + "/pay"))
                .compose(request -> request.send().compose(HttpClientResponse::body))
                .toCompletionStage();
    }

    @Override
    public void close() {
        payment.close();
        registry.close();
        await(vertx.close());
    }

    private static <T> T await(Future<T> future) {
        return future.toCompletionStage().toCompletableFuture().join();
    }
}
