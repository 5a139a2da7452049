// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.JsonOption;
import io.tagbahn.cli.console.Table;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.semantics.internal.description.DescriptionText;
import io.tagbahn.text.Durations;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tagbahn describe}. */
@Command(
        name = "describe",
        description = "Show one instance in full, whatever its status.",
        footer = {
            "",
            "Exits with 1 if the instance is not registered.",
            "",
            "Example:",
            "  tagbahn describe cards-1 -n prod"
        })
public final class DescribeCommand implements Callable<Integer> {

    private final Environment environment;

    @Mixin
    private RegistryOptions registry = new RegistryOptions();

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    @Mixin
    private JsonOption json = new JsonOption();

    @Parameters(arity = "0..1", paramLabel = "[ID]", description = "Show the instance with this id.")
    private @Nullable String idArgument;

    @Option(names = "--id", paramLabel = "ID", description = "The same as the argument ID.")
    private @Nullable String id;

    public DescribeCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        InstanceId instance = new InstanceId(
                Subject.of(idArgument, "--id", id).orElseThrow(() -> new UsageError("missing ID or --id")));
        try (RegistryClient client = registry.connect(environment, namespace.value(environment))) {
            List<ListedInstance> found = client.inventory().find(List.of(instance));
            if (found.isEmpty()) {
                environment.printStatus("not registered: " + instance.value());
                OtherNamespaces.printHint(environment, client, instance);
                return ExitCode.NOTHING_FOUND;
            }
            if (json.isEnabled()) {
                environment.out().json(toJson(found.get(0)));
            } else {
                Table.print(environment.out(), rows(found.get(0)));
                // A table would wrap long literals, and the result would not be Turtle.
                turtle(found.get(0))
                        .ifPresent(text -> environment
                                .out()
                                .line("Description:\n" + text.stripTrailing().replaceAll("(?md)^(?=.)", "  ")));
            }
        }
        return ExitCode.DONE;
    }

    private static Optional<String> turtle(ListedInstance listed) {
        return DescriptionText.turtle(listed.tags(), Map.of());
    }

    private static List<List<String>> rows(ListedInstance listed) {
        Instance instance = listed.instance();
        List<List<String>> rows = new ArrayList<>();
        add(rows, "Id", List.of(instance.id().value()));
        add(rows, "Namespace", List.of(instance.namespace().name()));
        add(rows, "Service", List.of(instance.serviceName().value()));
        add(rows, "Address", List.of(instance.address().toString()));
        add(rows, "Named ports", pairs(instance.namedPorts()));
        add(rows, "Status", List.of(InstancesCommand.statusWord(listed)));
        add(rows, "Reason", listed.reason());
        add(rows, "Health check", instance.check().map(DescribeCommand::describe));
        add(rows, "Failing since", listed.failingSince().map(DescribeCommand::time));
        add(rows, "Override", listed.statusOverride().map(DescribeCommand::describe));
        add(rows, "Lease", listed.lease().map(lease -> lease.isZero() ? "none (persistent)" : Durations.format(lease)));
        add(
                rows,
                "Weight",
                List.of(instance.weight()
                        + listed.weightOverride().map(DescribeCommand::describe).orElse("")));
        listed.weightOverride()
                .ifPresent(override -> add(rows, "Own weight", List.of(Integer.toString(override.ownWeight()))));
        add(rows, "Node", instance.locality().node());
        add(rows, "Zone", instance.locality().zone());
        add(rows, "Region", instance.locality().region());
        add(rows, "Tags", DescriptionText.otherTags(listed.tags()));
        add(rows, "Metadata", pairs(instance.metadata()));
        add(rows, "Generation", List.of(Long.toString(listed.generation())));
        return rows;
    }

    private static void add(List<List<String>> rows, String label, Optional<String> value) {
        add(rows, label, value.stream().toList());
    }

    private static void add(List<List<String>> rows, String label, List<String> values) {
        rows.add(List.of(label + ":", values.isEmpty() ? "-" : values.get(0)));
        values.stream().skip(1).forEach(value -> rows.add(List.of("", value)));
    }

    private static List<String> pairs(Map<String, ?> values) {
        return new TreeMap<>(values)
                .entrySet().stream()
                        .map(entry -> entry.getKey() + "=" + entry.getValue())
                        .toList();
    }

    private static String time(Instant at) {
        return at.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    private static String describe(ListedInstance.OverrideInfo override) {
        return InstancesCommand.word(override.status())
                + origin(override.changedAt(), override.changedBy(), override.reason());
    }

    private static String describe(ListedInstance.WeightInfo override) {
        return origin(override.changedAt(), override.changedBy(), override.reason());
    }

    private static String origin(Optional<Instant> changedAt, Optional<String> changedBy, Optional<String> reason) {
        return changedAt.map(at -> " since " + time(at)).orElse("")
                + changedBy.map(author -> ", set by " + author).orElse("")
                + reason.map(text -> ": " + text).orElse("");
    }

    private static String describe(HealthCheck check) {
        return check.probe().text()
                + (check.portName().isEmpty() ? "" : " on the port " + check.portName())
                + (check.tls() ? " with TLS" : "")
                + ", every " + Durations.format(check.interval())
                + ", timeout " + Durations.format(check.timeout())
                + ", down after " + check.down() + ", up after " + check.up()
                + (check.hiddenUntilPass() ? ", hidden until it passes" : "");
    }

    private static JsonObject toJson(ListedInstance listed) {
        JsonObject document = JsonOutput.of(listed);
        document.addProperty("namespace", listed.instance().namespace().name());
        document.add(
                "check",
                listed.instance()
                        .check()
                        .<JsonElement>map(DescribeCommand::toJson)
                        .orElse(JsonNull.INSTANCE));
        document.addProperty(
                "leaseMillis", listed.lease().map(Duration::toMillis).orElse(null));
        document.addProperty("generation", listed.generation());
        document.addProperty("description", turtle(listed).orElse(null));
        return document;
    }

    private static JsonObject toJson(HealthCheck check) {
        JsonObject document = new JsonObject();
        document.addProperty("probe", check.probe().text());
        document.addProperty("portName", check.portName().isEmpty() ? null : check.portName());
        document.addProperty("tls", check.tls());
        document.addProperty("intervalMillis", check.interval().toMillis());
        document.addProperty("timeoutMillis", check.timeout().toMillis());
        document.addProperty("up", check.up());
        document.addProperty("down", check.down());
        document.addProperty("hiddenUntilPass", check.hiddenUntilPass());
        return document;
    }
}
