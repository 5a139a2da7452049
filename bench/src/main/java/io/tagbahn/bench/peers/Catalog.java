// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.peers;

import io.tagbahn.bench.harness.HttpConnection;
import io.tagbahn.bench.process.ChildProcesses;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The registrations that every registry holds: services of three instances, with names of equal length. */
record Catalog(int services) {

    static final int INSTANCES = 3;

    /** The instances of a service have the hosts 127.0.0.1, 127.0.0.2 and so on, and ports from this one. */
    static final int FIRST_PORT = 8080;

    private static final int CONNECTIONS = 16;

    String service(int number) {
        return "svc-%06d".formatted(number % services);
    }

    List<String> names() {
        return IntStream.range(0, services).mapToObj(this::service).toList();
    }

    /** Registers everything, and checks the lookup of every service. */
    void load(Registry registry, ChildProcesses children) throws IOException, InterruptedException {
        RegistryApi api = registry.api();
        List<HttpConnection.Request> registrations = new ArrayList<>();
        for (int slot = 0; slot < INSTANCES; slot++) {
            for (String service : names()) {
                registrations.add(api.register(service, service + "-" + slot, slot));
            }
        }
        // A cluster that has just formed may refuse a write, and a replica may lag.
        children.await(registry.name() + " to accept all instances", registry.processes(), () -> {
            sendAll(registry.httpPorts(), registrations, api.registered());
            return true;
        });
        children.await(registry.name() + " to return all instances", registry.processes(), () -> {
            sendAll(registry.httpPorts(), names().stream().map(api::lookup).toList(), api.found());
            return true;
        });
    }

    /** Receives the response to a request. */
    interface ResponseHandler {
        void handle(HttpConnection.Request request, HttpConnection.Response response) throws IOException;
    }

    /** Fails at the first response that lacks an expected text. */
    static void sendAll(List<Integer> ports, List<HttpConnection.Request> requests, List<String> expected)
            throws IOException {
        sendAll(ports, CONNECTIONS, requests, (request, response) -> response.require(expected));
    }

    /** Sends in concurrent batches, so that a registry can commit several writes with one fsync. */
    static void sendAll(
            List<Integer> ports, int batchSize, List<HttpConnection.Request> requests, ResponseHandler handler)
            throws IOException {
        List<HttpConnection> connections = new ArrayList<>();
        try {
            for (int i = 0; i < batchSize; i++) {
                connections.add(new HttpConnection(ports.get(i % ports.size())));
            }
            for (int first = 0; first < requests.size(); first += batchSize) {
                int count = Math.min(batchSize, requests.size() - first);
                for (int i = 0; i < count; i++) {
                    connections.get(i).send(requests.get(first + i));
                }
                for (int i = 0; i < count; i++) {
                    handler.handle(requests.get(first + i), connections.get(i).receive());
                }
            }
        } finally {
            for (HttpConnection connection : connections) {
                connection.close();
            }
        }
    }
}
