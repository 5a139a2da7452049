// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticMatch;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.RegistryCalls;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.MatchMode;
import io.tagbahn.semantics.MatchQuery;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tells the registry which queries the client answers itself, so that the record of callers has the application's question. A query that
 * is in use is sent once per interval, and nobody waits for the result. Thread-safe.
 */
public final class QueryReports {

    private static final Duration INTERVAL = Duration.ofMinutes(1);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(5);
    /** Beyond this number of queries, all are forgotten, and are thus sent again at their next use. */
    private static final int QUERIES_MAX = 10_000;

    /** @param derived the tags that only the client's reasoner matched when the query last found instances */
    private record Report(long dueNanos, List<String> derived) {}

    private final ClientContext runtime;
    private final ClientContext reader;
    private final OntologySource ontologies;
    private final Map<MatchQuery, Report> reports = new ConcurrentHashMap<>();

    public QueryReports(ClientContext runtime, OntologySource ontologies) {
        this.runtime = runtime;
        this.ontologies = ontologies;
        this.reader = ontologies instanceof OntologySource.Fixed ? runtime : runtime.unrecorded();
    }

    /** Returns the view that reads tags and hosts. Its reads of hosts are recorded only if the queries cannot be. */
    public ClientContext reader() {
        return reader;
    }

    /** Reports a query if that is due, and returns its answer unchanged. */
    public CompletableFuture<SemanticAnswer> asked(MatchQuery query, CompletableFuture<SemanticAnswer> answer) {
        if (ontologies instanceof OntologySource.Fixed) {
            return answer; // the query's names are not the registry's
        }
        long nowNanos = runtime.nanos().getAsLong();
        Report last = reports.get(query);
        if (last != null && nowNanos - last.dueNanos() < 0) {
            return answer;
        }
        if (last == null && reports.size() >= QUERIES_MAX) {
            reports.clear();
        }
        Report next = new Report(nowNanos + INTERVAL.toNanos(), last == null ? List.of() : last.derived());
        if (Objects.equals(last, reports.put(query, next))) {
            report(query, answer, next);
        }
        return answer;
    }

    private void report(MatchQuery query, CompletionStage<SemanticAnswer> answer, Report report) {
        CompletionStage<List<String>> derived = ontologies.infersLikeTheRegistry()
                ? CompletableFuture.completedFuture(List.of())
                : answer.thenApply(QueryReports::tags)
                        .exceptionally(error -> List.of())
                        .thenCompose(matched -> derivedAmong(matched, query, report));
        derived.thenCompose(tags -> {
                    reports.replace(query, new Report(report.dueNanos(), tags));
                    return send(query, tags);
                })
                .whenComplete((sent, error) -> {
                    if (error != null && !isInvalid(error)) {
                        retrySoon(query);
                    }
                });
    }

    private void retrySoon(MatchQuery query) {
        long dueNanos = runtime.nanos().getAsLong() + RETRY_PAUSE.toNanos();
        reports.computeIfPresent(query, (same, report) -> new Report(dueNanos, report.derived()));
    }

    /** Returns the tags that the registry does not match. In an outage the last ones stay, so that it sees the same query fail. */
    private CompletionStage<List<String>> derivedAmong(List<String> matched, MatchQuery query, Report last) {
        if (matched.isEmpty()) {
            return CompletableFuture.completedFuture(last.derived());
        }
        return reader.calls()
                .read(unexplained(query)::send)
                .thenApply(answer -> Set.copyOf(tags(answer)))
                .exceptionallyCompose(error -> isInvalid(error)
                        ? CompletableFuture.completedFuture(Set.of())
                        : CompletableFuture.failedFuture(error))
                .thenApply(known ->
                        matched.stream().filter(tag -> !known.contains(tag)).toList());
    }

    /** If a rule makes {@code wallet} a {@code payment}, the report is "any of payment and wallet", so that either can replace the other. */
    private CompletionStage<?> send(MatchQuery query, List<String> derived) {
        RegistryCalls calls = runtime.calls();
        if (derived.isEmpty()) {
            return calls.read(unexplained(query)::send);
        }
        if (query.mode() == MatchMode.SPECIALISE && !query.subjects() && derived.size() < InstanceQuery.TERMS_MAX) {
            InstanceQuery any = InstanceQuery.builder()
                    .any(query.pattern().spelling())
                    .any(derived)
                    .build();
            return calls.read(new LookupQuery.Ranked(any)::send);
        }
        // Each of these tags counts as needed. More than a query may have count as a read of the whole registry.
        List<String> tags = derived.subList(0, Math.min(derived.size(), InstanceQuery.TERMS_MAX + 1));
        return calls.read(new LookupQuery.Tagged(tags)::send)
                .runAfterBoth(calls.read(unexplained(query)::send), () -> {});
    }

    private static LookupQuery.Semantic unexplained(MatchQuery query) {
        return new LookupQuery.Semantic(
                new MatchQuery(query.pattern(), query.mode(), query.subjects(), false, query.limit()),
                Optional.empty());
    }

    private static List<String> tags(SemanticAnswer answer) {
        return answer.matches().stream()
                .filter(match -> !match.instances().isEmpty())
                .map(SemanticMatch::tag)
                .sorted()
                .toList();
    }

    private static boolean isInvalid(Throwable error) {
        return Failures.isInvalidRequest(Failures.of(error));
    }
}
