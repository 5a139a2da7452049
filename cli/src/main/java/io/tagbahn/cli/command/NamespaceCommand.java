// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tagbahn.cli.console.ChangesRegistry;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.JsonOption;
import io.tagbahn.cli.console.Table;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.NamespaceStatus;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.TokenInfo;
import io.tagbahn.text.Suggestions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tagbahn namespace}. */
@Command(
        name = "namespace",
        description = {
            "Create, change, list and delete namespaces.",
            "",
            "A namespace is a separate set of instances, service names and tags. Changes need the operate scope on all namespaces."
        })
public final class NamespaceCommand {

    /** The parts of a definition that are given on the command line. */
    static final class DefinitionOptions {

        private static final String NONE = "none";

        @Option(
                names = "--fallback",
                paramLabel = "NAME",
                split = ",",
                description = "Answer from the first of these namespaces that has an instance if this one has none.")
        private List<String> fallback = new ArrayList<>();

        @Option(names = "--no-fallback", description = "Remove the fallback list.")
        private boolean noFallback;

        @Option(
                names = "--max-instances",
                paramLabel = "N|none",
                description = "Reject new instances once the namespace has this many. A new namespace has no limit.")
        private @Nullable String instancesMax;

        boolean isEmpty() {
            return fallback.isEmpty() && !noFallback && instancesMax == null;
        }

        /** Returns the definition with the given parts replaced. */
        NamespaceInfo applyTo(NamespaceInfo current) {
            if (noFallback && !fallback.isEmpty()) {
                throw new UsageError("--fallback and --no-fallback cannot be used together");
            }
            List<Namespace> given = fallback.stream()
                    .filter(name -> !name.isEmpty() || fallback.size() > 1) // an empty value removes the list
                    .map(name -> NamespaceOption.parse("--fallback", name.strip()))
                    .toList();
            return new NamespaceInfo(
                    current.name(),
                    fallback.isEmpty() && !noFallback ? current.fallback() : given,
                    instancesMax == null ? current.instancesMax() : limit(instancesMax));
        }

        private static OptionalInt limit(String text) {
            if (text.equals(NONE)) {
                return OptionalInt.empty();
            }
            if (!text.matches("[0-9]{1,9}")) {
                throw new InvalidArgument(
                        "--max-instances", "must be a number from 0 to 999999999 or 'none', got '" + text + "'");
            }
            return OptionalInt.of(Integer.parseInt(text));
        }
    }

    /** {@code tagbahn namespace create}. */
    @Command(
            name = "create",
            description = "Create a namespace. Succeeds if it already exists with the same definition.",
            footer = {
                "",
                "Examples:",
                "  tagbahn namespace create staging",
                "  tagbahn namespace create pr-123 --fallback staging,shared --max-instances 50"
            })
    @ChangesRegistry
    public static final class Create implements Callable<Integer> {

        private final Environment environment;

        @Parameters(paramLabel = "NAME", description = "Use this name, a lower-case DNS label.")
        private String name = "";

        @Mixin
        private DefinitionOptions definition = new DefinitionOptions();

        @Mixin
        private RegistryOptions registry = new RegistryOptions();

        @Mixin
        private JsonOption json = new JsonOption();

        public Create(Environment environment) {
            this.environment = environment;
        }

        @Override
        public Integer call() {
            NamespaceInfo wanted = definition.applyTo(new NamespaceInfo(new Namespace(name), List.of()));
            try (RegistryClient client = registry.connect(environment)) {
                Optional<NamespaceInfo> existing = find(client.namespaces().list(), wanted.name());
                if (existing.isPresent() && !existing.get().equals(wanted)) {
                    throw new UsageError(
                            "namespace '" + name + "' already exists with another definition; change it with"
                                    + " 'tagbahn namespace set " + name + "'");
                }
                // Also if it exists, because an earlier attempt may have reached only some of the nodes.
                client.namespaces().put(wanted);
                environment.printStatus(
                        existing.isPresent() ? "namespace " + name + " already exists" : "created namespace " + name);
                JsonObject result = toJson(wanted);
                result.addProperty("created", existing.isEmpty());
                json.printIfEnabled(environment, result);
                if (existing.isEmpty()) {
                    warnOfTokens(client, wanted.name(), "already have access to it", environment);
                }
            }
            return ExitCode.DONE;
        }
    }

