// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.JsonOption;
import io.tagbahn.cli.console.Table;
import io.tagbahn.model.ListedOverride;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.ServiceName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tagbahn overrides}. */
@Command(
        name = "overrides",
        description = {
            "List status and weight overrides, also of instances that have gone.",
            "",
            "An override applies to the next instance with the same id. To end those of a service, run 'set-weight --service NAME --clear' or "
                    + "'set-status --service NAME up'. The exit code is 1 if there are none."
        },
        footer = {"", "Examples:", "  tagbahn overrides", "  tagbahn overrides --service cards --json"})
public final class OverridesCommand implements Callable<Integer> {

    private static final String NONE = "-";

    private final Environment environment;

    @Mixin
    private RegistryOptions registry = new RegistryOptions();

    @Mixin
    private ListingScope scope = new ListingScope();

    @Mixin
    private JsonOption json = new JsonOption();

    @Option(
            names = {"--service", "--name"},
            paramLabel = "NAME",
            description = "List only the overrides of this service.")
    private @Nullable String service;

    public OverridesCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        Optional<ServiceName> name = Optional.ofNullable(service).map(ServiceName::new);
        JsonArray documents = new JsonArray();
        List<List<String>> rows = new ArrayList<>();
        rows.add(scope.header("ID", "SERVICE", "STATUS", "WEIGHT", "REGISTERED", "REASON"));
        scope.forEach(registry, environment, (namespace, client) -> {
            for (ListedOverride override : client.inventory().overrides(name)) {
                documents.add(toJson(namespace, override));
                rows.add(ListingScope.row(namespace, toRow(override)));
            }
        });
        if (json.isEnabled()) {
            environment.out().json(documents);
        } else if (documents.isEmpty()) {
            environment.printStatus(service == null ? "there are no overrides" : service + " has no overrides");
        } else {
            Table.print(environment.out(), rows);
        }
        return documents.isEmpty() ? ExitCode.NOTHING_FOUND : ExitCode.DONE;
    }

    private static List<String> toRow(ListedOverride override) {
        return List.of(
                override.id().value(),
                override.service().orElse(NONE),
                override.status().map(InstancesCommand::word).orElse(NONE),
                override.weight().isPresent()
                        ? Integer.toString(override.weight().getAsInt())
                        : NONE,
                override.registered() ? "yes" : "no",
                override.reason().orElse(""));
    }

    private static JsonObject toJson(Optional<Namespace> namespace, ListedOverride override) {
        JsonObject document = new JsonObject();
        namespace.ifPresent(name -> document.addProperty("namespace", name.name()));
        document.addProperty("id", override.id().value());
        override.service().ifPresent(name -> document.addProperty("service", name));
        override.status().ifPresent(status -> document.addProperty("status", status.name()));
        override.weight().ifPresent(weight -> document.addProperty("weight", weight));
        override.reason().ifPresent(reason -> document.addProperty("reason", reason));
        document.addProperty("registered", override.registered());
        return document;
    }
}
