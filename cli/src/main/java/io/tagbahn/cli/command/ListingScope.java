// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.HelpGroup;
import io.tagbahn.cli.console.HelpGroup.Section;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceStatus;
import io.tagbahn.model.Unauthorized;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that select the namespaces of a listing. */
@HelpGroup(Section.CONNECTION)
final class ListingScope {

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    @Option(
            names = {"-A", "--all-namespaces"},
            description = "List every namespace that the token may read.")
    private boolean all;

    boolean isAll() {
        return all;
    }

    /** Names the selected namespaces, for a message. The registry does not say which one it has chosen for a token. */
    String describe(Environment environment) {
        if (all) {
            return "the namespaces that the token may read";
        }
        return namespace
                .value(environment)
                .map(name -> "the namespace " + name)
                .orElse("the namespace " + Namespace.DEFAULT + " (or the token's only one)");
    }

    /** Runs a listing in each selected namespace. It receives the namespace only with {@code --all-namespaces}. */
    void forEach(
            RegistryOptions registry,
            Environment environment,
            BiConsumer<Optional<Namespace>, RegistryClient> listing) {
        if (!all) {
            try (RegistryClient client = registry.connect(environment, namespace.value(environment))) {
                listing.accept(Optional.empty(), client);
            }
            return;
        }
        if (namespace.isGiven()) {
            throw new UsageError("--namespace and --all-namespaces cannot be used together");
        }
        try (RegistryClient client = registry.connect(environment)) {
            for (NamespaceStatus status : client.namespaces().list()) {
                Namespace name = status.definition().name();
                try (RegistryClient view = client.inNamespace(name)) {
                    listing.accept(Optional.of(name), view);
                } catch (Unauthorized e) {
                    if (e.reason() != Unauthorized.Reason.NOT_ALLOWED) {
                        throw e;
                    }
                    environment.printWarning("skipped the namespace '" + name + "': " + e.getMessage());
                }
            }
        }
    }

    /** Returns the header of a table, which starts with the namespace if all are listed. */
    List<String> header(String... columns) {
        return Stream.concat(all ? Stream.of("NAMESPACE") : Stream.empty(), Stream.of(columns))
                .toList();
    }

    /** Returns a row to go under {@link #header}. */
    static List<String> row(Optional<Namespace> name, List<String> cells) {
        return Stream.concat(name.map(Namespace::name).stream(), cells.stream()).toList();
    }
}
