// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticMatch;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.RegistryCalls;
import io.tagbahn.client.internal.transport.SemanticAnswers;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.MatchMode;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Tells the registry which queries the client answers itself, so that the record of callers has the application's question. A query that
 * is in use is sent once per interval, and nobody waits for the result. If a reasoner reads the tags, the query is also sent when it selects
 * other tags. Thread-safe.
 */
public final class QueryReports {

    static final Duration INTERVAL = Duration.ofMinutes(1);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(5);

    /** The changes of a selection within this time share one report. */
    private static final Duration CHANGE_DELAY = Duration.ofMillis(500);

    /**
     * The most derived tags in a report, which leaves one term for the query's own pattern. If tags are left out, the
     * registry sees fewer alternatives, so at worst it refuses a drain that would be safe.
     */
    private static final int DERIVED_MAX = InstanceQuery.TERMS_MAX - 1;
    /** Beyond this number of queries, all are forgotten, and are thus sent again at their next use. */
    private static final int QUERIES_MAX = 10_000;

    /**
     * What the registry was last told about a query.
     *
     * @param derived the tags that only the client's reasoner matched when the query last found instances
     * @param includesQuery false if the registry's own matches do not count, or the token may not ask for them
     * @param tagsHash identifies all tags that the query selected
     */
    private record Selected(List<String> derived, boolean includesQuery, int tagsHash) {}

    private record Report(long dueNanos, Selected selected) {}

    private final ClientContext runtime;
    private final ClientContext reader;
    private final OntologySource ontologies;
    private final Map<MatchQuery, Report> reports = new ConcurrentHashMap<>();

    /** The newest answers that have yet to be compared with their reports. */
    private final Map<MatchQuery, SemanticAnswer> changes = new ConcurrentHashMap<>();

    public QueryReports(ClientContext runtime, OntologySource ontologies) {
        this.runtime = runtime;
        this.ontologies = ontologies;
        this.reader = reportsQueries() ? runtime.unrecorded() : runtime;
    }

    private boolean hasOwnOntologies() {
        return ontologies instanceof OntologySource.Fixed;
    }

    private boolean reportsQueries() {
        return !hasOwnOntologies() || ontologies.readsTags();
    }

    /** Returns the view that reads tags and hosts. Its reads of hosts are recorded only if the queries cannot be. */
    public ClientContext reader() {
        return reader;
    }

