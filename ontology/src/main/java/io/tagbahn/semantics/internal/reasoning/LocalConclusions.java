// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.internal.axioms.Axiom;
import io.tagbahn.semantics.internal.closure.Derivation;
import io.tagbahn.semantics.internal.closure.Leaves;
import io.tagbahn.semantics.internal.closure.TagFacts;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.description.NamedParts;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.local.Attribution;
import io.tagbahn.semantics.internal.local.DescriptionGraph;
import io.tagbahn.semantics.internal.local.FactGroups;
import io.tagbahn.semantics.internal.local.PersistentMap;
import io.tagbahn.semantics.internal.local.SharedTriples;
import io.tagbahn.semantics.internal.reasoning.TagReasoner.Conclusions;
import io.tagbahn.semantics.internal.selection.FactGraph;
import io.tagbahn.semantics.internal.selection.OwnStatements;
import io.tagbahn.semantics.internal.selection.SharedFacts;
import io.tagbahn.semantics.internal.view.CanonicalTerms;
import io.tagbahn.semantics.internal.view.Versions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.GraphMemFactory;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.rdf.model.ModelFactory;

/**
 * The conclusions of local rules, divided into a shared partition and one for each description, which a run over that
 * description alone can replace. Not thread-safe, but each version that it returns is immutable.
 *
 * <p>A description is <em>pinned</em> to the shared partition if it can affect anything but itself: something else
 * refers to it, its nodes are not {@link Leaves}, or a builtin fails on it, which every answer reports.
 */
final class LocalConclusions {

    /**
     * The conclusions that belong to one description, and are removed with it.
     *
     * @param size their memory, in the facts of a {@link ReasoningBudget}
     */
    private record Partition(List<Node> subjects, List<String> leaves, long size) {}

    private final TagReasoner reasoner;
    private final FactGroups facts;
    private final Attribution attribution;
    private final SharedFacts sharedFacts;
    private final ReasonerSetup.Plan plan;
    private final Set<String> pinned = new HashSet<>();
    private final Optional<String> backwardFailure;
    private final SharedTriples sharedTriples;
    private final DerivedAxioms.SharedOrder sharedOrder;
    private final Map<String, Partition> partitions = new HashMap<>();
    private Optional<DescriptionGraph> graph;
    private Versions versions;
    private Conclusions conclusions;

    /** The memory of the shared partition and all others. */
    private long size;

    /** Runs the reasoner over everything. */
    LocalConclusions(
            TagReasoner reasoner,
            boolean withGraph,
            FactGroups facts,
            Attribution attribution,
            Set<Node> ruleTerms,
            MemoryBudget memory) {
        this.reasoner = reasoner;
        this.facts = facts;
        this.attribution = attribution;
        this.sharedFacts = reasoner.sharedAmong(facts.shared());
        this.versions = new Versions(reasoner.synonyms());
        List<String> all = facts.without(attribution::isWithheld);
        FactInput input = new FactInput(all, reasoner, ownStatements());
        Batch batch = new Batch();
        Graph shared = GraphMemFactory.createDefaultGraphSameTerm();
        ReasonerSetup.WholeRun run = reasoner.run(
                input,
                all.size(),
                memory,
                withGraph
                        ? Optional.of(CanonicalTerms.into(triple -> batch.addTriple(triple, shared::add)))
                        : Optional.empty());
        ReasonerSetup.Inference inference = run.inference();
        this.graph =
                withGraph ? Optional.of(new DescriptionGraph(inference.view().apply(shared))) : Optional.empty();
        this.plan = run.plan();
        this.backwardFailure = backwardFailure(inference);

        pinned.addAll(descriptionsToPin(all, input, inference));
        Stream.concat(
                        ruleTerms.stream(),
                        reasoner.graphs().stream().flatMap(Graph::stream).flatMap(FactGraph::termsOf))
                .forEach(term -> FactGroups.ownerOf(term).ifPresent(pinned::add));
        reasoner.stated().names().forEach(term -> FactGroups.ownerOf(term).ifPresent(pinned::add));
        batch.add(input, inference, shared::add);

        this.sharedOrder = inference.derived().orderOf(batch::isShared);
        Predicate<String> isRead = reasoner.readByRules();
        this.sharedTriples = new SharedTriples(
                inference
                        .data()
                        .find()
                        .filterKeep(triple -> batch.isShared(triple.getSubject())
                                && isRead.test(triple.getPredicate().getURI())),
                ruleTerms);
        Derivation derivation = run.derivation();
        TermClosure closure = reasoner.compile(
                new Derivation(batch.sharedDerived, derivation.diagnostics(), derivation.concludedPredicates()),
                batch.sharedTypes,
                new TagFacts(batch.sharedFacts, PersistentMap.empty(), List.of()));
        this.size = reasoner.graphs().stream().mapToLong(Graph::size).sum()
                + batch.sharedFacts.stream().mapToLong(FactInput::sizeOf).sum()
                + shared.size();
        this.conclusions = new Conclusions(
                closure,
                PersistentMap.empty(),
                input.illTyped(),
                List.of(),
                derivation.diagnostics(),
                Optional.empty());
        replace(List.of(), input.descriptions(), batch);
    }

