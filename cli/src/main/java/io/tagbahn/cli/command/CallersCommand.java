// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.JsonOption;
import io.tagbahn.cli.console.Table;
import io.tagbahn.model.CallerList;
import io.tagbahn.model.CallerRow;
import io.tagbahn.model.CallersQuery;
import io.tagbahn.model.Namespace;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tagbahn callers}. */
@Command(
        name = "callers",
        description = {
            "List who has looked up or watches a service or a concept.",
            "",
            "The registry remembers lookups on all interfaces for 35 days. The query * stands for a whole listing. "
                    + "If no caller is listed, the exit code is 1, or 3 if the record is incomplete."
        },
        footer = {"", "Examples:", "  tagbahn callers cards --since 7d", "  tagbahn callers --unmet"})
public final class CallersCommand implements Callable<Integer> {

    private static final int SERVICES_SHOWN_MAX = 5;

    /** The registry's order. It has one row for each combination of these fields. */
    private static final Comparator<CallerRow> ORDER = Comparator.comparing(CallerRow::caller)
            .thenComparing(CallerRow::query)
            .thenComparing(CallerRow::api)
            .thenComparing(CallerRow::namespace)
            .thenComparing(CallerRow::interactive);

    private final Environment environment;

    @Mixin
    private RegistryOptions registry = new RegistryOptions();

    @Mixin
    private ListingScope scope = new ListingScope();

    @Mixin
    private JsonOption json = new JsonOption();

    @Parameters(paramLabel = "[SERVICE]", arity = "0..1", description = "The same as --service.")
    private @Nullable String serviceArgument;

    @Option(
            names = {"--service", "--name"},
            paramLabel = "NAME",
            description = "List only queries that match this service, by its name, a tag or a concept.")
    private @Nullable String service;

    @Option(
            names = "--concept",
            paramLabel = "CONCEPT",
            description = "List only queries that name this concept, or match a service that offers it.")
    private @Nullable String concept;

    @Option(names = "--since", paramLabel = "DURATION", description = "List only callers seen within this time.")
    private @Nullable Duration since;

    @Option(
            names = "--unmet",
            description = "List only callers that have found instances before, and now ask or watch in vain.")
    private boolean unmet;

