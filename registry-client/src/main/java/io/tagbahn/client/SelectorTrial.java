// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.annotation.Internal;
import io.tagbahn.client.internal.inference.index.SnapshotSelection;
import io.tagbahn.client.internal.inference.index.TrialHosts;
import io.tagbahn.client.internal.inference.mirror.Fallbacks;
import io.tagbahn.client.internal.inference.mirror.Inferred;
import io.tagbahn.client.internal.inference.mirror.OntologyMirror;
import io.tagbahn.client.internal.inference.mirror.OntologySource;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.SemanticAnswers;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.ranking.RankedProvider;
import io.tagbahn.semantics.internal.reasoning.TagReasoner;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a caller would select if some descriptions were registered, each on a host of its own. It needs no node, so use
 * it to test a selector. Immutable and thread-safe.
 *
 * <pre>{@code
 * SparqlSelector inEuros = SparqlSelector.read(Path.of("cheapest.rq")).withTurtle("currency", ":EUR");
 * SelectorTrial trial = SelectorTrial.run(inEuros, List.of(taxonomy), List.of(acme, globex));
 *
 * trial.selected().getFirst().text("fee"); // 0.25
 * trial.why(globex);                       // matches at rank 2 with ?fee = 0.3, but …
 * }</pre>
 *
 * <p>As for a caller, {@code ORDER BY} without {@code LIMIT} means {@code LIMIT 1}.
 *
 * @since 0.10.0
 */
public final class SelectorTrial {

    /**
     * The host of a description that has no registered instance.
     *
     * @hidden
     */
    @Internal
    public static final String UNREGISTERED = TrialHosts.UNREGISTERED;

    private final SparqlSelector selector;
    private final Map<String, Description> descriptions;
    private final List<String> warnings = new ArrayList<>();
    private final TrialHosts hosts;
    private final SnapshotSelection selection;
    private final Inferred found;

    private SelectorTrial(
            SparqlSelector selector,
            TagReasoner reasoner,
            Map<String, Description> descriptions,
            Optional<RegistryClient> registry) {
        this.selector = selector;
        this.descriptions = descriptions;
        descriptions.forEach((name, description) -> {
            try {
                description.check(reasoner.ontologies()).forEach(warning -> warnings.add(name + ": " + warning));
            } catch (InvalidArgument e) {
                throw e.at(name);
            }
            if (registry.isPresent() && TrialHosts.providerOf(description).isEmpty()) {
                warnings.add(name + ": the provider has no absolute IRI, so it replaces no registered description");
            }
        });
        this.hosts = new TrialHosts(
                registry.map(SelectorTrial::instancesOf).orElse(List.of()),
                descriptions,
                registry.flatMap(client -> client.runtime().config().namespace())
                        .orElse(Namespace.DEFAULT));
        this.selection = new SnapshotSelection(reasoner, hosts.all(), selector);
        this.found = registry.map(client -> orFallback(marked(selection.found(), client), reasoner, client))
                .orElse(selection.found());
    }

    /**
     * Selects with the reasoner that a caller has by default, {@link Reasoning#rdfs}.
     *
     * @throws InvalidArgument if a registry with these ontologies would {@linkplain Description#check refuse} a
     *     description, if a caller would refuse the selector, or if the reasoner or the query fails
     * @throws IllegalArgumentException if two ontologies have the same IRI
     */
    public static SelectorTrial run(
            SparqlSelector selector, Collection<Ontology> ontologies, Collection<Description> descriptions) {
        return run(selector, ontologies, descriptions, Reasoning.rdfs());
    }

    /**
     * Like {@link #run(SparqlSelector, Collection, Collection)}, with another reasoner. It implies {@link
     * Reasoning#withTags}.
     */
    public static SelectorTrial run(
            SparqlSelector selector,
            Collection<Ontology> ontologies,
            Collection<Description> descriptions,
            Reasoning reasoning) {
        Map<String, Description> named = new LinkedHashMap<>();
        descriptions.forEach(description -> named.put("descriptions[" + named.size() + "]", description));
        return list(selector.forCalls(), ontologies, named, reasoning, Optional.empty());
    }

