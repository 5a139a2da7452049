// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.JsonOption;
import io.tagbahn.cli.console.Table;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InstanceCounts;
import io.tagbahn.model.Loss;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.ServiceSummary;
import io.tagbahn.model.ServicesPage;
import io.tagbahn.model.ServicesQuery;
import io.tagbahn.text.Plural;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code tagbahn services}. */
@Command(
        name = "services",
        description = {
            "List services with their numbers of instances by health, those that are down first.",
            "",
            "A service whose last instance expired stays listed for an hour, with the cause. The exit code is 1 if no listed service has instances."
        },
        footer = {"", "Examples:", "  tagbahn services", "  tagbahn services pay --json"})
public final class ServicesCommand implements Callable<Integer> {

    private static final int PAGE_SERVICES = 10_000;

    /** @param namespace present if all namespaces are listed */
    private record Service(Optional<Namespace> namespace, String name) {
        String label() {
            return name + namespace.map(own -> " in the namespace " + own).orElse("");
        }
    }

    private final Environment environment;

    @Mixin
    private RegistryOptions registry = new RegistryOptions();

    @Mixin
    private ListingScope scope = new ListingScope();

    @Mixin
    private JsonOption json = new JsonOption();

    @Parameters(
            paramLabel = "[TEXT]",
            arity = "0..1",
            description = "List only services whose name contains this text, ignoring case.")
    private String search = "";

    public ServicesCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        // A service whose health changes between two pages may be on both.
        Map<Service, ServiceSummary> services = new LinkedHashMap<>();
        List<DegradedReason> reasons = new ArrayList<>();
        scope.forEach(registry, environment, (namespace, client) -> {
            Optional<String> cursor = Optional.empty();
            do {
                ServicesPage page = client.inventory()
                        .services(new ServicesQuery(
                                search, ServicesQuery.ALL.sort(), OptionalInt.of(PAGE_SERVICES), cursor));
                page.services().forEach(service -> services.put(new Service(namespace, service.name()), service));
                reasons.add(page.degradedReason());
                cursor = page.nextCursor();
            } while (cursor.isPresent());
        });
        if (json.isEnabled()) {
            JsonArray array = new JsonArray();
            services.forEach((service, summary) -> array.add(toJson(service.namespace(), summary)));
            environment.out().json(array);
        } else if (services.isEmpty()) {
            environment.printStatus(
                    search.isEmpty() ? "no services are registered" : "no service name contains '" + search + "'");
        } else {
            List<List<String>> rows = new ArrayList<>();
            rows.add(scope.header("SERVICE", "HEALTH", "INSTANCES", "UP", "FAILING", "DRAINING", "OUT-OF-SERVICE"));
            services.forEach((service, summary) -> rows.add(ListingScope.row(service.namespace(), toRow(summary))));
            Table.print(environment.out(), rows);
            services.forEach((service, summary) -> summary.lost().ifPresent(loss -> printLoss(service, loss)));
            services.forEach((service, summary) ->
                    printZeroWeight(service, summary.counts().zeroWeight()));
        }
        DiscoveryReport.warnIfDegraded(
                environment, reasons.stream().reduce(DegradedReason.NONE, DegradedReason::worst));
        boolean hasInstances =
                services.values().stream().anyMatch(summary -> summary.lost().isEmpty());
        return hasInstances ? ExitCode.DONE : ExitCode.NOTHING_FOUND;
    }

    private void printZeroWeight(Service service, int count) {
        if (count > 0) {
            environment.printStatus(service.label() + " has " + Plural.of(count, "instance") + " of weight 0");
        }
    }

    private void printLoss(Service service, Loss loss) {

        Instant at = loss.at().truncatedTo(ChronoUnit.SECONDS);
        environment.printStatus(service.label() + " was lost at " + at + ": " + loss.cause());
    }

    private static List<String> toRow(ServiceSummary service) {
        InstanceCounts counts = service.counts();
        return Stream.of(
                        service.name(),
                        service.health().name().toLowerCase(Locale.ROOT),
                        counts.total(),
                        counts.up(),
                        counts.failing(),
                        counts.draining(),
                        counts.outOfService())
                .map(String::valueOf)
                .toList();
    }

    private static JsonObject toJson(Optional<Namespace> namespace, ServiceSummary service) {
        JsonObject counts = new JsonObject();
        counts.addProperty("instances", service.counts().total());
        counts.addProperty("up", service.counts().up());
        counts.addProperty("failing", service.counts().failing());
        counts.addProperty("draining", service.counts().draining());
        counts.addProperty("outOfService", service.counts().outOfService());
        if (service.counts().zeroWeight() > 0) {
            counts.addProperty("zeroWeight", service.counts().zeroWeight());
        }
        JsonObject document = new JsonObject();
        namespace.ifPresent(name -> document.addProperty("namespace", name.name()));
        document.addProperty("name", service.name());
        document.addProperty("health", service.health().name());
        document.add("counts", counts);
        service.lost().ifPresent(loss -> {
            JsonObject lost = new JsonObject();
            lost.addProperty("at", loss.at().toString());
            lost.addProperty("cause", loss.cause());
            document.add("lost", lost);
        });
        return document;
    }
}