    public CallersCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        CallersQuery query = new CallersQuery(
                Subject.of(serviceArgument, "--service", service),
                Optional.ofNullable(concept),
                since == null ? OptionalLong.empty() : millisBeforeNow(since),
                unmet,
                List.of(),
                CallersQuery.LIMIT_DEFAULT);
        Map<Optional<Namespace>, CallerList> lists = new LinkedHashMap<>();
        scope.forEach(
                registry,
                environment,
                (name, client) -> lists.put(name, client.inventory().callers(query)));
        CallerList found = merged(lists);
        if (json.isEnabled()) {
            environment.out().json(toJson(found));
        } else {
            print(found, Math.max(found.knownSinceMillis(), query.sinceMillis().orElse(0)));
        }
        if (found.total() > found.callers().size()) {
            environment.printWarning("only " + found.callers().size() + " of " + found.total()
                    + " rows are listed; name a service or a concept, or use --since");
        }
        found.incomplete().forEach(reason -> environment.printWarning("callers may be missing: " + reason));
        if (!found.callers().isEmpty()) {
            return ExitCode.DONE;
        }
        return found.incomplete().isEmpty() ? ExitCode.NOTHING_FOUND : ExitCode.UNAVAILABLE;
    }

    /** A caller is also listed in the fallbacks of its namespace, but only the row in its own namespace has all that it finds. */
    private static CallerList merged(Map<Optional<Namespace>, CallerList> lists) {
        if (lists.isEmpty()) {
            return new CallerList(
                    List.of(), 0, System.currentTimeMillis(), List.of("The token may read no namespace."));
        }
        Map<CallerRow, CallerRow> rows = new TreeMap<>(ORDER);
        List<String> incomplete = new ArrayList<>();
        int omitted = 0;
        long knownSinceMillis = 0;
        for (Map.Entry<Optional<Namespace>, CallerList> entry : lists.entrySet()) {
            CallerList list = entry.getValue();
            for (CallerRow row : list.callers()) {
                if (!rows.containsKey(row) || entry.getKey().equals(Optional.of(row.namespace()))) {
                    rows.put(row, row);
                }
            }
            incomplete.addAll(list.incomplete());
            omitted += list.total() - list.callers().size();
            knownSinceMillis = Math.max(knownSinceMillis, list.knownSinceMillis());
        }
        return new CallerList(
                List.copyOf(rows.values()),
                rows.size() + omitted,
                knownSinceMillis,
                incomplete.stream().distinct().toList());
    }

    static OptionalLong millisBeforeNow(Duration duration) {
        return OptionalLong.of(Math.max(0, System.currentTimeMillis() - duration.toMillis()));
    }

    private void print(CallerList found, long sinceMillis) {
        String searched = Instant.ofEpochMilli(sinceMillis).truncatedTo(ChronoUnit.SECONDS) + " in "
                + scope.describe(environment);
        if (found.callers().isEmpty()) {
            environment.printStatus("no " + (unmet ? "unmet " : "") + "lookup is recorded since " + searched
                    + (scope.isAll() ? "" : "; --all-namespaces searches the others too"));
            return;
        }
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("CALLER", "NAMESPACE", "INTERFACE", "QUERY", "LAST-SEEN", "FINDS"));
        for (CallerRow row : found.callers()) {
            rows.add(List.of(
                    row.caller()
                            + (row.interactive() ? " (person)" : "")
                            + (row.monitor() ? " (monitor)" : "")
                            + (row.infers() ? " (infers)" : ""),
                    row.namespace().name(),
                    row.api(),
                    row.query(),
                    lastSeen(row),
                    finds(row)));
        }
        Table.print(environment.out(), rows);
        environment.out().flush();
        environment.printStatus("these are the lookups since " + searched);
    }

    static String lastSeen(CallerRow row) {
        if (row.watching()) {
            return "watching";
        }
        Duration age = Duration.ofMillis(Math.max(0, System.currentTimeMillis() - row.lastSeenMillis()));
        if (age.toMinutes() < 2) {
            return age.toSeconds() + "s ago";
        }
        if (age.toHours() < 2) {
            return age.toMinutes() + "m ago";
        }
        return age.toDays() < 2 ? age.toHours() + "h ago" : age.toDays() + "d ago";
    }

    private static String finds(CallerRow row) {
        if (row.query().equals(CallerRow.EVERYTHING)) {
            return "everything";
        }
        if (!row.services().isEmpty()) {
            return abridged(row.services(), row.servicesOmitted());
        }
        String nothing = row.unmet() ? "unmet" : "nothing";
        return row.unavailableServices().isEmpty()
                ? nothing
                : nothing + " (missing: " + abridged(row.unavailableServices(), row.servicesOmitted()) + ")";
    }

    private static String abridged(List<String> names, int omitted) {
        List<String> shown = names.subList(0, Math.min(names.size(), SERVICES_SHOWN_MAX));
        int more = names.size() - shown.size() + omitted;
        return String.join(", ", shown) + (more > 0 ? " and " + more + " more" : "");
    }

    /** Returns the same document as {@code /v1/callers}. */
    private static JsonObject toJson(CallerList found) {
        JsonObject document = new JsonObject();
        document.addProperty("knownSinceMillis", found.knownSinceMillis());
        document.add("incomplete", JsonOutput.strings(found.incomplete()));
        document.addProperty("total", found.total());
        document.add("callers", toJson(found.callers()));
        return document;
    }

    static JsonArray toJson(List<CallerRow> rows) {
        JsonArray array = new JsonArray();
        for (CallerRow row : rows) {
            JsonObject object = new JsonObject();
            object.addProperty("caller", row.caller());
            object.addProperty("namespace", row.namespace().name());
            object.addProperty("interface", row.api());
            object.addProperty("query", row.query());
            object.add("services", JsonOutput.strings(row.services()));
            object.add("unavailableServices", JsonOutput.strings(row.unavailableServices()));
            object.addProperty("servicesOmitted", row.servicesOmitted());
            object.addProperty("lastSeenMillis", row.lastSeenMillis());
            object.addProperty("watching", row.watching());
            object.addProperty("unmet", row.unmet());
            object.addProperty("interactive", row.interactive());
            object.addProperty("monitor", row.monitor());
            object.addProperty("infers", row.infers());
            array.add(object);
        }
        return array;
    }
}
