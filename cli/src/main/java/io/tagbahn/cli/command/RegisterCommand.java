// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import com.google.gson.JsonObject;
import io.tagbahn.cli.console.ChangesRegistry;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.HelpGroup;
import io.tagbahn.cli.console.HelpGroup.Section;
import io.tagbahn.cli.console.JsonOption;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.cli.terms.TagArgument;
import io.tagbahn.cli.terms.TagsFile;
import io.tagbahn.cli.terms.TermExpander;
import io.tagbahn.cli.terms.TermOptions;
import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistrationListener;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.RegistryOntologies;
import io.tagbahn.model.ConceptQuery;
import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.Locality;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagWarning;
import io.tagbahn.model.TagsWithAxioms;
import io.tagbahn.semantics.internal.description.DescriptionText;
import io.tagbahn.text.Durations;
import io.tagbahn.text.Plural;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** {@code tagbahn register}. */
@Command(
        name = "register",
        description = {
            "Register an instance and keep its lease alive.",
            "",
            "Runs until SIGINT or SIGTERM, then deregisters the instance. With -- COMMAND at the end, runs that command, forwards signals to it, and exits with its code."
        },
        footer = {
            "",
            "Exits with 2 if the description violates a shape, if another service has the id, or if another process takes it over.",
            "",
            "Examples:",
            "  tagbahn register --name payments --address 10.0.0.5:8080 --concept card-payment",
            "  tagbahn register --name acme --address 10.0.0.8:8080 --description acme.ttl",
            "  tagbahn register --name orders-db --address db.shop.example:5432 --persistent",
            "  tagbahn register --name web --address 10.0.0.5:8000 -- python3 -m http.server"
        })
@ChangesRegistry
public final class RegisterCommand implements Callable<Integer> {

    private static final Duration LEASE_MIN = Duration.ofSeconds(1);
    private static final Duration LEASE_MAX = Duration.ofDays(24);

    /** Tags per request, with room for the largest description. Long tags reach {@link #PART_CHARS_MAX} first. */
    private static final int PART_TAGS_MAX = 11_000;

    /** A frame holds 16384000 bytes, and a char takes at most three in UTF-8. */
    private static final int PART_CHARS_MAX = 4_000_000;

    /** Limits how long an unresponsive registry can delay the exit. */
    private static final Duration DEREGISTER_MAX = Duration.ofSeconds(4);

    private static final Duration WAIT_DEFAULT = Duration.ofMinutes(1);

    /** Limits how long an unresponsive registry can delay a start, for each request that the start waits for. */
    private static final Duration START_DELAY_MAX = Duration.ofSeconds(2);

    private final Environment environment;

    @Mixin
    private RegistryOptions registry = new RegistryOptions();

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    @Mixin
    private TermOptions termOptions = new TermOptions();

    @Mixin
    private JsonOption json = new JsonOption();

    @Option(
            names = {"--name", "--service"},
            required = true,
            paramLabel = "NAME",
            description = "Register under this service name.")
    private String name = "";

    @Option(
            names = "--address",
            required = true,
            paramLabel = "HOST:PORT",
            description = "Advertise this address to callers.")
    private @Nullable HostPort address;

    @Option(names = "--id", paramLabel = "ID", description = "Use this unique instance id. Default: NAME/HOST:PORT.")
    private @Nullable String id;

    @Option(names = "--tag", paramLabel = "TAG", description = "Add a tag: an IRI, a statement or a name. Repeatable.")
    private List<String> tags = new ArrayList<>();

    @Option(
            names = "--concept",
            paramLabel = "CONCEPT",
            description = "Offer a concept, given by its short name, PREFIX:NAME or IRI. Repeatable.")
    private List<String> concepts = new ArrayList<>();

    @Option(
            names = "--tags-file",
            paramLabel = "FILE",
            description = "Add the tags in this file, one per line or as N-Triples. - reads standard input.")
    private @Nullable String tagsFile;

    @Option(
            names = "--description",
            paramLabel = "FILE",
            description = "Add the tags of the provider that this RDF file describes. - reads standard input.")
    private @Nullable Path description;

