// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.examples.plain;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.HttpCaller;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** Calls a service over HTTP. The {@link HttpCaller} picks the host and handles retries. */
final class Reader implements AutoCloseable {

    private final HttpCaller caller;

    Reader(RegistryClient registry, CallTarget target) {
        this.caller = HttpCaller.of(Caller.of(registry, target));
    }

    String read(String title) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://bookshop/" + title))
                .timeout(Duration.ofSeconds(10))
                .build();
        return caller.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    @Override
    public void close() {
        caller.close();
    }
}
