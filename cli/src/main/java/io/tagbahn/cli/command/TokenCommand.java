// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tagbahn.cli.console.ChangesRegistry;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.HelpGroup;
import io.tagbahn.cli.console.HelpGroup.Section;
import io.tagbahn.cli.console.JsonOption;
import io.tagbahn.cli.console.Table;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryTokens;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NewToken;
import io.tagbahn.model.Scope;
import io.tagbahn.model.TokenInfo;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.model.TokenRequest;
import io.tagbahn.model.TokenRule;
import io.tagbahn.model.TokenUsage;
import io.tagbahn.server.access.RuleWarnings;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.access.TokenText;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.node.config.NodeSettings;
import io.tagbahn.server.node.disk.TokenInbox;
import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.Causes;
import io.tagbahn.text.DurableFiles;
import io.tagbahn.text.TextFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tagbahn token}: manages access tokens. */
@Command(
        name = "token",
        description = "Create, list and revoke access tokens.",
        footer = {
            "",
            "docs/reference/access.md explains rules, scopes and limits.",
            "",
            "Example:",
            "  tagbahn token bootstrap --out operator.token"
        })
public final class TokenCommand implements Callable<Integer> {

    /** Finds a key of a rule whose value looks like a list, as in {@code name=cards,wallet}. */
    private static final Pattern UNQUOTED_LIST = Pattern.compile("\\s([a-z-]+=)[^\\s\"]*,");

    @Override
    public Integer call() {
        throw new UsageError(
                "missing subcommand: bootstrap, create, list or revoke; run 'tagbahn token --help' for usage");
    }

    private static JsonObject json(TokenInfo info) {
        JsonObject json = new JsonObject();
        json.addProperty("id", info.id());
        addScopesAndLimits(json, info.scopes(), info.limits());
        if (!info.rules().isEmpty()) {
            JsonArray rules = new JsonArray();
            info.rules().forEach(rule -> rules.add(json(rule)));
            json.add("rules", rules);
        }
        json.addProperty("created", info.created().toString());
        json.addProperty("createdBy", info.createdBy());
        json.addProperty("expires", info.expires().map(Instant::toString).orElse(null));
        json.addProperty("revoked", info.revoked().map(Instant::toString).orElse(null));
        json.addProperty("note", info.note().orElse(null));
        info.usage().lastUsed().ifPresent(at -> json.addProperty("lastUsed", at.toString()));
        info.usage().knownSince().ifPresent(at -> json.addProperty("usageKnownSince", at.toString()));
        return json;
    }

    private static JsonObject json(TokenRule rule) {
        JsonObject json = new JsonObject();
        addScopesAndLimits(json, rule.scopes(), rule.limits());
        json.add("tags", JsonOutput.strings(rule.limits().tags()));
        json.add("namespaces", JsonOutput.strings(rule.namespaces()));
        return json;
    }

    private static void addScopesAndLimits(JsonObject json, Set<Scope> scopes, TokenLimits limits) {
        json.add(
                "scopes",
                JsonOutput.strings(scopes.stream().map(Scope::toString).toList()));
        json.add("names", JsonOutput.strings(limits.names()));
        json.add("namePrefixes", JsonOutput.strings(limits.namePrefixes()));
        json.add("tagPrefixes", JsonOutput.strings(limits.tagPrefixes()));
        json.add("concepts", JsonOutput.strings(limits.conceptTexts()));
    }

    /** Prints a new token or writes it to a file. */
    static final class Destination {

        @HelpGroup(Section.OUTPUT)
        @Option(
                names = "--out",
                paramLabel = "FILE",
                description = "Write the token to this new file, readable only by its owner, instead of printing it.")
        private @Nullable Path file;

        @Mixin
        private JsonOption json = new JsonOption();

        void print(NewToken made, Environment environment) {
            Path out = file;
            if (out != null) {
                write(out, made.token());
            }
            if (json.isEnabled()) {
                JsonObject document = json(made.info());
                if (out == null) {
                    document.addProperty("token", made.token());
                }
                document.add("warnings", JsonOutput.strings(made.warnings()));
                environment.out().json(document);
                return;
            }
            environment.out().line(out == null ? made.token() : made.info().id());
            made.warnings().forEach(environment::printWarning);
        }

        /** Prints a token that the user supplied, without its secret. */
        void printInfo(TokenInfo info, List<String> warnings, Environment environment) {
            if (json.isEnabled()) {
                JsonObject document = json(info);
                document.add("warnings", JsonOutput.strings(warnings));
                environment.out().json(document);
            } else {
                environment.out().line(info.id());
                warnings.forEach(environment::printWarning);
            }
        }

