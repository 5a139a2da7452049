// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.tagbahn.model.Availability;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.CallerKind;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Literal;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.OntologyInfo;
import io.tagbahn.model.Term;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.ReasoningLimits;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.ranking.HostJoin;
import io.tagbahn.semantics.internal.ranking.HostSnapshot;
import io.tagbahn.semantics.internal.ranking.ProviderRanking;
import io.tagbahn.semantics.internal.ranking.RankedProvider;
import io.tagbahn.semantics.internal.ranking.Selection;
import io.tagbahn.semantics.internal.ranking.SelectionReports;
import io.tagbahn.semantics.internal.reasoning.TagReasoner;
import io.tagbahn.semantics.internal.rules.PredicateSet;
import io.tagbahn.semantics.internal.selection.FactGraph;
import io.tagbahn.semantics.internal.selection.Providers;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import io.tagbahn.semantics.internal.sparql.Budget;
import io.tagbahn.server.service.Services;
import io.tagbahn.server.service.lookup.CopyService;
import io.tagbahn.server.service.lookup.SelectionService;
import io.tagbahn.server.store.InstanceView;
import java.lang.ref.SoftReference;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/** Feeds the selection core with the SPARQL endpoint's snapshots. It blocks, so it runs on the endpoint's threads. */
final class SnapshotSelector {

    /** The total length of the queries that are kept parsed. */
    private static final int PARSED_CHARS_MAX = 1 << 16;

    private static final int PARSED_CHARS_MIN = 256;

    /** @param checkedIn the namespaces whose callers have had an answer, so that its negations need no further check */
    private record Parsed(SparqlSelector selector, Set<Namespace> checkedIn) {}

    /** @param version the IRIs and the hashes of the ontologies */
    private record Compiled(List<String> version, TagReasoner reasoner) {}

    private final Services services;
    private final RegistryReader reader;
    private final SparqlTerms config;
    private final LongSupplier ticker;
    private final InstantSource clock;
    private final Reasoning reasoning;
    private final SelectionReports reports;
    private final RecentReports recent;
    private final RememberedValues remembered;
    private final Cache<String, Parsed> parsed = Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumWeight(PARSED_CHARS_MAX)
            .weigher((String text, Parsed _) -> Math.max(PARSED_CHARS_MIN, text.length()))
            .build();

    private SoftReference<Compiled> compiled = new SoftReference<>(null);

    SnapshotSelector(
            Services services,
            RegistryReader reader,
            RememberedValues remembered,
            SparqlTerms config,
            LongSupplier ticker,
            InstantSource clock) {
        this.remembered = remembered;
        this.services = services;
        this.reader = reader;
        this.config = config;
        this.ticker = ticker;
        this.clock = clock;
        this.reasoning = Reasoning.rdfs().withTags().withLimits(new ReasoningLimits(config.time(), Integer.MAX_VALUE));
        Predicate<String> isInOntologies = iri -> services.guard().closure().mentions(iri);
        this.recent = new RecentReports(isInOntologies);
        this.reports = new SelectionReports(
                "registry " + reasoning.setup().fingerprint(),
                Optional.of(reasoning.setup().ruleTerms()),
                /* readsTags= */ true,
                isInOntologies);
    }

