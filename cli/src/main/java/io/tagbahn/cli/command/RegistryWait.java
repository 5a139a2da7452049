// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.Failure;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Unreachable;
import io.tagbahn.rpc.RpcClient;
import java.time.Duration;
import java.util.Optional;

/** Waits for a registry that is not up yet. */
final class RegistryWait {

    private static final Duration POLL = Duration.ofMillis(250);

    private RegistryWait() {}

    /**
     * Returns once a node is ready, the time is up, the command is stopped, or an error shows that waiting will not help.
     * The caller's next request reports any error.
     */
    static void await(RegistryClient client, Duration longest, Environment environment) {
        long startNanos = environment.nanos().getAsLong();
        boolean announced = false;
        while (Duration.ofNanos(environment.nanos().getAsLong() - startNanos).compareTo(longest) < 0) {
            Optional<String> obstacle = obstacle(client);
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

    private static Optional<String> obstacle(RegistryClient client) {
        try {
            return client.status().ready() ? Optional.empty() : Optional.of("the node is starting");
        } catch (RegistryException e) {
            String message = String.valueOf(e.getMessage());
            boolean misconfigured = Failure.isTlsMismatch(e) || message.contains(RpcClient.HTTP_PORT);
            boolean down = e instanceof Unreachable || e instanceof OutcomeUnknown || e instanceof NotReady;
            return down && !misconfigured ? Optional.of(message) : Optional.empty();
        }
    }
}
