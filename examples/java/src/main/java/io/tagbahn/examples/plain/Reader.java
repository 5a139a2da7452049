// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.examples.plain;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.CalledHost;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.Idempotency;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** Calls a service with the JDK's HTTP client. The {@link Caller} picks the host and handles retries. */
final class Reader implements AutoCloseable {

    private final HttpClient http = HttpClient.newHttpClient();
    private final Caller caller;

    Reader(RegistryClient registry, CallTarget target) {
        this.caller = Caller.of(registry, target);
    }

    String read(String title) {
        return caller.call(Idempotency.IDEMPOTENT, host -> get(host, title));
    }

    private String get(CalledHost host, String title) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + host.address() + "/" + title))
                .timeout(host.remaining())
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    @Override
    public void close() {
        caller.close();
    }
}
