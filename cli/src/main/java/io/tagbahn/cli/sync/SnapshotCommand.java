// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.sync;

import io.tagbahn.cli.command.RegistryOptions;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.sync.Snapshot.Contents;
import io.tagbahn.client.OntologyFile;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryOntologies;
import io.tagbahn.model.AdminState;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.NamespaceStatus;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.text.Causes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code tagbahn snapshot}. */
@Command(
        name = "snapshot",
        description = {
            "Back up and restore a cluster.",
            "",
            "A snapshot holds the ontologies, tokens, and all namespaces with their status overrides and persistent registrations. Both commands need an unlimited token with every scope."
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

        @Parameters(paramLabel = "FILE", description = "Write this file, replacing it if it exists.")
        private Path file = Path.of("");

        public Save(Environment environment) {
            this.environment = environment;
        }

        @Override
        public Integer call() {
            Snapshot snapshot;
            try (RegistryClient client = registry.asTarget(environment).connect(environment)) {
                AdminState admin = client.backup().exportAdminState();
                List<Contents> namespaces = new ArrayList<>();
                for (NamespaceInfo definition : definitions(client)) {
                    namespaces.add(in(
                            client,
                            definition.name(),
                            scoped -> new Contents(
                                    definition,
                                    (definition.name().isDefault()
                                                    ? admin
                                                    : scoped.backup().exportAdminState())
                                            .overrides(),
                                    scoped.backup().persistentRegistrations())));
                }
                RegistryOntologies ontologies = ontologies(client, registry);
                List<OntologyFile> documents = ontologies.list().stream()
                        .map(info -> ontologies.get(info.iri()))
                        .map(stored -> OntologyFile.of(stored.info().iri(), stored.mediaType(), stored.document()))
                        .toList();
                snapshot = new Snapshot(documents, admin.tokens(), namespaces);
            }
            try {
                snapshot.save(file);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot write " + file + ": " + Causes.reason(e), e);
            }
            environment.printStatus("saved " + snapshot.summary() + " to " + file);
            return ExitCode.DONE;
        }
    }

    /** {@code tagbahn snapshot restore}. */
    @Command(
            name = "restore",
            description = {
                "Add the contents of a snapshot to a cluster.",
                "",
                "Replaces items with the same id and removes nothing. Revoked tokens stay revoked. Repeat it after a failure."
            },
            footer = {"", "Example:", "  tagbahn snapshot restore backup.zip"})
    public static final class Restore implements Callable<Integer> {

        private final Environment environment;

        @Mixin
        private RegistryOptions registry = new RegistryOptions();

        @Parameters(paramLabel = "FILE", description = "Read this file from 'tagbahn snapshot save'.")
        private Path file = Path.of("");

        public Restore(Environment environment) {
            this.environment = environment;
        }

        @Override
        public Integer call() {
            Snapshot snapshot = Snapshot.load(file);
            try (RegistryClient client = registry.asTarget(environment).connect(environment)) {
                client.backup().importAdminState(new AdminState(snapshot.tokens(), List.of()));
                putAll(ontologies(client, registry), snapshot.ontologies());
                restoreNamespaces(client, snapshot.namespaces());
            }
            environment.printStatus("restored " + snapshot.summary());
            return ExitCode.DONE;
        }

        /** Definitions are completed last, because a fallback must exist and a limit may be lower than the contents. */
        private void restoreNamespaces(RegistryClient client, List<Contents> namespaces) {
            Map<Namespace, NamespaceInfo> current = new HashMap<>();
            definitions(client).forEach(definition -> current.put(definition.name(), definition));
            for (Contents namespace : namespaces) {
                current.computeIfAbsent(namespace.name(), name -> {
                    NamespaceInfo bare = new NamespaceInfo(name, List.of());
                    client.namespaces().put(bare);
                    return bare;
                });
                in(client, namespace.name(), scoped -> restoreContents(scoped, namespace));
            }
            for (Contents namespace : namespaces) {
                if (!namespace.isPredefined() && !namespace.definition().equals(current.get(namespace.name()))) {
                    client.namespaces().put(namespace.definition());
                }
            }
        }

        /** Returns the changes of the registrations. Overrides go first, so that no drained instance gets traffic in between. */
        private Reconciliation restoreContents(RegistryClient client, Contents namespace) {
            client.backup().importAdminState(new AdminState(List.of(), namespace.overrides()));
            Reconciliation changes = Reconciliation.of(client, namespace.registrations());
            Reconciliation.write(
                    client, changes.writes(), (request, grant) -> Reconciliation.printWarnings(environment, grant));
            return changes;
        }

        /** A document may be valid only after another, so rejected ones are tried again as long as any succeeds. */
        private static void putAll(RegistryOntologies ontologies, List<OntologyFile> documents) {
            List<OntologyFile> rejected = new ArrayList<>();
            for (OntologyFile document : documents) {
                try {
                    ontologies.put(document);
                } catch (InvalidArgument e) {
                    rejected.add(document);
                    if (rejected.size() == documents.size()) {
                        throw new InvalidArgument(document.iri().value(), e.reason());
                    }
                }
            }
            if (!rejected.isEmpty()) {
                putAll(ontologies, rejected);
            }
        }
    }

    /** Returns the namespaces that are not being deleted, the default one first. An earlier release has only that. */
    private static List<NamespaceInfo> definitions(RegistryClient client) {
        try {
            return client.namespaces().list().stream()
                    .filter(status -> !status.terminating())
                    .map(NamespaceStatus::definition)
                    .sorted(Comparator.comparing(
                            definition -> !definition.name().isDefault()))
                    .toList();
        } catch (RegistryFault e) {
            if (!e.isUnknownMethod()) {
                throw e;
            }
            return List.of(Snapshot.PREDEFINED);
        }
    }

    /** Calls to the default namespace name none, so that they work with an earlier release. */
    private static <T> T in(RegistryClient client, Namespace namespace, Function<RegistryClient, T> calls) {
        if (namespace.isDefault()) {
            return calls.apply(client);
        }
        try (RegistryClient view = client.inNamespace(namespace)) {
            return calls.apply(view);
        }
    }

    private static RegistryOntologies ontologies(RegistryClient client, RegistryOptions registry) {
        return registry.timeout().map(client.ontologies()::withTimeout).orElseGet(client::ontologies);
    }
}