        private static void write(Path out, String token) {
            try {
                DurableFiles.createPrivate(out, DurableFiles.Content.of(token + "\n"));
            } catch (FileAlreadyExistsException e) {
                throw new UsageError("--out " + out + ": file already exists");
            } catch (IOException e) {
                throw new UncheckedIOException("cannot write " + out + ": " + Causes.reason(e), e);
            }
        }

        /** Fails before a token is created that could not be saved. */
        void check() {
            Path out = file;
            if (out != null && Files.exists(out)) {
                throw new UsageError("--out " + out + ": file already exists");
            }
        }
    }

    /** {@code tagbahn token bootstrap}. */
    @Command(
            name = "bootstrap",
            description = {
                "Create a cluster's first token, by default with all scopes.",
                "",
                "Requires write access to a local node's data directory instead of a token. The node "
                        + "imports and replicates the token within a second, or when it next starts."
            },
            footer = {"", "Example:", "  tagbahn token bootstrap --data-dir /var/lib/tagbahn --out operator.token"})
    public static final class Bootstrap implements Callable<Integer> {

        private static final int FILE_BYTES_MAX = 64 * 1024;

        private final Environment environment;

        @Option(
                names = "--data-dir",
                paramLabel = "DIR",
                description = "Use the node with this data directory. Default: the same as 'tagbahn serve'.")
        private @Nullable String dataDirectory;

        @Option(
                names = "--config",
                paramLabel = "FILE",
                description = "Take the data directory from this settings file.")
        private @Nullable Path config;

        @Option(
                names = "--allow",
                paramLabel = "RULE",
                description = "Allow only this rule, as in 'tagbahn token create'. Concepts must be IRIs. Repeatable.")
        private List<String> rules = new ArrayList<>();

        @Option(
                names = "--in",
                paramLabel = "FILE",
                description = "Use the token in this file instead of a new one, and print only its id.")
        private @Nullable Path supplied;

        @Option(names = "--note", paramLabel = "TEXT", description = "Describe the token's purpose.")
        private @Nullable String note;

        @Option(
                names = "--ttl",
                paramLabel = "DURATION",
                description = "Expire the token after this time. Default: never.")
        private @Nullable Duration ttl;

        @Mixin
        private Destination destination = new Destination();

        public Bootstrap(Environment environment) {
            this.environment = environment;
        }

        @Override
        public Integer call() {
            Path source = supplied;
            if (source != null && destination.file != null) {
                throw new UsageError("--in cannot be combined with --out; the token is already in a file");
            }
            destination.check();
            Map<String, String> options = new HashMap<>();
            if (dataDirectory != null) {
                options.put(NodeSettings.DATA_DIR.key(), dataDirectory);
            }
            NodeConfig node = NodeConfigLoader.read(config, List.of(), options, environment);
            TokenText text = source == null ? TokenText.generate(new SecureRandom()) : read(source);
            Token.Created made = Token.create(request(), Token.BOOTSTRAP, Instant.now(), text);
            boolean isNewDirectory = !Files.exists(node.dataDirectory());
            try {
                TokenInbox.of(node.dataDirectory()).put(made.token());
            } catch (IOException e) {
                throw new UncheckedIOException(
                        "cannot write the token to data directory " + node.dataDirectory() + ": " + Causes.reason(e),
                        e);
            }
            List<String> warnings = made.token().info().effectiveRules().stream()
                    .flatMap(rule -> RuleWarnings.ofWildcards(rule.limits()).stream())
                    .toList();
            if (source == null) {
                destination.print(made.toNewToken(warnings), environment);
            } else {
                destination.printInfo(made.token().info(), warnings, environment);
            }
            if (isNewDirectory) {
                environment.printStatus(
                        "warning: " + node.dataDirectory() + " did not exist, so no running node uses it;"
                                + " if your node is running, pass its --data-dir or --config");
            }
            environment.printStatus("the token becomes valid within a second if a node is running on "
                    + node.dataDirectory() + ", otherwise when one starts");
            return ExitCode.DONE;
        }

        private TokenRequest request() {
            if (rules.isEmpty()) {
                return Token.firstOperator(Optional.ofNullable(ttl), Optional.ofNullable(note));
            }
            return new TokenRequest(
                    rules.stream().map(Bootstrap::rule).toList(), Optional.ofNullable(ttl), Optional.ofNullable(note));
        }

        private static TokenRule rule(String text) {
            TokenRule rule = Create.rule(text);
            if (!rule.limits().conceptNames().isEmpty()) {
                throw new UsageError("--allow '" + text + "': only a running cluster can resolve a concept's short"
                        + " name; give its IRI, or use 'tagbahn token create'");
            }
            return rule;
        }

