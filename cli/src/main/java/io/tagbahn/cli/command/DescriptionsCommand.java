// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.JsonOption;
import io.tagbahn.cli.console.TerminalText;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.InstancesPage;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.semantics.internal.description.DescriptionText;
import io.tagbahn.semantics.internal.description.OwnedIri;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code tagbahn descriptions}. */
@Command(
        name = "descriptions",
        description = {
            "Print the registered descriptions as TriG, for other RDF tools.",
            "",
            "Each version of a description is one graph, whatever the status of its instances. Resources have their original IRIs,"
                    + " except that a relative IRI is replaced by the absolute one in the tags."
        },
        footer = {"", "Exits with 1 if there are none.", "", "Example:", "  tagbahn descriptions > running.trig"})
public final class DescriptionsCommand implements Callable<Integer> {

    private record Version(String trig, Set<String> services) {}

    private final Environment environment;

    /** By the provider's generated IRI. */
    private final Map<String, Version> versions = new TreeMap<>();

    @Mixin
    private RegistryOptions registry = new RegistryOptions();

    @Mixin
    private ListingScope scope = new ListingScope();

    @Mixin
    private JsonOption json = new JsonOption();

    public DescriptionsCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        scope.forEach(registry, environment, (_, client) -> read(client));
        if (json.isEnabled()) {
            JsonArray array = new JsonArray();
            versions.forEach((graph, version) -> array.add(toJson(graph, version)));
            environment.out().json(array);
        } else if (versions.isEmpty()) {
            environment.printStatus("no descriptions are registered in " + scope.describe(environment));
        } else {
            for (Version version : versions.values()) {
                environment.out().line("# Registered by " + TerminalText.line(String.join(", ", version.services())));
                environment.out().line(version.trig());
            }
        }
        return versions.isEmpty() ? ExitCode.NOTHING_FOUND : ExitCode.DONE;
    }

    private static JsonObject toJson(String graph, Version version) {
        JsonObject document = new JsonObject();
        document.addProperty("graph", graph);
        document.add("services", JsonOutput.strings(List.copyOf(version.services())));
        document.addProperty("trig", version.trig());
        return document;
    }

    private void read(RegistryClient client) {
        DegradedReason reason = DegradedReason.NONE;
        Optional<String> cursor = Optional.empty();
        do {
            InstancesPage page = client.inventory().instances(InstanceSelector.ALL, cursor);
            page.instances().forEach(this::add);
            reason = reason.worst(page.degradedReason());
            cursor = page.nextCursor();
        } while (cursor.isPresent());
        DiscoveryReport.warnIfDegraded(environment, reason);
    }

    private void add(ListedInstance listed) {
        List<String> tags = listed.tags();
        Map<String, Long> owned = tags.stream()
                .flatMap(tag -> OwnedIri.subjectOf(tag).stream())
                .collect(Collectors.groupingBy(OwnedIri::description, Collectors.counting()));
        owned.forEach((description, count) -> {
            if (count < OwnedIri.parse(description).orElseThrow().statements()) {
                environment.printWarning("left out an incomplete description of "
                        + listed.instance().id()
                        + "; the instance has not registered all its tags, or the token may not read them all");
                return;
            }
            versions.computeIfAbsent(
                            description, _ -> new Version(DescriptionText.trig(description, tags), new TreeSet<>()))
                    .services()
                    .add(listed.instance().serviceName().value());
        });
    }
}
