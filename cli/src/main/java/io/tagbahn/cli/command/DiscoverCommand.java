// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import com.google.gson.JsonObject;
import io.tagbahn.cli.command.DiscoveryReport.Found;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.HelpGroup;
import io.tagbahn.cli.console.HelpGroup.Section;
import io.tagbahn.cli.console.JsonOption;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.cli.terms.TagArgument;
import io.tagbahn.cli.terms.TermExpander;
import io.tagbahn.cli.terms.TermOptions;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SelectorTrial;
import io.tagbahn.client.SemanticIndex;
import io.tagbahn.client.ServicePeers;
import io.tagbahn.model.Availability;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Locality;
import io.tagbahn.model.MatchMode;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.RankedInstance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPeers;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.Lookup;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tagbahn discover}. */
@Command(
        name = "discover",
        description = {
            "Find instances by name, tag, concept or statement.",
            "",
            "If several are given, the results are listed in that order. With an option for several terms, they all must match, and the result is one ranked list of instances."
        },
        footer = {
            "",
            "If nothing is found, says why and exits with 1.",
            "",
            "Examples:",
            "  tagbahn discover cards",
            "  tagbahn discover --all payment --not deprecated --where zone=eu-1",
            "  tagbahn discover --concept payment --explain",
            "  tagbahn discover --concept payment --why cards",
            "  tagbahn discover --sparql cheapest.rq --bind currency=:EUR",
            "  tagbahn discover --sparql cheapest.rq --bind currency=:EUR \\",
            "      --ontology taxonomy.yaml --description acme.ttl",
            "  tagbahn discover --concept :euro-payment --reasoner owl \\",
            "      --prefix =https://shop.example/ns#"
        })
public final class DiscoverCommand implements Callable<Integer> {

    /** The process that infers. */
    public enum Inference {
        REGISTRY,
        CLIENT;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The values of {@code --mode}. */
    public enum Mode {
        SPECIALISE(MatchMode.SPECIALISE),
        COVER(MatchMode.COVER),
        ANY(MatchMode.ANY);

        private final MatchMode mode;

        Mode(MatchMode mode) {
            this.mode = mode;
        }