    SelectionService.Result select(
            SelectionService.Request request, CopyService.SearchOrder order, CallContext context, Budget budget) {
        Parsed query = parse(request);
        SparqlSelector selector = bind(query.selector(), request);
        List<Found> searched = search(selector, order, context, budget);
        Found best = Availability.firstBest(searched, Found::availability);
        Namespace own = order.namespaces().getFirst();
        if (!selector.query().negatedIris().isEmpty() && !query.checkedIn().contains(own)) {
            checkNegations(selector, best, context, budget);
            query.checkedIn().add(own);
        }

        List<String> diagnostics = new ArrayList<>(best.ranking().diagnostics());
        if (order.omitsFallbacks() && best.availability() != Availability.CONFIRMED) {
            diagnostics.add("a selector searches only the fallback namespaces whose tags it can list;"
                    + " let the token read the fallbacks");
        }
        List<SelectionService.Provider> providers = providersOf(best.ranking());
        SelectionReasons reasons = new SelectionReasons(searched, best, budget);
        List<String> explanation = request.why().map(reasons::ofService).orElse(List.of());
        Optional<SelectionService.UnselectedList> unselected =
                request.listsUnselected() ? Optional.of(reasons.ofUnselected()) : Optional.empty();
        diagnostics.addAll(reasons.ofEmptyAnswer());
        checkSize(providers, explanation, unselected);
        long nowNanos = ticker.getAsLong();
        int selectionHash = searched.stream().map(Found::selectionHash).toList().hashCode();
        recent.reportIfNew(
                selector,
                selectionHash,
                context,
                nowNanos,
                () -> record(selector, searched, context, budget, Duration.ZERO));
        if (context.callerKind() != CallerKind.PERSON) {
            remembered.remember(request, context, factsOf(searched));
        }
        long ageNanos = searched.stream()
                .mapToLong(found -> found.snapshot().ageNanos(nowNanos))
                .max()
                .orElseThrow();
        return new SelectionService.Result(
                providers,
                diagnostics,
                explanation,
                unselected,
                degradedReason(order, searched, best),
                Duration.ofNanos(ageNanos));
    }

    /** Returns a hash that identifies the facts on which a selection would rest now. */
    int factsOf(SelectionService.Request request, CallContext context, Budget budget) {
        return factsOf(searchAgain(request, context, budget));
    }

    private static int factsOf(List<Found> searched) {
        return searched.stream()
                .map(found -> System.identityHashCode(found.state().hosts().graph()))
                .toList()
                .hashCode();
    }

    /** Reports what an earlier request would select now. */
    void repeat(SelectionService.Request request, CallContext context, Budget budget, Duration idle) {
        record(bind(parse(request).selector(), request), searchAgain(request, context, budget), context, budget, idle);
    }

    /** Drops the reports that this node has made between two times for a request's query, whatever their values. */
    void outdate(
            SelectionService.Request request, CallContext context, Budget budget, long sinceMillis, long untilMillis) {
        long query = reports.cutoff(bind(parse(request).selector(), request))
                .question()
                .id();
        BlockingCalls.await(
                services.callers().outdate(query, sinceMillis, untilMillis, context), RegistryReader.left(budget));
    }

    private List<Found> searchAgain(SelectionService.Request request, CallContext context, Budget budget) {
        CopyService.SearchOrder order =
                BlockingCalls.await(services.copies().searchOrder(context.inBackground()), RegistryReader.left(budget));
        List<Found> searched = search(bind(parse(request).selector(), request), order, context, budget);
        if (degradedReason(order, searched, Availability.firstBest(searched, Found::availability))
                != DegradedReason.NONE) {
            throw new NotReady("a degraded selection must not replace a report", Optional.empty());
        }
        return searched;
    }

    private Parsed parse(SelectionService.Request request) {
        return parsed.get(
                request.query(),
                text -> new Parsed(SparqlSelector.parse(text).forCalls(), ConcurrentHashMap.newKeySet()));
    }

    private List<Found> search(
            SparqlSelector selector, CopyService.SearchOrder order, CallContext context, Budget budget) {
        SparqlSelector timed = selector.at(clock);
        List<Found> searched = new ArrayList<>();
        for (Namespace namespace : order.namespaces()) {
            if (searched.isEmpty() || searched.getLast().availability() != Availability.CONFIRMED) {
                searched.add(search(namespace, timed, context, budget));
            }
        }
        return searched;
    }

    /**
     * Refuses a misspelled negation, unless any node has answered the query before. Otherwise a running caller would fail
     * once the last statement with the term is withdrawn.
     */
    private void checkNegations(SparqlSelector selector, Found found, CallContext context, Budget budget) {
        try {
            found.state().hosts().graph().checkNegations(selector, found.state().factTerms());
        } catch (InvalidArgument refusal) {
            Duration left = RegistryReader.left(budget);
            SelectionReport.Question question = reports.cutoff(selector).question();
            // A node that hangs must leave time for the answer.
            if (!BlockingCalls.await(
                    services.callers().hasReport(question, context.withDeadline(left.dividedBy(2))), left)) {
                throw refusal;
            }
        }
    }

