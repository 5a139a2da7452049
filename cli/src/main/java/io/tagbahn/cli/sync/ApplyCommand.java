// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.sync;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tagbahn.cli.command.NamespaceOption;
import io.tagbahn.cli.command.RegistryOptions;
import io.tagbahn.cli.console.ChangesRegistry;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.JsonOption;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.concurrent.BulkWrites;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.Plural;
import io.tagbahn.text.TextFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tagbahn apply}. */
@Command(
        name = "apply",
        description = {
            "Make the persistent registrations match a YAML file.",
            "",
            "Checks the whole file first, and writes only what differs. Repeat it after a failure."
                    + " Leaves alone what a running service or an import has registered, and exits with 2 if the file would replace it."
        },
        footer = {"", "Example:", "  tagbahn apply -f services.yaml --prune --dry-run"})
@ChangesRegistry
public final class ApplyCommand implements Callable<Integer> {

    private final Environment environment;

    @Mixin
    private RegistryOptions registry = new RegistryOptions();

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    @Option(
            names = {"-f", "--file"},
            required = true,
            paramLabel = "FILE",
            description = "Read this file, in the format of 'tagbahn export'. - reads standard input.")
    private Path file = Path.of("");

    @Option(names = "--dry-run", description = "Print the changes without making them.")
    private boolean dryRun;

    @Option(
            names = "--prune",
            description = "Deregister the namespace's persistent instances that are not in the file.")
    private boolean prune;

    @Option(
            names = {"-y", "--yes"},
            description = "Also replace and prune what a running service or an import has registered.")
    private boolean yes;

    @Mixin
    private JsonOption json = new JsonOption();

    private final JsonArray printed = new JsonArray();

