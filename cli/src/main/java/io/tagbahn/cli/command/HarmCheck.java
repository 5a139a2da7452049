// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import com.google.gson.JsonObject;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.Failure;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.CallerList;
import io.tagbahn.model.CallerRow;
import io.tagbahn.model.CallersQuery;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.ServiceName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import picocli.CommandLine.Option;

/** Names the callers that a change would leave with no instance, and refuses the change if the user wants that. */
final class HarmCheck {

    private static final int CALLERS_SHOWN_MAX = 20;

    @Option(
            names = "--if-safe",
            description =
                    "Refuse, and exit with 2, if a caller would be left with no instance or the record of callers is incomplete.")
    private boolean ifSafe;

    @Option(
            names = "--callers-since",
            paramLabel = "DURATION",
            description = "Consider the callers seen within this time. Default: 1d.")
    private Duration since = Duration.ofDays(1);

    private List<CallerRow> stranded = List.of();

    /** The reasons why further callers may be harmed. */
    private final List<String> unknown = new ArrayList<>();

    boolean isRequired() {
        return ifSafe;
    }

    /** Warns of the harm of taking an instance out of lookups, and returns whether the change may go ahead. */
    boolean allows(Environment environment, RegistryClient client, InstanceId instance) {
        find(client, Optional.empty(), List.of(instance), row -> true);
        return report(environment);
    }

    /** @param isComplete whether these are known to be all selected instances of the service */
    boolean allows(
            Environment environment,
            RegistryClient client,
            ServiceName service,
            Collection<InstanceId> instances,
            boolean isComplete) {
        if (!isComplete) {
            unknown.add("some nodes did not list the instances");
        }
        if (instances.size() > CallersQuery.WITHOUT_MAX) {
            // This overestimates the harm to callers whose namespace has a fallback, or if other instances remain.
            find(
                    client,
                    Optional.of(service.value()),
                    List.of(),
                    row -> row.services().equals(List.of(service.value())));
        } else if (!instances.isEmpty()) {
            find(client, Optional.empty(), List.copyOf(instances), row -> true);
        }
        return report(environment);
    }

    private void find(
            RegistryClient client, Optional<String> service, List<InstanceId> without, Predicate<CallerRow> isHarmed) {
        try {
            CallerList found = client.inventory()
                    .callers(new CallersQuery(
                            service,
                            Optional.empty(),
                            CallersCommand.millisBeforeNow(since),
                            false,
                            without,
                            CallersQuery.LIMIT_DEFAULT));
            stranded = found.callers().stream()
                    .filter(row -> !row.interactive() && isHarmed.test(row))
                    .toList();
            unknown.addAll(found.incomplete());
            if (found.total() > found.callers().size()) {
                unknown.add("only " + found.callers().size() + " of " + found.total() + " rows were read");
            }
        } catch (RegistryException e) {
            if (e instanceof RegistryFault fault && fault.isUnknownMethod()) {
                unknown.add("the node runs an earlier release, which records no callers");
            } else if (ifSafe) {
                throw e;
            } else {
                // An operator must be able to drain an instance while the registry sheds listings.
                unknown.add(Failure.of(e).message());
            }
        }
    }

    private boolean report(Environment environment) {
        if (!stranded.isEmpty()) {
            environment.printWarning("these callers " + (ifSafe ? "would be" : "will be") + " left with no instance:");
            stranded.stream()
                    .limit(CALLERS_SHOWN_MAX)
                    .forEach(row -> environment.printHint(row.caller() + " in " + row.namespace() + " asks for "
                            + row.query() + " (" + row.api() + ", " + CallersCommand.lastSeen(row) + ")"));
            if (stranded.size() > CALLERS_SHOWN_MAX) {
                environment.printHint("and " + (stranded.size() - CALLERS_SHOWN_MAX) + " more, which --json lists");
            }
        }
        if (ifSafe && !(stranded.isEmpty() && unknown.isEmpty())) {
            warnIfIncomplete(environment);
            environment.printStatus("nothing was changed, because of --if-safe");
            if (!unknown.isEmpty()) {
                adviseOnIncompleteReport(environment);
            }
            return false;
        }
        return true;
    }

    /** Says how to go on after {@code --if-safe} has refused a change because callers may be missing. */
    static void adviseOnIncompleteReport(Environment environment) {
        environment.printHint("To go ahead, read the report and then apply the change without --if-safe.");
        environment.printHint(
                "If a node has crashed, you can instead pass a --callers-since that begins after the crash"
                        + " and is still longer than the interval of your rarest caller.");
    }

    /** Says why the check may have missed callers. It follows a change, because a failed change has its own message. */
    void warnIfIncomplete(Environment environment) {
        unknown.forEach(reason -> environment.printWarning("not all callers are known: " + reason));
    }

    void addTo(JsonObject result) {
        result.add("strandedCallers", CallersCommand.toJson(stranded));
    }
}
