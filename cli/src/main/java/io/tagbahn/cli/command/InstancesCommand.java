// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.JsonOption;
import io.tagbahn.cli.console.Table;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InstancesPage;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.ServiceName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tagbahn instances}. */
@Command(
        name = "instances",
        description = "List instances with their status, failing ones first. Includes those that lookups omit.",
        footer = {
            "",
            "Examples:",
            "  tagbahn instances cards --where metadata.version=2",
            "  tagbahn instances --status failing --json"
        })
public final class InstancesCommand implements Callable<Integer> {

    private static final String FAILING = "failing";

    private static final Comparator<ListedInstance> ORDER = Comparator.comparing(
                    (ListedInstance each) -> !each.failing())
            .thenComparing(each -> each.instance().status() == InstanceStatus.UP)
            .thenComparing(each -> each.instance().namespace())
            .thenComparing(each -> each.instance().serviceName().value())
            .thenComparing(each -> each.instance().id());

    private final Environment environment;

    @Mixin
    private RegistryOptions registry = new RegistryOptions();

    @Mixin
    private ListingScope scope = new ListingScope();

    @Mixin
    private JsonOption json = new JsonOption();

    @Parameters(arity = "0..1", paramLabel = "[SERVICE]", description = "List only instances of this service.")
    private @Nullable String serviceArgument;

    @Option(
            names = {"--service", "--name"},
            paramLabel = "NAME",
            description = "The same as the argument SERVICE.")
    private @Nullable String service;

    @Option(
            names = "--status",
            paramLabel = "STATUS",
            description =
                    "List only instances that are up, draining, failing (their health check) or out-of-service, which includes failing ones.")
    private @Nullable String status;

    @Option(
            names = "--where",
            paramLabel = "KEY=VALUE",
            description = "List only instances with this zone, region, node, service, tag or metadata.KEY. Repeatable.")
    private List<String> conditions = new ArrayList<>();

    public InstancesCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        InstanceSelector selector = selector();
        InstanceConditions where = InstanceConditions.parse(conditions);
        List<ListedInstance> instances = new ArrayList<>();
        List<DegradedReason> reasons = new ArrayList<>();
        scope.forEach(registry, environment, (namespace, client) -> {
            Optional<String> cursor = Optional.empty();
            do {
                InstancesPage page = client.inventory().instances(selector, cursor);
                page.instances().stream().filter(where::accepts).forEach(instances::add);
                reasons.add(page.degradedReason());
                cursor = page.nextCursor();
            } while (cursor.isPresent());
        });
        instances.sort(ORDER);
        if (json.isEnabled()) {
            JsonArray array = new JsonArray();
            instances.forEach(listed -> array.add(toJson(listed)));
            environment.out().json(array);
        } else if (instances.isEmpty()) {
            environment.printStatus(
                    selector.equals(InstanceSelector.ALL) && conditions.isEmpty()
                            ? "no instances are registered"
                            : "no instance matches");
        } else {
            List<List<String>> rows = new ArrayList<>();
            boolean showsWeights = instances.stream().anyMatch(InstancesCommand::hasNotableWeight);
            rows.add(
                    showsWeights
                            ? scope.header("SERVICE", "ID", "ADDRESS", "ZONE", "STATUS", "WEIGHT", "REASON")
                            : scope.header("SERVICE", "ID", "ADDRESS", "ZONE", "STATUS", "REASON"));
            instances.forEach(listed -> rows.add(ListingScope.row(
                    Optional.of(listed.instance().namespace()).filter(name -> scope.isAll()),
                    toRow(listed, showsWeights))));
            Table.print(environment.out(), rows);
        }
        DiscoveryReport.warnIfDegraded(
                environment, reasons.stream().reduce(DegradedReason.NONE, DegradedReason::worst));
        return instances.isEmpty() ? ExitCode.NOTHING_FOUND : ExitCode.DONE;
    }

    private InstanceSelector selector() {
        Optional<String> word = Optional.ofNullable(status)
                .map(text -> text.toLowerCase(Locale.ROOT).replace('_', '-'));
        return new InstanceSelector(
                Subject.of(serviceArgument, "--service", service).map(ServiceName::new),
                word.filter(text -> !text.equals(FAILING)).map(InstancesCommand::parse),
                word.filter(FAILING::equals).isPresent());
    }

    private static InstanceStatus parse(String word) {
        return Stream.of(InstanceStatus.values())
                .filter(each -> word(each).equals(word))
                .findFirst()
                .orElseThrow(() -> new InvalidArgument(
                        "--status", "must be one of up, draining, failing, out-of-service, got '" + word + "'"));
    }

    static String statusWord(ListedInstance listed) {
        return listed.failing() ? FAILING : word(listed.instance().status());
    }

    static String word(InstanceStatus status) {
        return status.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static boolean hasNotableWeight(ListedInstance listed) {
        return listed.instance().weight() != Instance.WEIGHT_DEFAULT
                || listed.weightOverride().isPresent();
    }

    private static List<String> toRow(ListedInstance listed, boolean showsWeight) {
        Instance instance = listed.instance();
        List<String> row = new ArrayList<>(List.of(
                instance.serviceName().value(),
                instance.id().value(),
                instance.address().toString(),
                instance.locality().zone().orElse("-"),
                statusWord(listed)));
        if (showsWeight) {
            row.add(Integer.toString(instance.weight()));
        }
        row.add(listed.reason()
                .or(() -> listed.weightOverride().flatMap(ListedInstance.WeightInfo::reason))
                .orElse(""));
        return row;
    }

    private JsonObject toJson(ListedInstance listed) {
        JsonObject document = JsonOutput.of(listed);
        if (scope.isAll()) {
            document.addProperty("namespace", listed.instance().namespace().name());
        }
        return document;
    }
}
