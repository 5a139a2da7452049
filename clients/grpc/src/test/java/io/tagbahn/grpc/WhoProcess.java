// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.grpc;

import io.grpc.Server;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.testing.ChildProcess;
import java.time.Duration;
import java.util.List;

/** A {@code books} server that stays registered until it is terminated. */
final class WhoProcess {

    private static final Duration DRAIN = Duration.ofMillis(1_500);

    private WhoProcess() {}

    /** @param arguments the registry addresses and the server's name */
    public static void main(String[] arguments) throws InterruptedException {
        RegistryClient registry = RegistryClient.connect(arguments[0]);
        Server server = WhoService.start(arguments[1]);
        Instance instance = Instance.of(new ServiceName("books"), HostPort.parse("127.0.0.1:" + server.getPort()));
        RegisteredServer registered = RegisteredServer.of(registry, server, instance, List.of(), DRAIN);
        Runtime.getRuntime().addShutdownHook(new Thread(registered::close, "end"));
        registered.registration().registered().toCompletableFuture().join();
        ChildProcess.ready();
        server.awaitTermination();
    }
}