    /**
     * Selects as a {@link SemanticIndex} would. The descriptions replace those of their providers in the client's
     * namespace, but not in its fallbacks. The registry is only read.
     *
     * @param ontologies if there are none, the registry's apply
     * @param descriptions by the names of their files
     * @hidden
     */
    @Internal
    public static SelectorTrial list(
            SparqlSelector selector,
            Collection<Ontology> ontologies,
            Map<String, Description> descriptions,
            Reasoning reasoning,
            Optional<RegistryClient> registry) {
        OntologySource source = ontologies.isEmpty() && registry.isPresent()
                ? new OntologyMirror(registry.get().runtime(), Optional.of(reasoning.withTags()))
                : new OntologySource.Fixed(ontologies, reasoning.withTags());
        try {
            OntologySource.Compiled compiled = Failures.await(source.current(), SemanticIndex.LOADING_MAX);
            TagReasoner reasoner = compiled.reasoner().orElseThrow(compiled.failure()::orElseThrow);
            return new SelectorTrial(selector, reasoner, descriptions, registry);
        } finally {
            source.close();
        }
    }

    private static List<ListedInstance> instancesOf(RegistryClient client) {
        return client.inventory().ignoringIsolation().all(InstanceSelector.ALL);
    }

    /** Adds the mark of the namespace's listing, which {@link #instancesOf} leaves out. */
    private static Inferred marked(Inferred found, RegistryClient client) {
        DegradedReason reason =
                client.inventory().instances(InstanceSelector.ALL).degradedReason();
        return found.withMarksOf(SemanticAnswers.marked(
                found.examined(), reason, found.examined().freshness()));
    }

    private Inferred orFallback(Inferred own, TagReasoner reasoner, RegistryClient client) {
        if (!Fallbacks.continues(own) || !client.runtime().config().fallback()) {
            return own;
        }
        Optional<List<Namespace>> fallbacks = client.runtime().awaitRead(Fallbacks.fetch(client.runtime()));
        Inferred result = fallbacks.isPresent() ? own : Fallbacks.unsearched(own);
        for (Namespace namespace : fallbacks.orElse(List.of())) {
            try (RegistryClient view = client.inNamespace(namespace)) {
                result = Fallbacks.combine(
                        result, marked(new SnapshotSelection(reasoner, instancesOf(view), selector).found(), view));
            } catch (Unauthorized _) {
                return Fallbacks.unsearched(own);
            }
            if (!Fallbacks.continues(result)) {
                break;
            }
        }
        return result;
    }

    /** Returns the rows of the providers that would get the calls, best first. */
    public List<ProviderRow> selected() {
        return rowsOf(found.ranking().orElseThrow().selected(), /* areBackups= */ false);
    }

    /** Returns the rows of the next ten providers, in the order in which a caller would fail over to them. */
    public List<ProviderRow> backups() {
        return rowsOf(found.ranking().orElseThrow().backups(), /* areBackups= */ true);
    }

    private List<ProviderRow> rowsOf(List<RankedProvider> providers, boolean areBackups) {
        return providers.stream()
                .map(provider -> provider.offers().getFirst())
                .map(offer -> ProviderRow.of(offer.row(), selector, offer.tag(), areBackups))
                .toList();
    }

    /** Returns the warnings and hints about the query, such as a misspelled term. */
    public List<String> diagnostics() {
        return found.examined().diagnostics();
    }

    /**
     * Says why a description is selected or is not, as {@code tagbahn discover --why} does: {@code fails FILTER (?d <=
     * ?days) with ?d = 5}. The text is for people, and its wording may change.
     *
     * @throws IllegalArgumentException if the description is not part of this trial
     */
    public String why(Description description) {
        String name = descriptions.entrySet().stream()
                .filter(named -> named.getValue().equals(description))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the description is not part of this trial"))
                .getKey();
        return explain(SemanticAnswers.ids(answer()), hosts.named(name)).stream()
                .filter(line -> line.startsWith(name))
                .findFirst()
                .orElseThrow()
                .substring(name.length() + 1);
    }

    /** @hidden */
    @Internal
    public SemanticAnswer answer() {
        return found.answer();
    }

    /**
     * Returns the warnings about the descriptions.
     *
     * @hidden
     */
    @Internal
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    /**
     * Returns the hosts of a service, or else of a description's file.
     *
     * @hidden
     */
    @Internal
    public List<ListedInstance> hostsOf(String name) {
        return hosts.named(name);
    }

    /**
     * Like {@code SemanticIndex.explain}.
     *
     * @hidden
     */
    @Internal
    public List<String> explain(Set<InstanceId> selected, List<ListedInstance> explained) {
        return selection.explain(selected, explained);
    }
}