    private static SparqlSelector bind(SparqlSelector query, SelectionService.Request request) {
        SparqlSelector selector = request.withTies() ? query.withTies() : query;
        for (Map.Entry<String, String> value : request.values().entrySet()) {
            try {
                selector = selector.withTurtle(value.getKey(), value.getValue());
            } catch (InvalidArgument e) {
                throw new InvalidArgument("values." + value.getKey(), e.reason());
            }
        }
        return selector.requireComplete();
    }

    private Found search(Namespace namespace, SparqlSelector selector, CallContext caller, Budget budget) {
        // The record of callers gets the selection instead of these reads.
        CallContext context = caller.inBackground().withNamespace(namespace);
        RegistrySnapshot snapshot = reader.snapshot(context, budget);
        InferredGraph.State state;
        try {
            state = snapshot.inferred()
                    .of(namespace, snapshot, reasoner(snapshot, context, budget), config.copyBytes());
        } finally {
            reader.chargeIndexes(namespace);
        }
        HostSnapshot hosts = state.hosts();
        FactGraph graph = hosts.graph().with(hosts.disputesFor(selector));
        Providers providers =
                graph.select(selector, budget, state.factTerms(), () -> store(graph, selector, state, budget));
        ProviderRanking ranking = Selection.rank(new HostJoin(selector, providers, hosts.tags(), hosts));
        return new Found(namespace, snapshot, state, providers, ranking);
    }

    /** Stores the rows for all values, in at most half of the request's remaining time. */
    private void store(FactGraph graph, SparqlSelector selector, InferredGraph.State state, Budget request) {
        try {
            graph.store(selector, request.part(Long.MAX_VALUE), state.bytesMax());
        } catch (InvalidArgument _) {
            // The query goes on running for each value.
        }
    }

    private synchronized TagReasoner reasoner(RegistrySnapshot snapshot, CallContext context, Budget budget) {
        List<String> version = snapshot.ontologies().stream()
                .map(info -> info.iri().value() + " " + info.contentHash())
                .toList();
        Compiled known = compiled.get();
        if (known == null || !known.version().equals(version)) {
            TagReasoner reasoner = new TagReasoner(
                    reasoning.setup(),
                    ontologies(snapshot.ontologies(), context, budget),
                    services.guard().closure().scope());
            known = new Compiled(version, reasoner.querying(PredicateSet.ALL));
            compiled = new SoftReference<>(known);
        }
        return known.reasoner();
    }

    private List<Ontology> ontologies(List<OntologyInfo> infos, CallContext context, Budget budget) {
        long triples = infos.stream().mapToLong(OntologyInfo::triples).sum();
        long triplesMax = Math.min(config.ontologyTriples(), config.copyBytes() / MemoryBudget.FACT_BYTES);
        if (triples > triplesMax) {
            throw new InvalidArgument(
                    "query",
                    "the ontologies have " + triples + " triples; the limit for selectors is " + triplesMax
                            + " (sparql.ontology-triples and sparql.copy-bytes)");
        }
        List<Ontology> ontologies = new ArrayList<>();
        for (OntologyInfo info : infos) {
            Duration left = RegistryReader.left(budget);
            try {
                ontologies.add(BlockingCalls.await(
                        services.ontologies().withTriples(info.iri(), context.withDeadline(left)), left));
            } catch (NotFound _) {
                // It was removed after the snapshot was taken.
            }
        }
        return ontologies;
    }

