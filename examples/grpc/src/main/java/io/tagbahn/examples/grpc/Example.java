// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.examples.grpc;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.NameResolverRegistry;
import io.grpc.Server;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.grpc.RegisteredServer;
import io.tagbahn.grpc.TagbahnNameResolverProvider;
import io.tagbahn.grpc.TagbahnTarget;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts two servers, calls them by name and by concept, and keeps calling after one has stopped. */
public final class Example {

    private static final Logger log = LoggerFactory.getLogger(Example.class);
    private static final String GREETING = "http://example.org/services#Greeting";

    private Example() {}

    /** @param arguments registry addresses; defaults to TAGBAHN_REGISTRY, or else 127.0.0.1:21300 */
    public static void main(String[] arguments) throws IOException {
        String known = System.getenv("TAGBAHN_REGISTRY");
        String[] registries = arguments.length > 0
                ? arguments
                : new String[] {known == null ? RegistryClientConfig.REGISTRY_DEFAULT.toString() : known};
        try (RegistryClient registry = RegistryClient.connect(registries)) {
            NameResolverRegistry.getDefaultRegistry().register(TagbahnNameResolverProvider.of(registry));
            ManagedChannel named = channel("tagbahn:///greeter");
            ManagedChannel meant = channel(TagbahnTarget.concept(GREETING));
            try (RegisteredServer two = serve(registry, "two")) {
                try (RegisteredServer one = serve(registry, "one")) {
                    log.info("registered {} and {}", one.registration(), two.registration());
                    greet(named, 4);
                    greet(meant, 4);
                }
                greet(named, 4);
            }
            named.shutdownNow();
            meant.shutdownNow();
        }
    }

    private static RegisteredServer serve(RegistryClient registry, String name) throws IOException {
        Server server = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(Greeter.service(name))
                .build()
                .start();
        Instance instance = Instance.of(new ServiceName("greeter"), HostPort.parse("127.0.0.1:" + server.getPort()));
        RegisteredServer registered =
                RegisteredServer.of(registry, server, instance, List.of(Tag.parse(GREETING)), Duration.ofSeconds(1));
        registered.registration().registered().toCompletableFuture().join();
        return registered;
    }

    private static ManagedChannel channel(String target) {
        return Grpc.newChannelBuilder(target, InsecureChannelCredentials.create())
                .defaultLoadBalancingPolicy("tagbahn_weighted")
                .build();
    }

    private static void greet(ManagedChannel channel, int times) {
        for (int i = 0; i < times; i++) {
            log.info("{}: {}", channel.authority(), Greeter.greet(channel, "reader " + i));
        }
    }
}