    public ApplyCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        try (RegistryClient client =
                registry.asTarget(environment).connect(environment, namespace.target(environment))) {
            return apply(client, read(client));
        }
    }

    private int apply(RegistryClient client, List<RegisterRequest> wanted) {
        Reconciliation changes = Reconciliation.of(client, wanted);
        List<RegisterRequest> writes = permitted(changes, changes.writes());
        writes.forEach(request -> request.instance().host().refuseWildcard(Reconciliation.id(request) + ": host"));
        List<RegisterRequest> refused = changes.writes().stream()
                .filter(request -> isProtected(changes, request))
                .toList();
        List<LeaseRef> deletions = deletions(changes, refused);
        Consumer<InstanceId> printWrite = id -> print(changes.replaces(id) ? "updated" : "created", id);
        if (dryRun) {
            writes.stream().filter(ApplyCommand::hasDescription).forEach(client.ontologies()::checkRegistration);
            writes.stream().map(Reconciliation::id).forEach(id -> {
                printWrite.accept(id);
                if (changes.owners().containsKey(id)) {
                    environment.printWarning(id + ": would replace the registration of "
                            + changes.owners().get(id));
                }
            });
            deletions.forEach(registration -> print("deleted", registration.instanceId()));
        } else if (!writes.isEmpty() || !deletions.isEmpty()) {
            Map<InstanceId, Long> written = write(client, writes, printWrite);
            delete(client, deletions);
            confirm(client, wanted, refused, written);
        }
        environment.out().flush();
        int kept = prune ? changes.unlisted().size() - deletions.size() : 0;
        printLeftAlone(changes, refused);
        long updated = writes.stream()
                .map(Reconciliation::id)
                .filter(changes::replaces)
                .count();
        environment.printStatus((dryRun ? "dry run: " : "") + (writes.size() - updated) + " created, " + updated
                + " updated, " + deletions.size() + " deleted, " + changes.unchanged() + " unchanged"
                + (kept == 0 ? "" : ", " + kept + " kept")
                + (refused.isEmpty() ? "" : ", " + refused.size() + " refused"));
        JsonObject result = new JsonObject();
        result.addProperty("dryRun", dryRun);
        result.add("changes", printed);
        result.addProperty("unchanged", changes.unchanged());
        result.addProperty("kept", kept);
        result.addProperty("refused", refused.size());
        json.printIfEnabled(environment, result);
        return refused.isEmpty() ? ExitCode.DONE : ExitCode.USAGE;
    }

    private static boolean hasDescription(RegisterRequest request) {
        return request.tags().stream()
                .anyMatch(tag -> OwnedIri.subjectOf(tag.spelling()).isPresent());
    }

    private boolean isProtected(Reconciliation changes, RegisterRequest request) {
        return !yes && changes.owners().containsKey(Reconciliation.id(request));
    }

    private List<RegisterRequest> permitted(Reconciliation changes, List<RegisterRequest> requests) {
        return requests.stream()
                .filter(request -> !isProtected(changes, request))
                .toList();
    }

    /** A service with a refused entry is not pruned, because that entry may be meant to replace its last instance. */
    private List<LeaseRef> deletions(Reconciliation changes, List<RegisterRequest> refused) {
        Set<ServiceName> incomplete = refused.stream()
                .map(request -> request.instance().serviceName())
                .collect(Collectors.toSet());
        return permitted(changes, prune ? changes.unlisted() : List.of()).stream()
                .filter(registration ->
                        !incomplete.contains(registration.instance().serviceName()))
                .map(changes::asRead)
                .toList();
    }

    private void printLeftAlone(Reconciliation changes, List<RegisterRequest> refused) {
        List<RegisterRequest> others = changes.unlisted().stream()
                .filter(registration -> prune && isProtected(changes, registration))
                .toList();
        if (!others.isEmpty()) {
            environment.printStatus("kept " + Plural.of(others.size(), "instance")
                    + " that services or imports have registered, such as " + Reconciliation.id(others.get(0))
                    + "; callers would lose them, so only --yes prunes them");
        }
        refused.stream()
                .map(Reconciliation::id)
                .forEach(id -> environment.printWarning(id + ": refused to replace the registration of "
                        + changes.owners().get(id) + ", whose callers would lose its address and tags"));
        if (!refused.isEmpty()) {
            environment.printHint(
                    "remove each refused entry or give it another id, or pass --yes to replace the registration");
        }
    }

    /** Returns the generation of each write. */
    private Map<InstanceId, Long> write(
            RegistryClient client, List<RegisterRequest> requests, Consumer<InstanceId> onWritten) {
        Map<InstanceId, Long> generations = new HashMap<>();
        List<RegisterRequest> marked =
                requests.stream().map(AppliedMarks::added).toList();
        Reconciliation.write(client, marked, (request, grant) -> {
            generations.put(grant.instanceId(), grant.generation());
            onWritten.accept(grant.instanceId());
            Reconciliation.printWarnings(environment, grant);
        });
        return generations;
    }

    /** Deletes only the generations that were read. A registration that has changed since is left to {@link #confirm}. */
    private void delete(RegistryClient client, List<LeaseRef> registrations) {
        BulkWrites.run(
                registrations,
                LeaseRef::instanceId,
                registration -> client.deregisterAsync(registration)
                        .thenApply(done -> true)
                        .exceptionallyCompose(error -> Futures.cause(error) instanceof StaleGeneration
                                ? CompletableFuture.completedFuture(false)
                                : CompletableFuture.failedFuture(error)),
                (registration, deleted) -> {
                    if (deleted) {
                        print("deleted", registration.instanceId());
                    }
                });
    }

    /**
     * Reads the registrations again, because another command may have changed them meanwhile. Entries of the file that it
     * has pruned are written again, so that two commands cannot leave less than one whole file.
     *
     * @throws NotReady if the registrations do not match the file
     */
    private void confirm(
            RegistryClient client,
            List<RegisterRequest> wanted,
            List<RegisterRequest> refused,
            Map<InstanceId, Long> written) {
        Reconciliation remaining = Reconciliation.of(client, wanted);
        List<RegisterRequest> pruned = permitted(remaining, remaining.missing());
        if (!pruned.isEmpty()) {
            written.putAll(write(client, pruned, id -> print("created", id)));
            remaining = Reconciliation.of(client, wanted);
        }
        List<InstanceId> conflicts = new ArrayList<>();
        for (RegisterRequest request : remaining.writes()) {
            InstanceId id = Reconciliation.id(request);
            if (!written.getOrDefault(id, -1L).equals(remaining.existing().get(id))) {
                conflicts.add(id);
            }
        }
        conflicts.removeAll(refused.stream().map(Reconciliation::id).collect(Collectors.toSet()));
        deletions(remaining, refused).forEach(registration -> conflicts.add(registration.instanceId()));
        if (!conflicts.isEmpty()) {
            environment.out().flush();
            throw new NotReady(
                    "the registry does not match the file, because another client changed "
                            + Plural.of(conflicts.size(), "registration") + " at the same time, such as "
                            + conflicts.get(0),
                    Optional.empty());
        }
    }

    private List<RegisterRequest> read(RegistryClient client) {
        Map<String, Iri> concepts = new HashMap<>();
        try {
            return InstancesReader.read(
                    file.toString().equals("-")
                            ? TextFile.read("standard input", environment.in(), InstancesReader.BYTES_MAX)
                            : TextFile.read(file, InstancesReader.BYTES_MAX),
                    name -> concepts.computeIfAbsent(name, client.ontologies()::resolve),
                    environment::printWarning);
        } catch (BadTextFile e) {
            throw new InvalidArgument(e.location(), e.reason());
        }
    }

    private void print(String change, InstanceId id) {
        if (json.isEnabled()) {
            JsonObject entry = new JsonObject();
            entry.addProperty("change", change);
            entry.addProperty("instanceId", id.value());
            printed.add(entry);
        } else {
            environment.out().line(change + " " + id + (dryRun ? " (dry run)" : ""));
        }
    }
}