    private OwnStatements ownStatements() {
        return new OwnStatements(sharedFacts, attribution.parts(), attribution.links());
    }

    private static Set<String> descriptionsToPin(
            List<String> facts, FactInput input, ReasonerSetup.Inference inference) {
        Set<String> found = new HashSet<>(inference.builtins().failedDescriptions());
        found.addAll(input.referredTo());
        facts.forEach(fact -> FactGroups.forEachReference(fact, found::add));
        inference
                .derived()
                .unreduced()
                .filter(axiom -> !Leaves.isLink(axiom))
                .flatMap(axiom -> Stream.of(axiom.subject(), axiom.object()))
                .forEach(term -> FactGroups.ownerOf(term).ifPresent(found::add));
        return found;
    }

    private static Optional<String> backwardFailure(ReasonerSetup.Inference inference) {
        return inference.builtins().failedBackwardRule().map(rule -> "a builtin fails in the backward rule " + rule);
    }

    private static String pinnedReason(String description) {
        return "the description " + description
                + " is referred to from outside, serves as a class or property, or makes a builtin fail";
    }

    boolean isFor(TagReasoner other, boolean withGraph) {
        return reasoner.equals(other) && graph.isPresent() == withGraph;
    }

    boolean hasRead(String description) {
        return conclusions.descriptions().containsKey(description);
    }

    Conclusions conclusions() {
        return conclusions;
    }

    /**
     * Runs the reasoner over the changed descriptions. If it fails or returns a reason, the conclusions stay as they
     * were.
     *
     * @return the reason why a whole run is needed instead, if it is
     */
    Optional<String> update(Set<String> changed, LongFunction<MemoryBudget> memory, Executor threads) {
        Optional<String> obstacle = backwardFailure
                .filter(any -> !changed.isEmpty())
                .or(() -> changed.stream().filter(pinned::contains).findFirst().map(LocalConclusions::pinnedReason));
        List<String> added = changed.stream()
                .filter(each -> facts.isWhole(each) && !attribution.isWithheld(each))
                .toList();
        Batch batch = new Batch();
        if (obstacle.isEmpty() && !added.isEmpty()) {
            List<String> spellings =
                    added.stream().map(facts::of).flatMap(List::stream).toList();
            FactInput input = new FactInput(spellings, reasoner, ownStatements());
            long kept = size
                    - changed.stream()
                            .flatMap(each -> Stream.ofNullable(partitions.get(each)))
                            .mapToLong(Partition::size)
                            .sum();
            ReasonerSetup.Inference inference =
                    infer(input, batch, kept, memory.apply(kept * MemoryBudget.FACT_BYTES), threads);
            obstacle = backwardFailure(inference)
                    .or(() -> descriptionsToPin(spellings, input, inference).stream()
                            .filter(each -> !pinned.contains(each))
                            .findFirst()
                            .map(LocalConclusions::pinnedReason));
            batch.add(input, inference, shared -> {});
        }
        if (obstacle.isEmpty()) {
            replace(changed, added, batch);
        }
        return obstacle;
    }

    private ReasonerSetup.Inference infer(
            FactInput input, Batch batch, long kept, MemoryBudget memory, Executor threads) {
        try {
            return ReasoningBudget.runOn(threads, reasoner.setup().limits(), memory, budget -> {
                budget.keep(kept);
                Graph data = ModelFactory.createDefaultModel().getGraph();
                input.addTo(data, plan.predicates(), budget);
                sharedTriples.addReachable(data);
                return plan.infer(
                        data,
                        sharedOrder,
                        term -> !batch.isShared(term),
                        graph.map(any -> CanonicalTerms.into(triple -> batch.addTriple(triple, shared -> {}))),
                        budget);
            });
        } catch (InvalidArgument e) {
            throw TagReasoner.withFactCount(e, facts.size());
        }
    }