    /** {@code tagbahn namespace set}. */
    @Command(
            name = "set",
            aliases = "update",
            description = "Change a namespace's fallback list or limit. What is not given stays as it is.",
            footer = {"", "Example:", "  tagbahn namespace set pr-123 --fallback staging"})
    @ChangesRegistry
    public static final class Change implements Callable<Integer> {

        private final Environment environment;

        @Parameters(paramLabel = "NAME", description = "Change this namespace.")
        private String name = "";

        @Mixin
        private DefinitionOptions definition = new DefinitionOptions();

        @Mixin
        private RegistryOptions registry = new RegistryOptions();

        @Mixin
        private JsonOption json = new JsonOption();

        public Change(Environment environment) {
            this.environment = environment;
        }

        @Override
        public Integer call() {
            Namespace namespace = new Namespace(name);
            if (definition.isEmpty()) {
                throw new UsageError("nothing to change: give --fallback, --no-fallback or --max-instances");
            }
            try (RegistryClient client = registry.asTarget(environment).connect(environment)) {
                List<NamespaceStatus> all = client.namespaces().list();
                NamespaceInfo wanted = definition.applyTo(find(all, namespace).orElseThrow(() -> unknown(all)));
                client.namespaces().put(wanted);
                json.printIfEnabled(environment, toJson(wanted));
            }
            environment.printStatus("changed namespace " + name);
            return ExitCode.DONE;
        }

        private UsageError unknown(List<NamespaceStatus> all) {
            List<String> names = all.stream()
                    .map(status -> status.definition().name().name())
                    .toList();
            return new UsageError("namespace '" + name + "' does not exist, or the token may not use it; "
                    + Suggestions.nearest(name, names)
                            .map(nearest -> "did you mean '" + nearest + "'?")
                            .orElse("create it with 'tagbahn namespace create " + name + "'"));
        }
    }

    /** Names the valid tokens whose rules name a namespace. They outlive it, because a rule holds only the name. */
    private static void warnOfTokens(RegistryClient client, Namespace name, String effect, Environment environment) {
        List<TokenInfo> tokens;
        try {
            tokens = client.tokens().list();
        } catch (RegistryException e) {
            // The namespace has been changed, so the command has not failed.
            environment.printWarning("cannot list the tokens that name '" + name + "': " + e.getMessage());
            return;
        }
        Instant now = Instant.now();
        List<String> naming = tokens.stream()
                .filter(token -> token.revoked().isEmpty()
                        && token.expires().map(now::isBefore).orElse(true))
                .filter(token -> token.rules().stream()
                        .anyMatch(rule -> rule.namespaces().contains(name.name())))
                .map(token ->
                        token.id() + token.note().map(note -> " (" + note + ")").orElse(""))
                .toList();
        if (!naming.isEmpty()) {
            environment.printWarning(
                    "these tokens name '" + name + "' and " + effect + ": " + String.join(", ", naming));
            environment.printHint("revoke those that should not with 'tagbahn token revoke ID'");
        }
    }

    private static List<String> fallback(NamespaceInfo definition) {
        return definition.fallback().stream().map(Namespace::name).toList();
    }

    private static @Nullable Integer orNull(OptionalInt number) {
        return number.isPresent() ? number.getAsInt() : null;
    }

    private static JsonObject toJson(NamespaceInfo definition) {
        JsonObject document = new JsonObject();
        document.addProperty("name", definition.name().name());
        document.add("fallback", JsonOutput.strings(fallback(definition)));
        document.addProperty("instancesMax", orNull(definition.instancesMax()));
        return document;
    }