        MatchMode mode() {
            return mode;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final Environment environment;

    @Mixin
    private RegistryOptions registry = new RegistryOptions();

    @Mixin
    private LookupScope scope = new LookupScope();

    @Mixin
    private TermOptions termOptions = new TermOptions();

    @Mixin
    private JsonOption json = new JsonOption();

    @Mixin
    private QueryOptions queryOptions = new QueryOptions();

    @Parameters(arity = "0..1", paramLabel = "[NAME]", description = "Find this service name or exact tag.")
    private @Nullable String nameOrTag;

    @Option(names = "--tag", paramLabel = "TAG", description = "Find this exact tag. Repeatable.")
    private List<String> tags = new ArrayList<>();

    @Option(
            names = {"--name", "--service"},
            paramLabel = "NAME",
            description = "Find the service with this name.")
    private @Nullable String name;

    @Option(
            names = "--concept",
            paramLabel = "IRI",
            description =
                    "Find tags that advertise this concept (an IRI, prefix:name or short name), or a narrower or broader one (see --mode).")
    private @Nullable String concept;

    @Option(
            names = "--statement",
            paramLabel = "S",
            description = "Find statement tags that match this one term by term. * matches any term.")
    private @Nullable String statement;

    @Option(
            names = "--mode",
            paramLabel = "MODE",
            description = "specialise: equal or narrower tags (default). cover: equal or broader tags. any: both,"
                    + " best first.")
    private Mode mode = Mode.SPECIALISE;

    @Option(names = "--subjects", description = "With --concept, also find statements whose subject matches.")
    private boolean subjects;

    @HelpGroup(Section.INFERENCE)
    @Option(
            names = "--infer",
            paramLabel = "WHERE",
            description = "registry: infer in the registry (default). client: fetch all tags and infer locally.")
    private @Nullable Inference inference;

    @HelpGroup(Section.INFERENCE)
    @Option(
            names = "--ontology",
            paramLabel = "FILE",
            description =
                    "Use this Turtle, N-Triples, RDF/XML or JSON-LD file instead of the registry's ontologies. Implies"
                            + " --infer client. Repeatable.")
    private List<Path> ontologies = new ArrayList<>();

    @Mixin
    private ReasonerOptions reasoner = new ReasonerOptions();

    @Mixin
    private SparqlOptions sparql = new SparqlOptions();

    @Mixin
    private TrialOptions tried = new TrialOptions();

    @Option(names = "--explain", description = "Show the axioms that make each tag match.")
    private boolean explain;

    @Mixin
    private WhyOption why = new WhyOption();

    @Option(
            names = "--near",
            paramLabel = "PLACE",
            description = "List the nearest instances first: zone=Z, node=N, region=R, or several separated by commas.")
    private @Nullable String near;

    public DiscoverCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        if (sparql.isGiven()) {
            return runSelector(sparql.selector());
        }
        if (tried.isGiven()) {
            throw new UsageError("--description and --provider need --sparql");
        }
        if (queryOptions.isGiven()) {
            return runQuery();
        }
        if (inference == Inference.REGISTRY && !ontologies.isEmpty()) {
            throw new UsageError("the registry infers with its own ontologies: upload this one with"
                    + " 'tagbahn ontology put', or use --infer client");
        }
        if (inference == Inference.REGISTRY && reasoner.isGiven()) {
            throw new UsageError("--reasoner runs in the client: remove --infer registry, or use --infer client");
        }
        TermExpander terms = termOptions.terms();
        List<MatchQuery> queries = queries(terms);
        List<Tag> exact = Stream.concat(Stream.ofNullable(nameOrTag), tags.stream())
                .map(text -> TagArgument.parse(text, terms))
                .distinct()
                .toList();
        if (exact.isEmpty() && name == null && queries.isEmpty()) {
            throw new UsageError("no query: give a service name, or --tag, --name, --concept or --statement");
        }
        Optional<Locality> here = RegisterCommand.unlessBlank(near).map(DiscoverCommand::place);
        // Read files first, so that a broken one is reported even if the query would find nothing.
        List<Ontology> documents = readOntologies();
        Optional<Reasoning> reasoning = reasoner.reasoning();
        // The registry cannot explain a result that rests on other ontologies or on a reasoner.
        boolean isExplainable = documents.isEmpty() && reasoning.isEmpty();
        List<Lookup> lookups = lookups(exact, isExplainable ? queries : List.of());
        if (why.isGiven() && lookups(exact, queries).size() > 1) {
            throw new UsageError(
                    "--why explains one lookup: give only one of --name, --tag, --concept and --statement");
        }
        DiscoveryReport found;
        List<String> explanation;
        Optional<String> hint;
        try (RegistryClient client = scope.connect(registry, environment)) {
            found = byName(client).and(byTags(client, exact));
            Optional<SemanticIndex> index =
                    queries.isEmpty() ? Optional.empty() : localIndex(client, documents, reasoning);
            found = found.and(semantic(client, queries, index, here));
            found = ordered(found, client, here);
            explanation = lookups.isEmpty()
                    ? why.explain(client, index.orElseThrow(), queries.get(0), found, terms)
                    : why.explain(client, lookups, !found.canTakeCalls() || explain);
            hint = found.count() == 0 && !json.isEnabled() ? hint(client, exact, explanation) : Optional.empty();
        }
        return print(found, explanation, hint, terms);
    }

    private List<Ontology> readOntologies() {
        List<Ontology> documents = OntologyLoader.read(ontologies);
        documents.forEach(document -> document.warnings().forEach(environment::printWarning));
        return documents;
    }

