// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.TextFile;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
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
        },
        footer = {"", "Example:", "  tagbahn apply -f services.yaml --prune --dry-run"})
public final class ApplyCommand implements Callable<Integer> {

    private final Environment environment;

    @Mixin
    private RegistryOptions registry = new RegistryOptions();

    @Option(
            names = {"-f", "--file"},
            required = true,
            paramLabel = "FILE",
            description = "Read this file, in the format of 'tagbahn export'. - reads standard input.")
    private Path file = Path.of("");

    @Option(names = "--dry-run", description = "Print the changes without making them.")
    private boolean dryRun;

    @Option(names = "--prune", description = "Deregister all persistent instances that are not in the file.")
    private boolean prune;

    public ApplyCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        List<RegisterRequest> wanted = read();
        try (RegistryClient client = registry.connect(environment)) {
            Reconciliation changes = Reconciliation.of(client.backup().persistentRegistrations(), wanted);
            List<InstanceId> deletions = prune ? changes.unlisted() : List.of();
            if (dryRun) {
                changes.writes().forEach(request -> printWrite(changes, request));
                deletions.forEach(id -> print("deleted", id));
            } else {
                changes.write(client, (request, grant) -> {
                    printWrite(changes, request);
                    grant.warnings()
                            .forEach(warning -> environment.printWarning(
                                    grant.instanceId() + ": " + warning.tag() + ": " + warning.message()));
                });
                BulkWrites.run(
                        deletions,
                        id -> id,
                        id -> client.deregisterAsync(new LeaseRef(id, 0)),
                        (id, done) -> print("deleted", id));
            }
            environment.out().flush();
            environment.printStatus((dryRun ? "dry run: " : "") + changes.created() + " created, "
                    + (changes.writes().size() - changes.created()) + " updated, " + deletions.size() + " deleted, "
                    + changes.unchanged() + " unchanged");
        }
        return ExitCode.DONE;
    }

    private List<RegisterRequest> read() {
        try {
            return InstancesReader.read(
                    file.toString().equals("-")
                            ? TextFile.read("standard input", environment.in(), InstancesReader.BYTES_MAX)
                            : TextFile.read(file, InstancesReader.BYTES_MAX),
                    environment::printWarning);
        } catch (BadTextFile e) {
            throw new InvalidArgument(e.location(), e.reason());
        }
    }

    private void printWrite(Reconciliation changes, RegisterRequest request) {
        InstanceId id = Reconciliation.id(request);
        print(changes.existing().contains(id) ? "updated" : "created", id);
    }

    private void print(String change, InstanceId id) {
        environment.out().line(change + " " + id + (dryRun ? " (dry run)" : ""));
    }
}
