// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.ErrorCause;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.Unreachable;
import io.tagbahn.rpc.RpcClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Waits for a registry that is not up yet, or is full. */
final class RegistryWait implements AutoCloseable {

    private static final Duration POLL = Duration.ofMillis(250);

    private static final Duration FULL_POLL = Duration.ofSeconds(1);

    private final RegistryClient client;
    private final RegistryClientConfig config;
    /** A client for each address that had to be asked on its own. */
    private final Map<HostPort, RegistryClient> probes = new HashMap<>();

    private RegistryWait(RegistryClient client, RegistryClientConfig config) {
        this.client = client;
        this.config = config;
    }

    /**
     * Returns once a node is ready, the time is up, the command is stopped, or an error shows that waiting will not help.
     * The caller's next request reports any error.
     */
    static void await(RegistryClient client, RegistryClientConfig config, Duration longest, Environment environment) {
        try (RegistryWait wait = new RegistryWait(client, config)) {
            wait.poll(longest, environment);
        }
    }

    /** Repeats a request while the registry is full, and returns the last attempt. That is incomplete if the command was stopped. */
    static <T> CompletableFuture<T> untilRoom(
            Supplier<CompletionStage<T>> request, Duration longest, Environment environment) {
        long startNanos = environment.nanos().getAsLong();
        for (boolean isFirst = true; ; isFirst = false) {
            CompletableFuture<T> attempt = request.get().toCompletableFuture();
            environment.stop().awaitOr(attempt);
            Throwable error = attempt.handle((done, failure) -> failure).getNow(null);
            if (error == null
                    || !(Futures.cause(error) instanceof Overloaded refusal && refusal.isDueTo(ErrorCause.HEAP_LIMIT))
                    || Duration.ofNanos(environment.nanos().getAsLong() - startNanos)
                                    .compareTo(longest)
                            >= 0) {
                return attempt;
            }
            if (isFirst) {
                environment.printStatus(
                        "waiting up to " + UsageError.format(longest) + " for room: " + refusal.getMessage());
            }
            if (environment.stop().await(FULL_POLL)) {
                return new CompletableFuture<>();
            }
        }
    }

    private void poll(Duration longest, Environment environment) {
        long startNanos = environment.nanos().getAsLong();
        boolean announced = false;
        while (Duration.ofNanos(environment.nanos().getAsLong() - startNanos).compareTo(longest) < 0) {
            Optional<String> obstacle = obstacle();
            if (obstacle.isEmpty()) {
                return;
            }
            if (!announced) {
                environment.printStatus(
                        "waiting up to " + UsageError.format(longest) + " for the registry: " + obstacle.get());
                announced = true;
            }
            if (environment.stop().await(POLL)) {
                return;
            }
        }
    }

    private Optional<String> obstacle() {
        try {
            return client.status().ready() ? Optional.empty() : Optional.of("the node is starting");
        } catch (RegistryException e) {
            // The error may stem from one wrong address among several.
            boolean mayRecover =
                    isWrongAddress(e) ? config.registries().stream().anyMatch(this::mayBecomeNode) : isDown(e);
            return mayRecover ? Optional.of(String.valueOf(e.getMessage())) : Optional.empty();
        }
    }

    private boolean mayBecomeNode(HostPort address) {
        try {
            probes.computeIfAbsent(address, only -> RegistryClient.connect(config.withRegistries(List.of(only))))
                    .status();
            return true;
        } catch (RegistryException e) {
            return !isWrongAddress(e);
        }
    }

    static boolean isDown(RegistryException error) {
        return (error instanceof Unreachable && !error.isDueTo(ErrorCause.UNENCRYPTED_TOKEN))
                || error instanceof OutcomeUnknown
                || error instanceof NotReady;
    }

    /** A connection that is merely closed does not count, because a load balancer does that while no node is behind it. */
    private static boolean isWrongAddress(RegistryException error) {
        return error instanceof RegistryFault
                || error.isDueTo(ErrorCause.HTTP_PORT)
                || error.isDueTo(ErrorCause.TLS_REJECTED)
                || RpcClient.isPlaintextAnswer(error);
    }

    @Override
    public void close() {
        probes.values().forEach(RegistryClient::close);
    }
}