    private int runSelector(SparqlSelector selector) {
        boolean hasTerms = queryOptions.isGiven()
                || !tags.isEmpty()
                || Stream.of(nameOrTag, name, concept, statement).anyMatch(Objects::nonNull);
        if (hasTerms || subjects || mode != Mode.SPECIALISE) {
            throw new UsageError(
                    "--sparql is the whole query: remove the other terms and filters, --mode and --subjects");
        } else if (inference == Inference.REGISTRY) {
            throw new UsageError("--sparql runs in the client: remove --infer registry");
        } else if (explain) {
            throw new UsageError("--explain does not apply to --sparql: use --why SERVICE");
        }
        TermExpander terms = termOptions.terms().withDefaults(selector.prefixes());
        Optional<Locality> here = RegisterCommand.unlessBlank(near).map(DiscoverCommand::place);
        List<Ontology> documents = readOntologies();
        Reasoning reasoning = reasoner.forSelector();
        Map<String, Description> descriptions = tried.read(environment);
        if (!descriptions.isEmpty() && !documents.isEmpty() && !namesRegistry()) {
            if (registry.hasOtherOptions() || scope.isGiven() || near != null) {
                throw new UsageError("without a registry, only the files are read: add --registry, or remove --near"
                        + " and the options for the connection, such as --namespace");
            }
            SelectorTrial trial = runTrial(selector, documents, descriptions, reasoning, Optional.empty());
            why.requireFileOf(trial);
            DiscoveryReport found = SemanticReport.ofSelection(trial::answer);
            return printSelection(found, why.explain(trial, found, terms), terms);
        }
        try (RegistryClient client = scope.connect(registry, environment)) {
            if (!descriptions.isEmpty()) {
                SelectorTrial trial = runTrial(selector, documents, descriptions, reasoning, Optional.of(client));
                DiscoveryReport found = ordered(SemanticReport.ofSelection(trial::answer), client, here);
                return printSelection(found, why.explain(trial, found, terms), terms);
            }
            SemanticIndex index =
                    localIndex(client, documents, Optional.of(reasoning)).orElseThrow();
            DiscoveryReport found = ordered(SemanticReport.ofSelection(() -> index.select(selector)), client, here);
            return printSelection(found, why.explain(client, index, selector, found, terms), terms);
        }
    }

    private boolean namesRegistry() {
        return registry.namesNodes()
                || environment.variable(RegistryOptions.VARIABLE).isPresent();
    }

    private SelectorTrial runTrial(
            SparqlSelector selector,
            List<Ontology> documents,
            Map<String, Description> descriptions,
            Reasoning reasoning,
            Optional<RegistryClient> client) {
        try {
            SelectorTrial trial = SelectorTrial.list(selector, documents, descriptions, reasoning, client);
            trial.warnings().forEach(environment::printWarning);
            return trial;
        } catch (InvalidArgument e) {
            throw ReasonerOptions.atOption(e);
        }
    }

    private int printSelection(DiscoveryReport found, List<String> explanation, TermExpander terms) {
        Optional<String> hint = Optional.of(
                        tried.isGiven()
                                ? "--why FILE says which condition a description fails"
                                : "--why SERVICE says which condition a service fails")
                .filter(_ -> found.count() == 0 && !why.isGiven());
        return print(found, explanation, hint, terms);
    }

    private List<Lookup> lookups(List<Tag> exact, List<MatchQuery> queries) {
        List<Lookup> lookups = new ArrayList<>();
        if (name != null) {
            lookups.add(new Lookup.ByName(new ServiceName(name)));
        }
        if (!exact.isEmpty()) {
            lookups.add(new Lookup.ByTags(exact));
        }
        queries.forEach(query -> lookups.add(new Lookup.ByPattern(query)));
        return lookups;
    }

    private int print(LookupReport found, List<String> explanation, Optional<String> hint, TermExpander terms) {
        if (json.isEnabled()) {
            JsonObject document = found.json();
            explanation.forEach(document.getAsJsonArray("diagnostics")::add);
            environment.out().json(document);
        } else {
            found.print(environment, terms, scope.requested(environment));
            why.print(environment, explanation);
            hint.ifPresent(environment::printHint);
        }
        return found.exitCode();
    }