    /** Reports a query if that is due, and returns its answer unchanged. */
    public CompletableFuture<SemanticAnswer> reportIfDue(HostQuery asked, CompletableFuture<SemanticAnswer> answer) {
        if (!reportsQueries() || !(asked instanceof MatchQuery query)) {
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
        Report next = new Report(
                nowNanos + INTERVAL.toNanos(),
                last == null ? new Selected(List.of(), !hasOwnOntologies(), 0) : last.selected());
        if (Objects.equals(last, reports.put(query, next))) {
            report(query, answer, next);
        }
        return answer;
    }

    /** Notes a new answer to a query that is in use. The registry cannot run the client's rules, so it needs the tags that they select. */
    public void selected(HostQuery asked, SemanticAnswer answer) {
        if (ontologies.readsTags() && asked instanceof MatchQuery query && changes.put(query, answer) == null) {
            runtime.polling().after(CHANGE_DELAY, () -> reportChange(query));
        }
    }

    private void reportChange(MatchQuery query) {
        SemanticAnswer answer = changes.remove(query);
        Report last = reports.get(query);
        if (answer != null
                && last != null
                && tags(answer).hashCode() != last.selected().tagsHash()) {
            report(query, CompletableFuture.completedFuture(answer), last);
        }
    }

    private void report(MatchQuery query, CompletionStage<SemanticAnswer> answer, Report report) {
        CompletionStage<Selected> selection = ontologies.infersLikeTheRegistry()
                ? CompletableFuture.completedFuture(report.selected())
                : answer.thenApply(QueryReports::tags)
                        .exceptionally(error -> List.of())
                        .thenCompose(matched -> compare(matched, query, report.selected()));
        selection
                .thenCompose(selected -> {
                    reports.replace(query, new Report(report.dueNanos(), selected));
                    return send(query, selected);
                })
                .whenComplete((sent, error) -> {
                    if (error != null && !isInvalid(error) && !Failures.isNotAllowed(Failures.of(error))) {
                        retrySoon(query);
                    }
                });
    }

    private void retrySoon(MatchQuery query) {
        long dueNanos = runtime.nanos().getAsLong() + RETRY_PAUSE.toNanos();
        reports.computeIfPresent(query, (same, report) -> new Report(dueNanos, report.selected()));
    }

    /**
     * Finds the tags that the client matches and the registry does not. If the client matches nothing, the tags of the
     * last report are kept, so that the registry records a failure of the same query.
     */
    private CompletionStage<Selected> compare(List<String> matched, MatchQuery query, Selected last) {
        if (matched.isEmpty()) {
            return CompletableFuture.completedFuture(
                    new Selected(last.derived(), last.includesQuery(), matched.hashCode()));
        }
        if (hasOwnOntologies()) {
            return CompletableFuture.completedFuture(select(matched, Optional.empty(), last));
        }
        return reader.calls().read(unexplained(query)::send).handle((answer, error) -> {
            if (error == null || isInvalid(error)) {
                return select(matched, Optional.of(new HashSet<>(error == null ? tags(answer) : List.of())), last);
            }
            if (Failures.isNotAllowed(Failures.of(error))) {
                return select(matched, Optional.empty(), last);
            }
            throw Failures.of(error);
        });
    }

    /**
     * Chooses the derived tags to report. It prefers those of the last report, because each different list takes a row
     * in the registry's record of callers.
     *
     * @param registryTags empty if the query itself is not reported
     */
    private static Selected select(List<String> matched, Optional<Set<String>> registryTags, Selected last) {
        Set<String> known = registryTags.orElse(Set.of());
        List<String> derived = Stream.concat(last.derived().stream().filter(matched::contains), matched.stream())
                .filter(tag -> !known.contains(tag))
                .distinct()
                .limit(DERIVED_MAX)
                .sorted()
                .toList();
        return new Selected(derived, registryTags.isPresent(), matched.hashCode());
    }

    /**
     * Sends a report as a lookup, which the registry records. If a rule makes {@code wallet} a {@code payment}, the
     * report is "any of payment and wallet", so that either can replace the other.
     */
    private CompletionStage<?> send(MatchQuery query, Selected selected) {
        RegistryCalls calls = runtime.calls();
        if (!selected.derived().isEmpty() && query.mode() == MatchMode.SPECIALISE && !query.subjects()) {
            InstanceQuery any = InstanceQuery.builder()
                    .any(selected.includesQuery() ? List.of(query.pattern().spelling()) : List.of())
                    .any(selected.derived())
                    .build();
            return calls.read(new LookupQuery.Ranked(any)::send);
        }
        CompletionStage<?> own = selected.includesQuery()
                ? calls.read(unexplained(query)::send)
                : CompletableFuture.completedFuture(null);
        // Each of these tags counts as needed.
        return selected.derived().isEmpty()
                ? own
                : calls.read(new LookupQuery.Tagged(selected.derived())::send).runAfterBoth(own, () -> {});
    }

    private static LookupQuery.Semantic unexplained(MatchQuery query) {
        return new LookupQuery.Semantic(
                new MatchQuery(query.pattern(), query.mode(), query.subjects(), false, query.limit()),
                Optional.empty());
    }

    private static List<String> tags(SemanticAnswer answer) {
        return answer.matches().stream()
                .filter(SemanticAnswers::canTakeCalls)
                .map(SemanticMatch::tag)
                .toList();
    }

    private static boolean isInvalid(Throwable error) {
        return Failures.isInvalidRequest(Failures.of(error));
    }
}
