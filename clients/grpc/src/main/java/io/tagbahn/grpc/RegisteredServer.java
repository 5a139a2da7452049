// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.grpc;

import io.grpc.Server;
import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistrationListener;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.Instance;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Tag;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a gRPC server registered while it runs.
 *
 * <p>Closing it shuts down gracefully: it deregisters the server, keeps serving during the drain time for callers that
 * have not noticed yet, and then stops the server, letting calls in flight finish.
 */
public final class RegisteredServer implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(RegisteredServer.class);
    private static final Duration CALLS_END_WITHIN = Duration.ofSeconds(30);

    private final Server server;
    private final Registration registration;
    private final Duration drain;

    private RegisteredServer(Server server, Registration registration, Duration drain) {
        this.server = server;
        this.registration = registration;
        this.drain = drain;
    }

    /**
     * Registers a started server in the background, retrying until the registry is reachable.
     *
     * @param instance the instance to register, with the server's port
     * @param drain time for callers to switch to other instances; typically a few seconds
     */
    public static RegisteredServer of(
            RegistryClient registry, Server server, Instance instance, List<Tag> tags, Duration drain) {
        return new RegisteredServer(server, registry.keepRegistered(instance, tags, RegistrationListener.NONE), drain);
    }

    public Registration registration() {
        return registration;
    }

    /** Deregisters, drains and stops the server. Calls still running 30 s after the drain are cancelled. */
    @Override
    public void close() {
        try {
            registration.deregister();
        } catch (RegistryException e) {
            log.warn("cannot deregister {}; its lease will expire: {}", registration.id(), e.getMessage());
        }
        try {
            new CountDownLatch(1).await(drain.toNanos(), TimeUnit.NANOSECONDS);
            server.shutdown();
            if (!server.awaitTermination(CALLS_END_WITHIN.toNanos(), TimeUnit.NANOSECONDS)) {
                server.shutdownNow();
            }
        } catch (InterruptedException e) {
            server.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }
}