    private int runQuery() {
        if (subjects || inference == Inference.CLIENT || !ontologies.isEmpty() || reasoner.isGiven()) {
            throw new UsageError("a query over several terms runs in the registry and does not match subjects:"
                    + " remove --subjects, --infer, --ontology, --without-ontology, --reasoner and --with-tags");
        }
        TermExpander terms = termOptions.terms();
        List<String> required = new ArrayList<>(tags);
        Stream.of(nameOrTag, name, concept, statement).filter(Objects::nonNull).forEach(required::add);
        Optional<Locality> here = RegisterCommand.unlessBlank(near).map(DiscoverCommand::place);
        if (name != null) {
            queryOptions.requireService(name);
        }
        InstanceQuery query = queryOptions.query(required, terms, mode.mode(), explain, here);
        QueryResult result;
        List<String> explanation;
        Optional<String> hint;
        try (RegistryClient client = scope.connect(registry, environment)) {
            result = client.query(query);
            // With --explain, the result's diagnostics already have the explanation.
            boolean isWanted = !explain
                    && (result.instances().stream()
                                    .noneMatch(each -> each.instance().canTakeCalls())
                            || result.instances().get(0).substitute());
            explanation = why.explain(client, List.of(new Lookup.ByQuery(query)), isWanted);
            hint = result.instances().isEmpty() && !json.isEnabled() ? NameHint.of(client, query) : Optional.empty();
        }
        return print(new QueryReport(result), explanation, hint, terms);
    }

    /** Explains an empty result by the reasoner's options, or for the first service name in the query. */
    private Optional<String> hint(RegistryClient client, List<Tag> exact, List<String> explanation) {
        if (reasoner.ignoresTags() && (concept != null || statement != null)) {
            return Optional.of(
                    "the reasoner has read only the ontologies; add --with-tags to let it read the providers' facts");
        }
        if (name != null && underName(client, name).isPresent()) {
            return Optional.of("'" + name + "' is a tag of other services; use --tag " + name);
        }
        return Stream.concat(
                        Stream.ofNullable(name),
                        exact.stream().filter(ServiceName.class::isInstance).map(Tag::spelling))
                .findFirst()
                .flatMap(missing -> NameHint.of(client, missing, !explanation.isEmpty()));
    }

    /** The index for inference in the client; empty if the registry infers. */
    private Optional<SemanticIndex> localIndex(
            RegistryClient client, List<Ontology> documents, Optional<Reasoning> reasoning) {
        if (reasoning.isPresent()) {
            try {
                return Optional.of(
                        documents.isEmpty()
                                ? SemanticIndex.over(client, reasoning.get())
                                : SemanticIndex.over(client, documents, reasoning.get()));
            } catch (InvalidArgument e) {
                throw ReasonerOptions.atOption(e);
            }
        }
        if (!documents.isEmpty()) {
            return Optional.of(SemanticIndex.over(client, documents));
        }
        return inference == Inference.CLIENT ? Optional.of(SemanticIndex.over(client)) : Optional.empty();
    }

    private static DiscoveryReport semantic(
            RegistryClient client, List<MatchQuery> queries, Optional<SemanticIndex> index, Optional<Locality> here) {
        DiscoveryReport found = DiscoveryReport.NOTHING;
        for (MatchQuery query : queries) {
            found = found.and(
                    index.isPresent() ? SemanticReport.of(index.get(), query) : SemanticReport.of(client, query, here));
        }
        return found;
    }

    private List<MatchQuery> queries(TermExpander terms) {
        List<MatchQuery> queries = new ArrayList<>();
        if (concept != null) {
            queries.add(query("--concept", terms.concept(concept)));
        }
        if (statement != null) {
            queries.add(query("--statement", terms.statement(statement)));
        }
        return queries;
    }

