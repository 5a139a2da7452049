// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.semantics.MatchQuery;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tells the registry which queries the client answers itself, so that the record of callers has the application's question. A query that
 * is in use is sent once per interval, and nobody waits for the result. Thread-safe.
 */
final class QueryReports {

    private static final Duration INTERVAL = Duration.ofMinutes(1);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(5);
    /** Beyond this number of queries, all are forgotten, and are thus sent again at their next use. */
    private static final int QUERIES_MAX = 10_000;

    private final ClientRuntime runtime;
    private final OntologySource ontologies;
    private final Map<MatchQuery, Long> dueNanos = new ConcurrentHashMap<>();

    QueryReports(ClientRuntime runtime, OntologySource ontologies) {
        this.runtime = runtime;
        this.ontologies = ontologies;
    }

    /** Returns the view that reads tags and hosts. Its reads of hosts are recorded if the registry may infer other matches than the client. */
    ClientRuntime reader() {
        return ontologies.infersLikeTheRegistry() ? runtime.withReporting(ClientRuntime.Reporting.NEVER) : runtime;
    }

    void asked(MatchQuery query) {
        if (ontologies instanceof OntologySource.Fixed) {
            return; // the query's names are not the registry's
        }
        long nowNanos = runtime.nanos().getAsLong();
        Long due = dueNanos.get(query);
        if (due != null && nowNanos - due < 0) {
            return;
        }
        if (due == null && dueNanos.size() >= QUERIES_MAX) {
            dueNanos.clear();
        }
        if (Objects.equals(due, dueNanos.put(query, nowNanos + INTERVAL.toNanos()))) {
            send(query);
        }
    }

    private void send(MatchQuery query) {
        MatchQuery unexplained = new MatchQuery(query.pattern(), query.mode(), query.subjects(), false, query.limit());
        CompletionStage<SemanticAnswer> sent =
                runtime.calls().read(new LookupQuery.Semantic(unexplained, Optional.empty())::send);
        sent.whenComplete((answer, error) -> {
            if (error != null && !Failures.isInvalidRequest(Failures.of(error))) {
                dueNanos.replace(query, runtime.nanos().getAsLong() + RETRY_PAUSE.toNanos());
            }
        });
    }
}
