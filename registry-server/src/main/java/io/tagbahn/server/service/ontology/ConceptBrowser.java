// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.ontology;

import io.tagbahn.model.ConceptInfo;
import io.tagbahn.model.ConceptPage;
import io.tagbahn.model.ConceptQuery;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Signal;
import io.tagbahn.semantics.internal.closure.Concepts;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.limits.ServiceLimits;
import io.tagbahn.server.service.gateway.Records;
import io.tagbahn.server.store.Utf8;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.stream.Stream;

/** Searches and browses the concepts of the ontologies, with the number of instances that offer each. */
final class ConceptBrowser {

    /** Leaves most of the queue that searches share with changes to the ontologies free for those. */
    static final int REQUESTS_MAX = 32;

    /** An upper bound on the encoding of one string or concept, without its text. */
    private static final int OVERHEAD_BYTES = 32;

    /** How well a concept matches the search text, best first. */
    private enum Relevance {
        WHOLE_NAME,
        START_OF_NAME,
        PART_OF_NAME,
        LABEL_OR_SYNONYM,
        NONE
    }

    private record Hit(Iri iri, String shortName, Relevance relevance, OptionalInt instances) {}

    private static final Comparator<Hit> BEST_FIRST = Comparator.comparing(Hit::relevance)
            .thenComparingInt(hit -> -hit.instances().orElse(0))
            .thenComparing(Hit::shortName, String.CASE_INSENSITIVE_ORDER);

    private final ServiceLimits limits;

    private final Semaphore requests = new Semaphore(REQUESTS_MAX);

    ConceptBrowser(ServiceLimits limits) {
        this.limits = limits;
    }

    /** @param executor runs the search and the counting */
    CompletionStage<ConceptPage> find(ConceptQuery query, TermClosure closure, Records records, Executor executor) {
        Concepts concepts = closure.concepts();
        List<Iri> among = among(closure, query);
        if (!requests.tryAcquire()) {
            throw new Overloaded(
                    "too many concurrent concept searches on this node (limit " + REQUESTS_MAX + ")",
                    Signal.TRY_ELSEWHERE,
                    Optional.empty());
        }
        CompletionStage<Records.ConceptCounts> counted = (query.counts() || query.offered()) && !among.isEmpty()
                ? records.countByConcept(closure, executor)
                : CompletableFuture.completedFuture(Records.ConceptCounts.NONE);
        return counted.thenCompose(counts -> CompletableFuture.supplyAsync(
                        () -> {
                            List<Hit> hits = hits(concepts, among, query, counts.instances());
                            return new ConceptPage(
                                    described(concepts, hits, counts, query.limit()),
                                    hits.size(),
                                    counts.degradedReason());
                        },
                        executor))
                .whenComplete((page, error) -> requests.release());
    }

    private static List<Iri> among(TermClosure closure, ConceptQuery query) {
        List<Iri> all = query.parent()
                .map(parent -> closure.concepts().children(resolved(closure, "parent", parent)))
                .orElseGet(closure.concepts()::all);
        Optional<Iri> only = query.concept().map(concept -> resolved(closure, "concept", concept));
        return only.isEmpty()
                ? all
                : only.filter(iri -> query.parent().isEmpty() || all.contains(iri)).stream()
                        .toList();
    }

    private static Iri resolved(TermClosure closure, String field, String text) {
        try {
            return closure.concepts().require(text);
        } catch (InvalidArgument e) {
            throw e.at(field);
        }
    }

    private static List<Hit> hits(
            Concepts concepts, List<Iri> among, ConceptQuery query, Function<Iri, OptionalInt> instances) {
        String text = query.search().strip().toLowerCase(Locale.ROOT);
        List<Hit> hits = new ArrayList<>();
        for (Iri iri : among) {
            Relevance relevance = text.isEmpty() ? Relevance.WHOLE_NAME : relevance(concepts, iri, text);
            if (relevance != Relevance.NONE
                    && (!query.roots() || concepts.parents(iri).isEmpty())) {
                hits.add(new Hit(
                        iri,
                        Concepts.shortName(iri),
                        relevance,
                        instances.apply(concepts.renamedTo(iri).orElse(iri))));
            }
        }
        hits.removeIf(hit -> query.offered() && hit.instances().orElse(0) == 0);
        hits.sort(BEST_FIRST);
        return hits;
    }

    private static Relevance relevance(Concepts concepts, Iri iri, String text) {
        // Text with a colon is the start of a prefixed name or of an IRI, as typed into a search field.
        Stream<String> names = text.indexOf(':') < 0
                ? Stream.of(Concepts.shortName(iri))
                : Stream.concat(concepts.prefixedName(iri).stream(), Stream.of(iri.value()));
        for (String name : names.map(each -> each.toLowerCase(Locale.ROOT)).toList()) {
            if (name.startsWith(text)) {
                return name.equals(text) ? Relevance.WHOLE_NAME : Relevance.START_OF_NAME;
            } else if (name.contains(text)) {
                return Relevance.PART_OF_NAME;
            }
        }
        return concepts.searchTexts(iri).stream()
                        .anyMatch(other -> other.toLowerCase(Locale.ROOT).contains(text))
                ? Relevance.LABEL_OR_SYNONYM
                : Relevance.NONE;
    }

    private List<ConceptInfo> described(Concepts concepts, List<Hit> hits, Records.ConceptCounts counts, int limit) {
        List<ConceptInfo> page = new ArrayList<>();
        long bytes = 0;
        for (Hit hit : hits.subList(0, Math.min(limit, hits.size()))) {
            List<Iri> children = concepts.children(hit.iri());
            ConceptInfo info = new ConceptInfo(
                    hit.iri(),
                    concepts.nameOf(hit.iri()),
                    concepts.label(hit.iri()),
                    concepts.synonyms(hit.iri()),
                    first(concepts.parents(hit.iri())),
                    first(children),
                    children.size(),
                    hit.instances(),
                    first(concepts.formerNames(hit.iri())).stream()
                            .map(counts.users())
                            .toList());
            bytes += bytes(info);
            if (bytes > limits.answerBytesMax()) {
                break;
            }
            page.add(info);
        }
        return page;
    }

    private static List<Iri> first(List<Iri> relatives) {
        return relatives.subList(0, Math.min(relatives.size(), ConceptInfo.RELATIVES_MAX));
    }

    private static long bytes(ConceptInfo info) {
        return Stream.of(
                        List.of(info.iri(), info.name(), info.label()),
                        info.synonyms(),
                        info.parents(),
                        info.children(),
                        info.was())
                .flatMap(List::stream)
                .mapToLong(text -> (long) Utf8.length(text.toString()) + OVERHEAD_BYTES)
                .sum();
    }
}
