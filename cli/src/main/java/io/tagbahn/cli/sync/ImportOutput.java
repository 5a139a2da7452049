// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.sync;

import com.google.gson.JsonObject;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.concurrent.Watchdog;
import io.tagbahn.importer.Change;
import io.tagbahn.importer.ImportStatus;
import io.tagbahn.router.http.AdminListener;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Prints the progress of an import, and serves its health and metrics. */
final class ImportOutput implements AutoCloseable {

    /** The import's own thread waits for the source and the registry. This is longer than their timeouts. */
    private static final Duration WAIT_MAX = Duration.ofMinutes(2);

    private final Environment environment;
    private final Watchdog watchdog;
    private final boolean dryRun;
    private final boolean isJson;
    private final ImportStatus status;
    private final Optional<AdminListener> admin;
    private final Map<Change, Integer> counts = new EnumMap<>(Change.class);

    /** The previous warnings, which are not repeated. */
    private Set<String> warned = Set.of();

    ImportOutput(Environment environment, ImportOptions options, RegistryClient registry) {
        this.environment = environment;
        this.dryRun = options.dryRun;
        this.isJson = options.json.isEnabled();
        this.watchdog = new Watchdog(environment.timeout(Watchdog.LIMIT_DEFAULT), environment.nanos());
        ImportStatus created = new ImportStatus(environment.nanos(), options.maxStale(), watchdog);
        this.status = created;
        this.admin = options.admin()
                .map(address -> new AdminListener(
                        address, Set.of(), created::state, watchdog, created::scrape, environment.nanos()));
        admin.ifPresent(listener -> environment.printStatus(
                "serving /health and /metrics on port " + listener.address().getPort()));
        registry.engine().threads().forEach(watchdog::watch);
        watchdog.watch(created.progress(), WAIT_MAX.plus(options.interval()));
        if (options.follow) {
            watchdog.start();
        }
    }

    ImportStatus status() {
        return status;
    }

    /** Counts a change, and prints it if it is a write. */
    void changed(String instance, Change change) {
        changed(instance, Optional.empty(), change);
    }

    /** @param namespace present if the import writes to several namespaces */
    void changed(String instance, Optional<String> namespace, Change change) {
        counts.merge(change, 1, Integer::sum);
        if (change.isWrite()) {
            JsonObject event = new JsonObject();
            event.addProperty("change", word(change));
            event.addProperty("instanceId", instance);
            namespace.ifPresent(name -> event.addProperty("namespace", name));
            event.addProperty("dryRun", dryRun);
            print(
                    word(change) + " " + instance
                            + namespace.map(name -> " in " + name).orElse("") + (dryRun ? " (dry run)" : ""),
                    event);
        }
    }

    int count(Change change) {
        return counts.getOrDefault(change, 0);
    }

    void resetCounts() {
        counts.clear();
    }

    void warn(Set<String> warnings) {
        warnings.stream().filter(each -> !warned.contains(each)).forEach(environment::printWarning);
        warned = warnings;
    }

    void printSummary(int skipped) {
        StringBuilder summary = new StringBuilder(dryRun ? "dry run: " : "");
        for (Change change : Change.values()) {
            summary.append(count(change))
                    .append(' ')
                    .append(change == Change.MOVED ? "registered directly" : word(change))
                    .append(", ");
        }
        environment.printStatus(summary.toString() + skipped + " skipped");
    }

    void printReady(int copies) {
        JsonObject event = new JsonObject();
        event.addProperty("ready", true);
        event.addProperty("copies", copies);
        print("ready: " + copies + (copies == 1 ? " copy" : " copies"), event);
    }

    private void print(String line, JsonObject event) {
        environment.out().line(isJson ? event.toString() : line);
        environment.out().flush();
    }

    private static String word(Change change) {
        return change.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public void close() {
        watchdog.close();
        admin.ifPresent(AdminListener::close);
    }
}