    private MatchQuery query(String option, String pattern) {
        try {
            MatchQuery query = MatchQuery.parse(pattern).inMode(mode.mode).limitedTo(MatchQuery.LIMIT_MAX);
            query = explain ? query.explained() : query;
            return subjects ? query.withSubjects() : query;
        } catch (InvalidArgument e) {
            throw e.at(option);
        }
    }

    private DiscoveryReport byName(RegistryClient client) {
        if (name == null) {
            return DiscoveryReport.NOTHING;
        }
        Optional<ServicePeers> peers = underName(client, name);
        if (peers.isEmpty()) {
            return DiscoveryReport.NOTHING;
        }
        ServiceName service = new ServiceName(name);
        List<Instance> own = peers.get().instances().stream()
                .filter(instance -> instance.serviceName().equals(service))
                .toList();
        DegradedReason reason = peers.get().degradedReason();
        if (Availability.ofBest(peers.get().instances().stream()).isBetterThan(Availability.ofBest(own.stream()))) {
            // Instances with such a tag have kept the lookup from falling back. A query for the service passes them by.
            QueryResult result = client.query(InstanceQuery.builder()
                    .all(name)
                    .where("service", name)
                    .limit(InstanceQuery.LIMIT_MAX)
                    .build());
            own = result.instances().stream().map(RankedInstance::instance).toList();
            reason = result.degradedReason();
        }
        return new DiscoveryReport(own.isEmpty() ? List.of() : List.of(Found.exactly(name, own)), reason, List.of());
    }

    /** Returns the instances that have a name as their service name or as a tag. */
    private static Optional<ServicePeers> underName(RegistryClient client, String name) {
        try {
            return Optional.of(client.discover(name));
        } catch (NoPeersAvailable e) {
            return Optional.empty();
        }
    }

    private static DiscoveryReport byTags(RegistryClient client, List<Tag> exact) {
        if (exact.isEmpty()) {
            return DiscoveryReport.NOTHING;
        }
        List<String> spellings = exact.stream().map(Tag::spelling).toList();
        try {
            TagPeers peers = client.tagDiscover(spellings);
            List<Found> found = spellings.stream()
                    .filter(peers.instances()::containsKey)
                    .map(tag -> Found.exactly(tag, peers.instances().getOrDefault(tag, List.of())))
                    .toList();
            return new DiscoveryReport(found, peers.degradedReason(), List.of());
        } catch (NoPeersAvailable e) {
            return DiscoveryReport.NOTHING;
        }
    }

    private static DiscoveryReport ordered(DiscoveryReport found, RegistryClient client, Optional<Locality> here) {
        List<Found> matches = found.matches().stream()
                .map(each -> each.with(here.map(place -> client.near(place).order(each.instances()))
                        .orElseGet(() -> byId(each.instances()))))
                .toList();
        return new DiscoveryReport(matches, found.degradedReason(), found.diagnostics());
    }

    private static List<Instance> byId(List<Instance> instances) {
        return instances.stream().sorted(Comparator.comparing(Instance::id)).toList();
    }

    private static Locality place(String text) {
        Map<String, String> parts = new LinkedHashMap<>();
        for (String part : text.split(",", -1)) {
            int equals = part.indexOf('=');
            String key = equals < 0 ? part : part.substring(0, equals);
            if (equals < 0 || !List.of("zone", "node", "region").contains(key)) {
                throw new InvalidArgument("--near", "'" + part + "' must be zone=Z, node=N or region=R");
            }
            parts.put(key, part.substring(equals + 1));
        }
        try {
            return new Locality(
                    RegisterCommand.unlessBlank(parts.get("node")),
                    RegisterCommand.unlessBlank(parts.get("zone")),
                    RegisterCommand.unlessBlank(parts.get("region")));
        } catch (InvalidArgument e) {
            throw e.within("--near");
        }
    }
}