    /** Lists each host only under its best provider, as a caller does. */
    private static List<SelectionService.Provider> providersOf(ProviderRanking ranking) {
        List<SelectionService.Provider> providers = new ArrayList<>();
        Set<InstanceId> listed = new HashSet<>();
        List<List<RankedProvider>> tiers = ranking.tiers();
        for (int tier = 0; tier < tiers.size(); tier++) {
            for (RankedProvider provider : tiers.get(tier)) {
                // Versions of a provider that tie may have different rows.
                Map<Map<String, Term>, List<Instance>> hostsByRow = new LinkedHashMap<>();
                for (RankedProvider.Offer offer : provider.offers()) {
                    List<Instance> hosts = offer.hosts().stream()
                            .filter(host -> host.canTakeCalls() && listed.add(host.id()))
                            .toList();
                    if (!hosts.isEmpty()) {
                        hostsByRow
                                .computeIfAbsent(offer.row().get(), _ -> new ArrayList<>())
                                .addAll(hosts);
                    }
                }
                boolean isBackup = tier > 0;
                hostsByRow.forEach((row, hosts) -> providers.add(
                        new SelectionService.Provider(textsOf(ranking.selector().completeRow(row)), isBackup, hosts)));
            }
        }
        return providers;
    }

    private static Map<String, String> textsOf(Map<String, Term> row) {
        Map<String, String> texts = new LinkedHashMap<>();
        row.forEach((variable, term) -> texts.put(
                variable,
                switch (term) {
                    case Iri iri -> iri.value();
                    case Literal literal -> literal.lexical();
                }));
        return texts;
    }

    private static DegradedReason degradedReason(CopyService.SearchOrder order, List<Found> searched, Found best) {
        boolean usesFallbackList = searched.getFirst().availability() != Availability.CONFIRMED;
        DegradedReason reason = usesFallbackList && !order.isCurrent()
                ? DegradedReason.INCOMPLETE
                : best.availability() == Availability.UNCONFIRMED ? DegradedReason.EXPIRY_PAUSED : DegradedReason.NONE;
        return searched.stream().map(found -> found.snapshot().degradedReason()).reduce(reason, DegradedReason::worst);
    }

    private void checkSize(
            List<SelectionService.Provider> providers,
            List<String> explanation,
            Optional<SelectionService.UnselectedList> unselected) {
        long bytes = explanation.stream().mapToLong(String::length).sum();
        for (SelectionService.Unselected each :
                unselected.map(SelectionService.UnselectedList::first).orElse(List.of())) {
            bytes += each.reason().length() + bytesOf(each.instances());
        }
        for (SelectionService.Provider provider : providers) {
            bytes += provider.row().values().stream().mapToLong(String::length).sum() + bytesOf(provider.instances());
        }
        if (providers.size() > config.rows() || bytes > config.answerBytes()) {
            throw new InvalidArgument(
                    "query",
                    "result exceeds " + config.rows() + " rows or " + config.answerBytes()
                            + " bytes; narrow the query or add a LIMIT");
        }
    }

    private static long bytesOf(List<Instance> hosts) {
        return hosts.stream()
                .mapToLong(host -> InstanceView.encodedBytesMax(host))
                .sum();
    }

    private void record(
            SparqlSelector selector, List<Found> searched, CallContext context, Budget budget, Duration idle) {
        Found best = Availability.firstBest(searched, Found::availability);
        List<RankedProvider.Offer> offers = best.ranking().selected().stream()
                .flatMap(provider -> provider.offers().stream())
                .filter(offer -> offer.hosts().stream().anyMatch(Instance::canTakeCalls))
                .toList();
        SelectionReports.Content content;
        synchronized (reports) {
            content = reports.write(
                    selector,
                    offers.stream().map(RankedProvider.Offer::tag),
                    offers.stream().flatMap(offer -> offer.hosts().stream()),
                    searched.stream().map(SnapshotSelector::forReport).toList(),
                    context.token().orElse(""));
        }
        var delivery = new SelectionReport.Delivery(
                content.report(), content.services(), idle, OptionalLong.of(clock.millis()));
        Duration left = RegistryReader.left(budget);
        BlockingCalls.await(services.callers().report(delivery, context.withDeadline(left)), left);
    }

    private static SelectionReports.Searched forReport(Found found) {
        HostSnapshot hosts = found.state().hosts();
        int tagsMax = found.ranking().examined().size() + SelectionReport.ENTRIES_MAX;
        return new SelectionReports.Searched(
                () -> hosts.tags().index().select(found.providers(), tagsMax).matches(),
                found.providers(),
                hosts.tags().descriptions(),
                iri -> found.state().factTerms().contains(iri) || hosts.hosts().containsKey(iri));
    }
}
