// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.sync;

import com.google.gson.JsonObject;
import io.tagbahn.cli.command.RegistryOptions;
import io.tagbahn.cli.console.ChangesRegistry;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.JsonOption;
import io.tagbahn.cli.sync.SnapshotRestore.Conflicts;
import io.tagbahn.cli.sync.SnapshotRestore.Surplus;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryOntologies;
import io.tagbahn.model.NodeStatus;
import io.tagbahn.text.Causes;
import io.tagbahn.text.Plural;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tagbahn snapshot}. */
@Command(
        name = "snapshot",
        description = {
            "Back up and restore a cluster.",
            "",
            "A snapshot holds the ontologies, tokens, and all namespaces with their overrides and persistent registrations. Both commands need an unlimited token with every scope."
        })
public final class SnapshotCommand {

    /** {@code tagbahn snapshot save}. */
    @Command(
            name = "save",
            description = "Write a snapshot to a file that only you can read.",
            footer = {"", "Example:", "  tagbahn snapshot save backup.zip"})
    public static final class Save implements Callable<Integer> {

        private final Environment environment;

        @Mixin
        private RegistryOptions registry = new RegistryOptions();

        @Parameters(
                paramLabel = "FILE",
                description =
                        "Write this file. If it may hold the backup of another cluster, that is kept under a new name.")
        private Path file = Path.of("");

        @Mixin
        private JsonOption json = new JsonOption();

        public Save(Environment environment) {
            this.environment = environment;
        }

        @Override
        public Integer call() {
            Snapshot snapshot;
            NodeStatus node;
            try (RegistryClient client = registry.asTarget(environment).connect(environment)) {
                snapshot = new SnapshotSave(client, ontologies(client, registry), environment::printWarning).read();
                // It is read last, so that a cluster that was replaced meanwhile cannot pass for the former one.
                node = client.status();
            }
            try {
                write(snapshot, node, InstantSource.system().instant());
            } catch (IOException e) {
                throw new UncheckedIOException("cannot write " + file + ": " + Causes.reason(e), e);
            }
            environment.printStatus("saved " + snapshot.summary() + " to " + file);
            json.printIfEnabled(environment, counts(snapshot));
            return ExitCode.DONE;
        }

        private void write(Snapshot snapshot, NodeStatus node, Instant now) throws IOException {
            Optional<String> reason = KeptBackups.reasonToKeep(file, snapshot, node, now);
            Optional<Path> keptAs = reason.isPresent() ? Optional.of(KeptBackups.freeName(file)) : Optional.empty();
            snapshot.save(file, SnapshotOrigin.of(node, now), keptAs);
            keptAs.ifPresent(kept -> environment.printWarning("kept the former " + file + " as " + kept + ", because "
                    + reason.orElseThrow() + "; restore it if data is missing, or else delete it"));
        }
    }

    /** {@code tagbahn snapshot restore}. */
    @Command(
            name = "restore",
            description = {
                "Write the contents of a snapshot to a cluster.",
                "",
                "Adds what the cluster lacks. If an item differs from the snapshot, or the cluster rejects it, restores the rest and exits with 2."
                        + " A token is valid afterwards unless the snapshot or this cluster has its revocation."
            },
            footer = {"", "Example:", "  tagbahn snapshot restore backup.zip"})
    @ChangesRegistry
    public static final class Restore implements Callable<Integer> {

        private static final int KEPT_SHOWN_MAX = 20;

        private final Environment environment;

        @Mixin
        private RegistryOptions registry = new RegistryOptions();

        @Parameters(paramLabel = "FILE", description = "Read this file from 'tagbahn snapshot save'.")
        private Path file = Path.of("");

        @Option(
                names = "--prune",
                description = "Also delete the namespaces, ontologies, persistent registrations and overrides"
                        + " that the snapshot lacks. Newer tokens stay valid.")
        private boolean prune;

        @Option(
                names = {"-y", "--yes"},
                description =
                        "Replace the items that differ, even if callers lose their hosts. With --prune, also delete"
                                + " what running services and imports have registered.")
        private boolean yes;

        @Mixin
        private JsonOption json = new JsonOption();

        public Restore(Environment environment) {
            this.environment = environment;
        }

        @Override
        public Integer call() {
            RegistryOptions target = registry.asTarget(environment);
            Snapshot snapshot = Snapshot.load(file);
            List<Path> earlier = KeptBackups.of(file);
            if (!earlier.isEmpty()) {
                // The newest one need not have the data, because a node may have restarted since the loss.
                String which = earlier.size() == 1
                        ? earlier.getFirst().toString()
                        : "the last one from before the loss, among the " + earlier.size() + " files from "
                                + earlier.getFirst() + " to " + earlier.getLast();
                environment.printStatus(
                        file + " has replaced an earlier backup; if it lacks your data, restore " + which);
            }
            SnapshotRestore.Result result;
            try (RegistryClient client = target.connect(environment)) {
                Surplus surplus = prune ? Surplus.DELETE : Surplus.KEEP;
                Conflicts conflicts = yes ? Conflicts.FORCE : Conflicts.KEEP;
                result = new SnapshotRestore(
                                snapshot, surplus, conflicts, client, ontologies(client, registry), environment)
                        .run();
            }
            printKept(result.kept(), "that the snapshot lacks; restore with --prune to delete:");
            printKept(result.inUse(), "that running services or imports use; restore with --prune --yes to delete:");
            printKept(result.differing(), "whose current state would be lost; restore with --yes to replace:");
            JsonObject document = counts(snapshot);
            document.addProperty("rejected", result.failures());
            document.addProperty("kept", result.kept().size() + result.inUse().size());
            document.addProperty("differing", result.differing().size());
            json.printIfEnabled(environment, document);
            if (result.failures() > 0) {
                environment.printStatus("restored the snapshot except for " + Plural.of(result.failures(), "change")
                        + " that the cluster rejected");
                environment.printHint("remove the causes that the warnings name, and restore again");
                return ExitCode.USAGE;
            }
            if (!result.differing().isEmpty()) {
                environment.printStatus("restored the snapshot except for "
                        + Plural.of(result.differing().size(), "differing item"));
                return ExitCode.USAGE;
            }
            environment.printStatus("restored " + snapshot.summary());
            return ExitCode.DONE;
        }

        private void printKept(List<String> kept, String explanation) {
            if (kept.isEmpty()) {
                return;
            }
            environment.printWarning("kept " + Plural.of(kept.size(), "item") + " " + explanation);
            kept.stream().limit(KEPT_SHOWN_MAX).forEach(environment::printHint);
            if (kept.size() > KEPT_SHOWN_MAX) {
                environment.printHint("and " + (kept.size() - KEPT_SHOWN_MAX) + " more");
            }
        }
    }

    private static JsonObject counts(Snapshot snapshot) {
        JsonObject document = new JsonObject();
        document.addProperty("namespaces", snapshot.namespaces().size());
        document.addProperty("ontologies", snapshot.ontologies().size());
        document.addProperty("tokens", snapshot.tokens().size());
        document.addProperty("statusOverrides", snapshot.overrideCount());
        document.addProperty("weightOverrides", snapshot.weightCount());
        document.addProperty("persistentRegistrations", snapshot.registrationCount());
        return document;
    }

    private static RegistryOntologies ontologies(RegistryClient client, RegistryOptions registry) {
        return registry.timeout().map(client.ontologies()::withTimeout).orElseGet(client::ontologies);
    }
}
