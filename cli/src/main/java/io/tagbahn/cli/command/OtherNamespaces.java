// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Unauthorized;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Tells a user who has forgotten {@code --namespace} where an instance or a service is registered. */
final class OtherNamespaces {

    private static final int SEARCHED_MAX = 100;

    private OtherNamespaces() {}

    /** Prints the namespaces that have the instance, or else how to list the instances. */
    static void printHint(Environment environment, RegistryClient client, InstanceId id) {
        environment.printHint(
                search(client, view -> !view.inventory().find(List.of(id)).isEmpty())
                        .orElse("run 'tagbahn instances -A' to see the ids of the instances in all namespaces"));
    }

    static void printHint(Environment environment, RegistryClient client, ServiceName service) {
        environment.printHint(search(
                        client,
                        view -> !view.inventory()
                                .instances(InstanceSelector.of(service))
                                .instances()
                                .isEmpty())
                .orElse("run 'tagbahn services -A' to see the names of the services in all namespaces"));
    }

    private static Optional<String> search(RegistryClient client, Predicate<RegistryClient> hasIt) {
        List<String> found;
        try {
            found = client.namespaces().list().stream()
                    .limit(SEARCHED_MAX)
                    .map(status -> status.definition().name())
                    .filter(namespace -> test(client, namespace, hasIt))
                    .map(Namespace::name)
                    .toList();
        } catch (RegistryException e) {
            return Optional.empty(); // The command has its result, and only the hint is lost.
        }
        return found.stream()
                .findFirst()
                .map(first -> "it is registered in the " + (found.size() == 1 ? "namespace " : "namespaces ")
                        + String.join(", ", found) + "; pass --namespace " + (found.size() == 1 ? first : "NAME"));
    }

    private static boolean test(RegistryClient client, Namespace namespace, Predicate<RegistryClient> hasIt) {
        try (RegistryClient view = client.inNamespace(namespace)) {
            return hasIt.test(view);
        } catch (Unauthorized e) {
            return false;
        }
    }
}