    private static Optional<NamespaceInfo> find(List<NamespaceStatus> all, Namespace name) {
        return all.stream()
                .map(NamespaceStatus::definition)
                .filter(definition -> definition.name().equals(name))
                .findFirst();
    }

    /** {@code tagbahn namespace list}. */
    @Command(
            name = "list",
            aliases = "ls",
            description = "List the namespaces that the token may use, with their numbers of instances.",
            footer = {"", "Example:", "  tagbahn namespace list --json"})
    public static final class ListNamespaces implements Callable<Integer> {

        private final Environment environment;

        @Mixin
        private RegistryOptions registry = new RegistryOptions();

        @Mixin
        private JsonOption json = new JsonOption();

        public ListNamespaces(Environment environment) {
            this.environment = environment;
        }

        @Override
        public Integer call() {
            List<NamespaceStatus> all;
            try (RegistryClient client = registry.connect(environment)) {
                all = client.namespaces().listWithCounts();
            }
            if (json.isEnabled()) {
                JsonArray array = new JsonArray();
                all.forEach(status -> array.add(toJson(status)));
                environment.out().json(array);
            } else {
                List<List<String>> rows = new ArrayList<>();
                rows.add(List.of("NAMESPACE", "STATUS", "INSTANCES", "LIMIT", "FALLBACK"));
                all.forEach(status -> rows.add(toRow(status)));
                Table.print(environment.out(), rows);
            }
            return all.isEmpty() ? ExitCode.NOTHING_FOUND : ExitCode.DONE;
        }

        private static String orDash(OptionalInt number) {
            return number.isPresent() ? String.valueOf(number.getAsInt()) : "-";
        }

        private static List<String> toRow(NamespaceStatus status) {
            return List.of(
                    status.definition().name().name(),
                    status.terminating() ? "terminating" : "active",
                    orDash(status.instances()),
                    orDash(status.definition().instancesMax()),
                    fallback(status.definition()).isEmpty() ? "-" : String.join(",", fallback(status.definition())));
        }

        private static JsonObject toJson(NamespaceStatus status) {
            JsonObject document = NamespaceCommand.toJson(status.definition());
            document.addProperty("terminating", status.terminating());
            document.addProperty("instances", orNull(status.instances()));
            return document;
        }
    }

    /** {@code tagbahn namespace delete}. */
    @Command(
            name = "delete",
            aliases = {"remove", "rm"},
            description = {
                "Delete a namespace that is no other namespace's fallback.",
                "",
                "The cluster finishes the deletion even if this command times out. Stop the namespace's services"
                        + " before you reuse its name, because running services register again."
            },
            footer = {"", "Example:", "  tagbahn namespace delete pr-123 --force"})
    @ChangesRegistry
    public static final class Delete implements Callable<Integer> {

        private final Environment environment;

        @Parameters(paramLabel = "NAME", description = "Delete this namespace.")
        private String name = "";

        @Option(names = "--force", description = "Also delete its instances. Otherwise it must be empty.")
        private boolean force;

        @Mixin
        private RegistryOptions registry = new RegistryOptions();

        @Mixin
        private JsonOption json = new JsonOption();

        public Delete(Environment environment) {
            this.environment = environment;
        }

        @Override
        public Integer call() {
            Namespace namespace = new Namespace(name);
            try (RegistryClient client = registry.asTarget(environment).connect(environment)) {
                if (force) {
                    client.namespaces().deleteWithInstances(namespace);
                } else {
                    client.namespaces().delete(namespace);
                }
                environment.printStatus("deleted namespace " + name);
                JsonObject result = new JsonObject();
                result.addProperty("name", name);
                result.addProperty("deleted", true);
                json.printIfEnabled(environment, result);
                warnOfTokens(client, namespace, "will have access to a new namespace of that name", environment);
            }
            return ExitCode.DONE;
        }
    }
}