        private static TokenText read(Path file) {
            try {
                return TokenText.read(TextFile.read(file, FILE_BYTES_MAX).onlyValue("token"))
                        .orElseThrow(() -> new UsageError("--in " + file + ": expected tgb_ID_SECRET, where ID has 10"
                                + " and SECRET has 32 random characters from a-z and 2-7"));
            } catch (BadTextFile e) {
                throw new UsageError("--in " + e.getMessage());
            }
        }
    }

    /** {@code tagbahn token create}. */
    @Command(
            name = "create",
            description = {
                "Create a token and print it once.",
                "",
                "A request is allowed if one --allow rule allows it. A rule without a namespace covers only 'default'. "
                        + "--scope and the limits describe a token with one such rule."
            },
            footer = {
                "",
                "Examples:",
                "  tagbahn token create --scope read",
                "  tagbahn token create --allow 'read namespace=prod' --allow 'register namespace=prod name=orders'"
            })
    @ChangesRegistry
    public static final class Create implements Callable<Integer> {

        private final Environment environment;

        @Option(
                names = "--allow",
                paramLabel = "RULE",
                description = "Add a rule: scopes (comma-separated), then KEY=VALUE limits with the keys namespace "
                        + "(* for all), name, name-prefix, tag, tag-prefix and concept. Repeatable.")
        private List<String> rules = new ArrayList<>();

        @Option(
                names = "--scope",
                paramLabel = "SCOPE",
                split = ",",
                description = "Grant these scopes (comma-separated): read, register, operate, ontology.")
        private List<String> scopes = new ArrayList<>();

        @HelpGroup(Section.LIMITS)
        @Option(
                names = {"--name", "--service"},
                paramLabel = "NAME",
                description = "Allow this service name. Repeatable.")
        private List<String> names = new ArrayList<>();

        @HelpGroup(Section.LIMITS)
        @Option(
                names = "--name-prefix",
                paramLabel = "PREFIX",
                description = "Allow service names with this prefix. Repeatable.")
        private List<String> namePrefixes = new ArrayList<>();

        @HelpGroup(Section.LIMITS)
        @Option(
                names = "--tag-prefix",
                paramLabel = "PREFIX",
                description = "Allow tags with this prefix, and statements whose subject has it. Repeatable.")
        private List<String> tagPrefixes = new ArrayList<>();

        @HelpGroup(Section.LIMITS)
        @Option(
                names = "--concept",
                paramLabel = "CONCEPT",
                description = "Allow this concept (a short name or an IRI) and all narrower ones. Repeatable.")
        private List<String> concepts = new ArrayList<>();

        @Option(
                names = "--ttl",
                paramLabel = "DURATION",
                description = "Expire the token after this time. Default: never.")
        private @Nullable Duration ttl;

        @Option(names = "--note", paramLabel = "TEXT", description = "Describe the token's purpose.")
        private @Nullable String note;

        @Mixin
        private RegistryOptions registry = new RegistryOptions();

        @Mixin
        private Destination destination = new Destination();

        public Create(Environment environment) {
            this.environment = environment;
        }

        @Override
        public Integer call() {
            destination.check();
            TokenRequest request = request();
            try (RegistryClient client = registry.connect(environment)) {
                destination.print(client.tokens().create(request), environment);
            }
            return ExitCode.DONE;
        }

        private TokenRequest request() {
            TokenLimits limits = TokenLimits.of(names, namePrefixes, List.of(), tagPrefixes, concepts);
            if (rules.isEmpty() && scopes.isEmpty()) {
                throw new UsageError("missing --allow or --scope; for example, --allow 'read namespace=prod'");
            }
            if (rules.isEmpty()) {
                return new TokenRequest(scopes(), limits, Optional.ofNullable(ttl), Optional.ofNullable(note));
            }
            if (!scopes.isEmpty() || !limits.isNone()) {
                throw new UsageError("--allow cannot be combined with --scope, --name, --name-prefix, --tag-prefix or"
                        + " --concept; put them in a rule, as in --allow 'register name=orders'");
            }
            return new TokenRequest(
                    rules.stream().map(Create::rule).toList(), Optional.ofNullable(ttl), Optional.ofNullable(note));
        }

        private static TokenRule rule(String text) {
            Matcher list = UNQUOTED_LIST.matcher(text);
            if (list.find()) {
                throw new UsageError("--allow '" + text + "': repeat " + list.group(1)
                        + " for each value, or put a value that contains a comma in double quotes");
            }
            try {
                return TokenRule.parse(text);
            } catch (InvalidArgument e) {
                throw new UsageError("--allow '" + text + "': " + e.getMessage());
            }
        }