    @Mixin
    private DescriptionOptions descriptionOptions = new DescriptionOptions();

    @Option(
            names = "--ttl",
            paramLabel = "DURATION",
            description =
                    "Expire the registration this long after its last renewal. By default, nodes grant at most 24h. Default: 30s.")
    private Duration ttl = Duration.ofSeconds(30);

    @HelpGroup(Section.INSTANCE)
    @Option(names = "--zone", paramLabel = "ZONE", description = "Set the instance's zone.")
    private @Nullable String zone;

    @HelpGroup(Section.INSTANCE)
    @Option(names = "--node", paramLabel = "NODE", description = "Set the instance's machine.")
    private @Nullable String node;

    @HelpGroup(Section.INSTANCE)
    @Option(names = "--region", paramLabel = "REGION", description = "Set the instance's region.")
    private @Nullable String region;

    @HelpGroup(Section.INSTANCE)
    @Option(
            names = "--weight",
            paramLabel = "N",
            description = "Set the relative share of traffic, 0 to 65535. Default: 100.")
    private int weight = Instance.WEIGHT_DEFAULT;

    @HelpGroup(Section.INSTANCE)
    @Option(names = "--meta", paramLabel = "KEY=VALUE", description = "Add metadata for callers. Repeatable.")
    private List<String> metadata = new ArrayList<>();

    @Mixin
    private CheckOptions checkOptions = new CheckOptions();

    @Option(
            names = "--once",
            description = "Exit after registering. The registration expires after --ttl unless it is renewed.")
    private boolean once;

    @Option(
            names = "--persistent",
            description = "Register without a lease and exit. The registration lasts until it is deregistered.")
    private boolean persistent;

