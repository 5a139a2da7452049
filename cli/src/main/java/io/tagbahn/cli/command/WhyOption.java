// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.TerminalText;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.Lookup;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option {@code --why}, and the explanation that an empty result gets without it. */
final class WhyOption {

    @Option(names = "--why", paramLabel = "SERVICE", description = "Say why this service is in the result, or is not.")
    private @Nullable String service;

    boolean isGiven() {
        return service != null;
    }

    /**
     * Asks the registry about the given service, or else about the results of the lookups.
     *
     * @param isWanted whether the results need an explanation if no service is given
     */
    List<String> explain(RegistryClient client, List<Lookup> lookups, boolean isWanted) {
        if (service != null) {
            return ofService(client, lookups.get(0), service);
        } else if (!isWanted) {
            return List.of();
        }
        try {
            return lookups.stream()
                    .flatMap(lookup -> client.inventory().explain(lookup).stream())
                    .distinct()
                    .toList();
        } catch (RegistryException e) {
            // The lookup itself succeeded, and its result stands.
            return isUnsupported(e) ? List.of() : List.of("the result could not be explained: " + e.getMessage());
        }
    }

    private static List<String> ofService(RegistryClient client, Lookup lookup, String name) {
        try {
            return client.inventory().explain(lookup, new ServiceName(name));
        } catch (InvalidServiceName e) {
            throw new InvalidArgument("--why", "is not a service name: " + e.getMessage());
        } catch (RegistryException e) {
            throw isUnsupported(e) ? new UsageError("the registry does not support --why; upgrade its nodes") : e;
        }
    }

    private static boolean isUnsupported(RegistryException error) {
        return error instanceof RegistryFault fault && fault.isUnknownMethod();
    }

    /** Prints the answer to {@code --why} to standard output, and any other explanation as hints. */
    void print(Environment environment, List<String> sentences) {
        for (int i = 0; i < sentences.size(); i++) {
            if (isGiven()) {
                environment.out().line((i == 0 ? "" : "  ") + TerminalText.line(sentences.get(i)));
            } else {
                environment.printHint(sentences.get(i));
            }
        }
    }
}
