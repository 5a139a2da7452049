// SPDX-License-Identifier: Apache-2.0
package org.example.payments;

import com.sun.net.httpserver.HttpServer;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.Description;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** A payment provider. It registers its description, and answers {@code POST /charge?currency=CURRENCY} with a receipt. */
public final class Provider {

    private final HttpServer server;

    /** Starts the provider. The registry client renews its lease, and deregisters it when the client closes. */
    Provider(RegistryClient registry, String name, Path description, int port) throws IOException {
        server = Http.serve(
                port,
                "/charge",
                uri -> new Http.Response(200, "paid " + name + " in " + Http.parameter(uri, "currency")));
        try {
            Instance instance = Instance.of(new ServiceName(name), Http.address(server));
            registry.register(instance, Description.read(description).tags());
        } catch (RuntimeException e) {
            stop();
            throw e;
        }
    }

    /** Closes the port, but does not deregister. */
    void stop() {
        server.stop(0);
    }

    public static void main(String[] args) throws IOException {
        if (args.length != 4) {
            System.err.println("usage: Provider REGISTRY NAME DESCRIPTION-FILE PORT");
            System.exit(2);
        }
        RegistryClient registry =
                RegistryClient.connect(RegistryClientConfig.fromEnvironment().withRegistries(args[0]));
        Provider provider = new Provider(registry, args[1], Path.of(args[2]), Integer.parseInt(args[3]));
        // On SIGTERM, deregister first, and keep serving until the callers have noticed.
        // Stopping must then outlast the longest charge, which here takes under a second.
        registry.closeOnShutdown(Duration.ofSeconds(5), () -> provider.server.stop(1));
        Http.announceReady(provider.server);
    }
}
