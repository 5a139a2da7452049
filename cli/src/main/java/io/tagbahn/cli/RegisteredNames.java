// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.ConceptInfo;
import io.tagbahn.model.ConceptQuery;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.InstancesPage;
import io.tagbahn.model.ServiceSummary;
import io.tagbahn.model.ServicesQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** A kind of name that the shell completes from the registry. */
enum RegisteredNames {
    SERVICES,
    CONCEPTS,
    INSTANCE_IDS,
    NAMESPACES;

    /** One completion reads about this many names of a kind at most, however large the registry. */
    private static final int NAMES_MAX = 10_000;

    private static final int PAGES_MAX = 100;

    /** Returns the kinds of names that an option of a command takes. */
    static List<RegisteredNames> ofOption(String command, String option) {
        return switch (option) {
            case "--namespace", "--fallback", "--into" -> List.of(NAMESPACES);
            case "--concept" -> List.of(CONCEPTS);
            case "--service", "--to", "--name" -> command.equals("import") ? List.of() : List.of(SERVICES);
            case "--tag" -> command.equals("discover") || command.equals("watch") ? List.of(SERVICES) : List.of();
            case "--all", "--any", "--not", "--prefer" -> List.of(SERVICES, CONCEPTS);
            case "--id" -> command.equals("serve") ? List.of() : List.of(INSTANCE_IDS);
            default -> List.of();
        };
    }

    /** Returns the kinds of names that a command takes without an option. */
    static List<RegisteredNames> ofPositional(String command) {
        return switch (command) {
            case "discover", "watch", "services", "instances", "callers", "owners" -> List.of(SERVICES);
            case "describe", "deregister", "set-status", "set-weight" -> List.of(INSTANCE_IDS);
            case "concepts" -> List.of(CONCEPTS);
            case "namespace set", "namespace delete" -> List.of(NAMESPACES);
            default -> List.of();
        };
    }

    /** Returns the names of this kind that start with a prefix. */
    Stream<String> startingWith(String prefix, RegistryClient client) {
        Stream<String> names = switch (this) {
            case SERVICES -> services(prefix, client);
            case CONCEPTS -> concepts(prefix, client);
            case INSTANCE_IDS -> instanceIds(client);
            case NAMESPACES ->
                client.namespaces().list().stream()
                        .map(status -> status.definition().name().name());
        };
        return names.filter(name -> name.startsWith(prefix));
    }

    private static Stream<String> services(String search, RegistryClient client) {
        ServicesQuery query = new ServicesQuery(search, "name", OptionalInt.of(NAMES_MAX), Optional.empty());
        return client.inventory().services(query).services().stream().map(ServiceSummary::name);
    }

    private static Stream<String> concepts(String search, RegistryClient client) {
        ConceptQuery query =
                new ConceptQuery(search, Optional.empty(), Optional.empty(), false, false, false, NAMES_MAX);
        return client.ontologies().concepts(query).concepts().stream().map(ConceptInfo::name);
    }

    private static Stream<String> instanceIds(RegistryClient client) {
        List<String> ids = new ArrayList<>();
        Optional<String> cursor = Optional.empty();
        int pages = 0;
        do {
            InstancesPage page = client.inventory().instances(InstanceSelector.ALL, cursor);
            page.instances().forEach(listed -> ids.add(listed.instance().id().value()));
            cursor = page.nextCursor();
        } while (cursor.isPresent() && ids.size() < NAMES_MAX && ++pages < PAGES_MAX);
        return ids.stream();
    }
}