    @Option(
            names = "--dry-run",
            description =
                    "Only check that the registry would accept the registration, including its description, and exit.")
    private boolean dryRun;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            description =
                    "Wait this long for a registry that is not up yet, or is full. Default: --timeout or 1m. With --once, --persistent or --dry-run, the default is 0s, and a full registry is an error.")
    private @Nullable Duration wait;

    @Option(
            names = "--drain",
            paramLabel = "DURATION",
            description =
                    "On SIGINT or SIGTERM, let COMMAND serve this long after deregistering, and then forward the signal. A second signal ends the wait. Default: 5s.")
    private Duration drain = Duration.ofSeconds(5);

    @Option(
            names = "--stop-signal",
            paramLabel = "NAME",
            description =
                    "Send COMMAND this signal after the drain, such as QUIT for nginx. Default: the signal that began the drain.")
    private @Nullable String stopSignal;

    @Parameters(paramLabel = "COMMAND", hidden = true) // the synopsis would show it before the options
    private List<String> command = new ArrayList<>();

    @Spec
    private @Nullable CommandSpec spec;

    public RegisterCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        if (ttl.compareTo(LEASE_MIN) < 0 || ttl.compareTo(LEASE_MAX) > 0) {
            throw new InvalidArgument("--ttl", "must be between 1s and 24d, got " + UsageError.format(ttl));
        }
        checkCombination();
        Instance instance = instance();
        List<Tag> given = allTags();
        RegistryClientConfig config = persistent
                ? registry.asTarget(environment).apply(environment, namespace.target(environment))
                : registry.apply(environment, namespace.valueOrWarn(environment));
        config = config.withLease(config.lease().withDuration(ttl));
        try (RegistryClient client = RegistryClient.connect(config)) {
            if (!command.isEmpty()) {
                RegistryWait.await(client, config, hasConceptNames() ? waitWhileRunning() : Duration.ZERO, environment);
                List<Tag> all = withConcepts(given, client);
                checkId(client, instance);
                Listener listener = new Listener(environment);
                return new RegisteredProcess(
                                environment,
                                startDelayMax(instance),
                                drain,
                                stopSignal(),
                                kept -> deregister(kept) == ExitCode.DONE)
                        .run(command, () -> client.keepRegistered(instance, all, listener), listener.ended);
            }
            if (!once && !persistent && !dryRun) {
                return keepRegistered(client, config, instance, given);
            }
            RegistryWait.await(client, config, wait == null ? Duration.ZERO : wait, environment);
            List<Tag> all = withConcepts(given, client);
            if (dryRun) {
                return check(client, instance, all);
            }
            return persistent ? registerPersistent(client, instance, all) : registerOnce(client, instance, all);
        }
    }

    private Optional<String> stopSignal() {
        return Optional.ofNullable(stopSignal)
                .map(name -> name.toUpperCase(Locale.ROOT).replaceFirst("^SIG", ""));
    }

    private void checkCombination() {
        ParseResult parsed = Objects.requireNonNull(spec).commandLine().getParseResult();
        if (persistent && parsed.hasMatchedOption("--ttl")) {
            throw new UsageError("--persistent registers without a lease; omit --ttl");
        }
        if (description == null && descriptionOptions.namesProvider()) {
            throw new UsageError("--provider needs --description");
        }
        if (description != null && DescriptionOptions.isStandardInput(description) && "-".equals(tagsFile)) {
            throw new UsageError("only one of --description and --tags-file can read standard input");
        }
        if (command.isEmpty()) {
            for (String option : List.of("--drain", "--stop-signal")) {
                if (parsed.hasMatchedOption(option)) {
                    throw new UsageError(option + " needs a command; add -- COMMAND");
                }
            }
            return;
        }
        if (!stopSignal().map(RegisteredProcess.CHILD_STOP_SIGNALS::contains).orElse(true)) {
            throw new UsageError("--stop-signal must be one of "
                    + String.join(", ", RegisteredProcess.CHILD_STOP_SIGNALS) + ", got '" + stopSignal + "'");
        }
        List<String> words = parsed.originalArgs();
        if (words.indexOf("--") != words.size() - command.size() - 1) {
            throw new UsageError("unexpected argument '" + command.get(0) + "'; to run a command, put -- before it");
        }
        for (String option : List.of("--once", "--persistent", "--dry-run", "--wait", "--json")) {
            if (parsed.hasMatchedOption(option)) {
                throw new UsageError(option + " cannot be combined with a command");
            }
        }
    }

    /** A restarted command must be hidden before it listens. Until it registers, its predecessor is listed at its address. */
    private Duration startDelayMax(Instance instance) {
        return instance.check().filter(HealthCheck::hiddenUntilPass).isPresent() ? startDelayMax() : Duration.ZERO;
    }

    private Duration startDelayMax() {
        return registry.timeout().orElse(environment.timeout(START_DELAY_MAX));
    }

    /** A default id has the service's name and address, so only a chosen one can belong to another service. */
    private void checkId(RegistryClient client, Instance instance) {
        if (id != null) {
            holder(client, instance).ifPresent(holder -> holder.checkSameService(instance));
        }
    }

    private Optional<IdHolder> holder(RegistryClient client, Instance instance) {
        return IdHolder.find(client, instance.id(), startDelayMax());
    }

    private int check(RegistryClient client, Instance instance, List<Tag> all) {
        checkId(client, instance);
        List<TagWarning> warnings = client.ontologies()
                .checkRegistration(
                        persistent
                                ? RegisterRequest.persistent(instance, all)
                                : part(instance, all, RegisterMode.REPLACE, OptionalLong.empty()));
        printWarnings(environment, warnings);
        if (json.isEnabled()) {
            JsonObject document = new JsonObject();
            document.addProperty("instanceId", instance.id().value());
            document.addProperty("tags", all.size());
            document.addProperty("dryRun", true);
            environment.out().json(document);
        } else {
            environment.out().line("would register " + instance.id() + " with " + Plural.of(all.size(), "tag"));
        }
        return ExitCode.DONE;
    }

    private int registerPersistent(RegistryClient client, Instance instance, List<Tag> all) {
        checkId(client, instance);
        long start = environment.nanos().getAsLong();
        LeaseGrant grant = client.registerPersistent(instance, all);
        print(grant, all.size(), start, grant.warnings());
        return ExitCode.DONE;
    }

    private Instance instance() {
        HostPort hostPort = Optional.ofNullable(address)
                .orElseThrow(() -> new InvalidArgument("--address", "is required; pass HOST:PORT"));
        Instance instance = Instance.of(new ServiceName(name), hostPort)
                .withLocality(new Locality(unlessBlank(node), unlessBlank(zone), unlessBlank(region)))
                .withWeight(weight)
                .withMetadata(metadata());
        Instance checked = checkOptions.apply(instance);
        return id == null ? checked : checked.withId(new InstanceId(id));
    }

    /** An unset shell variable gives an empty argument, which means the same as no option. */
    public static Optional<String> unlessBlank(@Nullable String text) {
        return Optional.ofNullable(text).filter(value -> !value.isBlank());
    }

    private Map<String, String> metadata() {
        Map<String, String> byKey = new HashMap<>();
        for (String entry : metadata) {
            int equals = entry.indexOf('=');
            if (equals < 1) {
                throw new InvalidArgument("--meta", "expected KEY=VALUE, got '" + entry + "'");
            }
            byKey.put(entry.substring(0, equals), entry.substring(equals + 1));
        }
        return byKey;
    }

    private List<Tag> allTags() {
        TermExpander terms = termOptions.terms();
        Set<Tag> all = new LinkedHashSet<>();
        tags.forEach(text -> all.add(TagArgument.parse(text, terms)));
        if (tagsFile != null) {
            List<Tag> read = TagsFile.read(tagsFile, environment.in(), terms);
            if (read.isEmpty()) {
                environment.printWarning("--tags-file " + tagsFile + " contains no tags");
            }
            all.addAll(read);
        }
        List<Tag> described = description == null
                ? List.of()
                : descriptionOptions.read(description, environment).tags();
        all.addAll(described);
        return TagsWithAxioms.derive(all, described);
    }

    private Duration waitWhileRunning() {
        return wait == null ? registry.timeout().orElse(WAIT_DEFAULT) : wait;
    }

    /** Returns whether a concept needs the registry to resolve it. */
    private boolean hasConceptNames() {
        return eachConcept(ConceptQuery::fullIri).contains(Optional.<Iri>empty());
    }

    private List<Tag> withConcepts(List<Tag> given, RegistryClient client) {
        RegistryOntologies ontologies =
                registry.timeout().map(client.ontologies()::withTimeout).orElseGet(client::ontologies);
        Set<Tag> all = new LinkedHashSet<>(given);
        all.addAll(eachConcept(ontologies::resolve));
        return TagsWithAxioms.derive(all, given);
    }

    private <T> List<T> eachConcept(Function<String, T> action) {
        try {
            return concepts.stream()
                    .map(termOptions.terms()::concept)
                    .map(action)
                    .toList();
        } catch (InvalidArgument e) {
            throw e.at("--concept");
        }
    }

    private int registerOnce(RegistryClient client, Instance instance, List<Tag> all) {
        Optional<IdHolder> earlier = holder(client, instance);
        earlier.ifPresent(holder -> holder.checkSameService(instance));
        long start = environment.nanos().getAsLong();
        List<List<Tag>> parts = parts(all);
        List<Tag> first = TagsWithAxioms.derive(parts.get(0), all);
        LeaseGrant grant = client.advertise(part(instance, first, RegisterMode.REPLACE, OptionalLong.empty()));
        earlier.flatMap(holder -> holder.warning(instance, grant)).ifPresent(environment::printWarning);
        List<TagWarning> warnings = new ArrayList<>(grant.warnings());
        OptionalLong generation = OptionalLong.of(grant.generation());
        for (List<Tag> part : parts.subList(1, parts.size())) {
            warnings.addAll(client.advertise(part(instance, part, RegisterMode.ADD, generation))
                    .warnings());
        }
        print(grant, all.size(), start, warnings);
        return ExitCode.DONE;
    }

    private RegisterRequest part(Instance instance, List<Tag> part, RegisterMode mode, OptionalLong generation) {
        return new RegisterRequest(instance, part, Optional.of(ttl), mode, generation);
    }

    /** Splits the tags into batches that each fit in one request. Returns at least one batch. */
    private static List<List<Tag>> parts(List<Tag> all) {
        List<List<Tag>> parts = new ArrayList<>();
        List<Tag> part = new ArrayList<>();
        long chars = 0;
        for (Tag tag : all) {
            int length = tag.spelling().length();
            if (part.size() == PART_TAGS_MAX || chars + length > PART_CHARS_MAX) {
                parts.add(part);
                part = new ArrayList<>();
                chars = 0;
            }
            part.add(tag);
            chars += length;
        }
        parts.add(part);
        return parts;
    }

    private int keepRegistered(RegistryClient client, RegistryClientConfig config, Instance instance, List<Tag> given) {
        environment.runAsDaemon();
        RegistryWait.await(client, config, waitWhileRunning(), environment);
        if (environment.stop().isRaised()) {
            return ExitCode.DONE;
        }
        List<Tag> all = withConcepts(given, client);
        checkId(client, instance);
        long start = environment.nanos().getAsLong();
        Listener listener = new Listener(environment);
        CompletableFuture<Registration> registering = RegistryWait.untilRoom(
                () -> client.registerAsync(instance, all, listener), waitWhileRunning(), environment);
        if (environment.stop().isRaised() && !registering.isDone()) {
            return ExitCode.DONE; // closing the client cancels the pending registration
        }
        Registration registration = joined(registering);
        LeaseGrant grant = registration.grant().orElseThrow();
        print(grant, all.size(), start, grant.warnings());
        environment.printStatus("registered; press Ctrl-C to deregister");
        environment.stop().awaitOr(listener.ended);
        if (!environment.stop().isRaised()) {
            throw joined(listener.ended);
        }
        return deregister(registration);
    }

    private int deregister(Registration registration) {
        try {
            registration
                    .deregisterAsync()
                    .toCompletableFuture()
                    .orTimeout(DEREGISTER_MAX.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        } catch (CompletionException e) {
            environment.printStatus("could not deregister; the lease of " + registration.id() + " expires within "
                    + Durations.format(ttl));
            return ExitCode.UNAVAILABLE;
        }
        environment.printStatus("deregistered " + registration.id());
        return ExitCode.DONE;
    }

    private void print(LeaseGrant grant, int count, long startNanos, List<TagWarning> warnings) {
        long millis = TimeUnit.NANOSECONDS.toMillis(environment.nanos().getAsLong() - startNanos);
        printWarnings(environment, warnings);
        if (json.isEnabled()) {
            environment.out().json(JsonOutput.of(grant, count, millis));
        } else {
            environment
                    .out()
                    .line("registered " + grant.instanceId() + " with " + Plural.of(count, "tag") + " in "
                            + Durations.format(Duration.ofMillis(millis))
                            + ": generation " + grant.generation()
                            + (grant.persistent()
                                    ? ", persistent, "
                                    : ", lease " + Durations.format(grant.lease()) + ", ")
                            + grant.copiesMade() + " of " + Plural.of(grant.copiesWanted(), "copy", "copies"));
        }
        environment.out().flush();
    }

    static void printWarnings(Environment environment, List<TagWarning> warnings) {
        warnings.stream()
                .distinct()
                .forEach(warning -> environment.printWarning(
                        DescriptionText.withOriginalNames(warning.tag() + ": " + warning.message())));
    }

    private static <T> T joined(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof RegistryException cause) {
                throw cause;
            }
            throw e;
        }
    }

    /** Prints registration events, and completes {@code ended} if the registration fails permanently. */
    private static final class Listener implements RegistrationListener {

        private final Environment environment;
        private final CompletableFuture<RegistryException> ended = new CompletableFuture<>();

        Listener(Environment environment) {
            this.environment = environment;
        }

        @Override
        public void onLost(Registration registration) {
            environment.printStatus("lost: the lease of " + registration.id()
                    + " was not renewed in time, or the registry no longer has it; registering it again");
        }

        @Override
        public void onReregistered(Registration registration) {
            environment.printStatus("registered again: " + registration.id());
        }

        @Override
        public void onSuperseded(Registration registration) {
            ended.complete(new StaleGeneration("superseded: another process has registered " + registration.id(), 0));
        }

        @Override
        public void onRefused(Registration registration, RegistryException reason) {
            ended.complete(reason);
        }
    }
}