        private Set<Scope> scopes() {
            Set<Scope> all = EnumSet.noneOf(Scope.class);
            for (String text : scopes) {
                try {
                    all.add(Scope.valueOf(text.strip().toUpperCase(Locale.ROOT)));
                } catch (IllegalArgumentException e) {
                    throw new UsageError(
                            "--scope must be one of read, register, operate, ontology, got '" + text + "'");
                }
            }
            return all;
        }
    }

    /** {@code tagbahn token list}. */
    @Command(
            name = "list",
            aliases = "ls",
            description =
                    "List tokens and their last use, including recently revoked or expired ones. Secrets are not shown.",
            footer = {"", "Example:", "  tagbahn token list --json"})
    public static final class ListTokens implements Callable<Integer> {

        private final Environment environment;

        @Mixin
        private RegistryOptions registry = new RegistryOptions();

        @Mixin
        private JsonOption json = new JsonOption();

        public ListTokens(Environment environment) {
            this.environment = environment;
        }

        @Override
        public Integer call() {
            List<TokenInfo> all;
            try (RegistryClient client = registry.connect(environment)) {
                all = client.tokens().list();
            }
            if (json.isEnabled()) {
                JsonArray array = new JsonArray();
                all.forEach(info -> array.add(json(info)));
                environment.out().json(array);
            } else {
                List<List<String>> rows = new ArrayList<>();
                rows.add(List.of("ID", "STATE", "LAST USE", "CREATED BY", "NOTE", "RULES"));
                all.forEach(info -> rows.add(row(info)));
                Table.print(environment.out(), rows);
            }
            return all.isEmpty() ? ExitCode.NOTHING_FOUND : ExitCode.DONE;
        }

        private static List<String> row(TokenInfo info) {
            String state = info.revoked()
                    .map(at -> "revoked " + at.truncatedTo(ChronoUnit.SECONDS))
                    .or(() -> info.expires().map(at -> "until " + at.truncatedTo(ChronoUnit.SECONDS)))
                    .orElse("active");
            return List.of(
                    info.id(),
                    state,
                    describe(info.usage()),
                    info.createdBy(),
                    info.note().orElse("-"),
                    info.effectiveRules().stream().map(TokenRule::toString).collect(Collectors.joining("; ")));
        }

        /** A node that has restarted or does not respond may have accepted the token later than the others. */
        private static String describe(TokenUsage usage) {
            Optional<Instant> knownSince = usage.knownSince().map(since -> since.truncatedTo(ChronoUnit.SECONDS));
            if (usage.lastUsed().isEmpty()) {
                return knownSince.map(since -> "unused since " + since).orElse("unknown");
            }
            Instant last = usage.lastUsed().get();
            boolean isCertain = knownSince.isPresent() && !last.isBefore(knownSince.get());
            return last.truncatedTo(ChronoUnit.SECONDS) + (isCertain ? "" : " or later");
        }
    }

    /** {@code tagbahn token revoke}. */
    @Command(
            name = "revoke",
            aliases = {"delete", "remove", "rm"},
            description = "Revoke a token on all nodes, within about a second.",
            footer = {"", "Example:", "  tagbahn token revoke k3v7q2mwab"})
    @ChangesRegistry
    public static final class Revoke implements Callable<Integer> {

        private final Environment environment;

        @Parameters(
                paramLabel = "ID",
                description = "Revoke this token: an id from 'tagbahn token list', or the token itself.")
        private String id = "";

        @Mixin
        private RegistryOptions registry = new RegistryOptions();

        @Mixin
        private JsonOption json = new JsonOption();

        public Revoke(Environment environment) {
            this.environment = environment;
        }

        @Override
        public Integer call() {
            String revoked = TokenText.read(id).map(TokenText::id).orElse(id);
            List<String> missing;
            try (RegistryClient client = registry.asTarget(environment).connect(environment)) {
                RegistryTokens tokens = client.tokens();
                missing = tokens.revoke(revoked);
            }
            if (json.isEnabled()) {
                JsonObject document = new JsonObject();
                document.addProperty("id", revoked);
                document.addProperty("revoked", true);
                document.add("notTold", JsonOutput.strings(missing));
                environment.out().json(document);
            } else {
                environment.out().line(revoked + ", revoked");
            }
            if (!missing.isEmpty()) {
                environment.printStatus("these nodes were unreachable and will reject the token once they catch up: "
                        + String.join(", ", missing));
            }
            return ExitCode.DONE;
        }
    }
}
