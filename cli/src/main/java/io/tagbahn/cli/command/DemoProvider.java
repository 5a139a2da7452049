// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * A payment provider of the demo, which runs as a process of its own and responds like the providers of {@code examples/payments}.
 *
 * <p>Its argument is its name. It reads the registry's addresses from standard input, and exits when that closes, so it cannot outlive the demo.
 */
final class DemoProvider {

    private static final String CURRENCY = "currency=";

    private DemoProvider() {}

    public static void main(String[] args) {
        try {
            serve(args[0]);
        } catch (IOException | RuntimeException e) {
            System.err.println(e);
            System.exit(1);
        }
        System.exit(0);
    }

    private static void serve(String name) throws IOException {
        List<Tag> tags = DemoPayments.description(name).tags();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext("/charge", exchange -> charge(name, exchange));
        server.start();
        HostPort address = HostPort.parse("127.0.0.1:" + server.getAddress().getPort());

        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        String nodes = input.readLine();
        if (nodes == null) {
            return;
        }
        // With a fixed ID, a restarted provider replaces the registration of the killed one.
        Instance instance = Instance.of(new ServiceName(name), address).withId(new InstanceId(name + "-1"));
        RegistryClient.connect(DemoPayments.clientConfig(nodes)).register(instance, tags);
        System.out.println("ready " + address);
        input.transferTo(Writer.nullWriter());
    }

    private static void charge(String name, HttpExchange exchange) throws IOException {
        try (exchange) {
            String currency = Arrays.stream(
                            Objects.toString(exchange.getRequestURI().getQuery(), "")
                                    .split("&", -1))
                    .filter(parameter -> parameter.startsWith(CURRENCY))
                    .map(parameter -> parameter.substring(CURRENCY.length()))
                    .findFirst()
                    .orElse("");
            byte[] receipt = ("paid " + name + " in " + currency).getBytes(UTF_8);
            // The demo pays right after a kill. On a kept connection, the caller could not know whether the dead
            // provider had
            // taken that payment, and would rightly refuse to repeat it.
            exchange.getResponseHeaders().set("Connection", "close");
            exchange.sendResponseHeaders(200, receipt.length);
            exchange.getResponseBody().write(receipt);
        }
    }
}