    private void replace(Collection<String> removed, List<String> added, Batch batch) {
        Map<String, Partition> newPartitions = batch.partitions();
        PersistentMap.Editor<String, String> descriptions =
                conclusions.descriptions().edit();
        for (String description : removed) {
            descriptions.remove(description);
            Partition partition = partitions.remove(description);
            if (partition != null) {
                size -= partition.size();
                batch.accepted.putIfAbsent(description, List.of());
                partition.subjects().forEach(subject -> batch.triples.putIfAbsent(subject, List.of()));
                partition.leaves().forEach(leaf -> batch.links.putIfAbsent(leaf, List.of()));
            }
        }
        added.forEach(description -> descriptions.put(description, description));
        partitions.putAll(newPartitions);
        size += newPartitions.values().stream().mapToLong(Partition::size).sum();

        List<String> incomplete = facts.diagnostics();
        TermClosure before = conclusions.closure();
        TermClosure closure = before.withDescriptions(
                before.leaves().with(batch.links), before.facts().orElseThrow().with(batch.accepted, incomplete));
        graph = graph.map(earlier -> earlier.with(batch.triples));
        versions = graph.map(triples -> versions.with(removed, added, triples)).orElse(versions);
        PersistentMap<String, String> read = descriptions.build();
        Optional<FactGraph> next = graph.map(triples -> new FactGraph(
                new FactGraph.Contents(triples, read, versions, ownStatements()), closure, reasoner, size));
        conclusions
                .graph()
                .ifPresent(earlier -> next.orElseThrow()
                        .inheritChecks(
                                earlier,
                                batch.triples.values().stream()
                                        .flatMap(List::stream)
                                        .toList()));
        conclusions =
                new Conclusions(closure, read, conclusions.illTyped(), incomplete, conclusions.diagnostics(), next);
    }

    /** Divides the results of one run between the shared partition and the descriptions. */
    private final class Batch {
        final Map<Node, List<Triple>> triples = new HashMap<>();
        final Map<String, List<Leaves.Link>> links = new HashMap<>();
        final Map<String, List<String>> accepted = new HashMap<>();
        final List<Axiom> sharedDerived = new ArrayList<>();
        final List<Axiom> sharedTypes = new ArrayList<>();
        final List<String> sharedFacts = new ArrayList<>();
        private final Map<String, Optional<String>> owners = new HashMap<>();

        /** Returns the description to whose partition a term belongs. */
        private Optional<String> partitionOf(String term) {
            return owners.computeIfAbsent(term, FactGroups::ownerOf).filter(owner -> !pinned.contains(owner));
        }

        boolean isShared(String term) {
            return partitionOf(term).isEmpty();
        }

        boolean isShared(Node term) {
            return !term.isURI() || isShared(term.getURI());
        }

        void addTriple(Triple triple, Consumer<Triple> shared) {
            if (isShared(triple.getSubject())) {
                shared.accept(triple);
            } else {
                triples.computeIfAbsent(triple.getSubject(), first -> new ArrayList<>())
                        .add(triple);
            }
        }

        /** @param shared receives the triples of the descriptions that were pinned after the run */
        void add(FactInput input, ReasonerSetup.Inference inference, Consumer<Triple> shared) {
            for (Node subject : triples.keySet().stream().filter(this::isShared).toList()) {
                Objects.requireNonNull(triples.remove(subject)).forEach(shared);
            }
            input.types().forEach(type -> addLink(new Leaves.Link(type, false), sharedTypes));
            inference.derived().axioms().forEach(axiom -> addLink(new Leaves.Link(axiom, true), sharedDerived));
            for (String fact : input.accepted()) {
                partitionOf(NamedParts.subjectOf(fact))
                        .map(owner -> accepted.computeIfAbsent(owner, first -> new ArrayList<>()))
                        .orElse(sharedFacts)
                        .add(fact);
            }
        }

        private void addLink(Leaves.Link link, List<Axiom> shared) {
            if (isShared(link.axiom().subject())) {
                shared.add(link.axiom());
            } else {
                links.computeIfAbsent(link.axiom().subject(), first -> new ArrayList<>())
                        .add(link);
            }
        }

        Map<String, Partition> partitions() {
            Map<String, List<Node>> subjects = triples.keySet().stream()
                    .collect(Collectors.groupingBy(
                            subject -> partitionOf(subject.getURI()).orElseThrow()));
            Map<String, List<String>> leaves = links.keySet().stream()
                    .collect(Collectors.groupingBy(leaf -> partitionOf(leaf).orElseThrow()));
            Map<String, Partition> found = new HashMap<>();
            accepted.forEach((description, read) -> {
                List<Node> ownSubjects = List.copyOf(subjects.getOrDefault(description, List.of()));
                List<String> ownLeaves = List.copyOf(leaves.getOrDefault(description, List.of()));
                long ownSize = read.stream().mapToLong(FactInput::sizeOf).sum()
                        + count(ownSubjects, triples)
                        + count(ownLeaves, links);
                found.put(description, new Partition(ownSubjects, ownLeaves, ownSize));
            });
            return found;
        }

        private static <K, V> long count(List<K> keys, Map<K, List<V>> values) {
            return keys.stream()
                    .mapToLong(key -> values.getOrDefault(key, List.of()).size())
                    .sum();
        }
    }
}
