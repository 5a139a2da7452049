// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.config;

import io.tagbahn.server.edge.sparql.SparqlTerms;
import io.tagbahn.server.limits.CacheBudget;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The {@code sparql.*} settings: limits of the SPARQL endpoint. */
public final class SparqlSettings {

    public static final Setting<Boolean> ENABLED =
            Setting.flag("sparql.enabled", true, "Serves SPARQL on the HTTP port.");

    public static final Setting<Duration> TIME =
            Setting.duration("sparql.time", "10s", Duration.ofMillis(10), Duration.ofMinutes(10), "Query timeout.");

    public static final Setting<Integer> QUERIES =
            Setting.count("sparql.queries", 2, 1, 64, "Concurrent queries, one thread each.");

    public static final Setting<Integer> QUEUED_QUERIES =
            Setting.count("sparql.queued-queries", 16, 0, 10_000, "Queries waiting for a thread.");

    public static final Setting<Integer> QUERY_BYTES =
            Setting.bytes("sparql.query-bytes", "64KiB", 256, 1 << 24, "Size of a query.");

    public static final Setting<Integer> ROWS =
            Setting.count("sparql.rows", 100_000, 1, 10_000_000, "Rows or triples in a result.");

    public static final Setting<Integer> ANSWER_BYTES =
            Setting.bytes("sparql.answer-bytes", "16MB", 1_024, 1 << 30, "Size of a result.");

    public static final Setting<Integer> ROWS_HELD = Setting.count(
            "sparql.rows-held",
            200_000,
            1,
            100_000_000,
            "Rows a query may buffer to sort, group, join or deduplicate.");

    public static final Setting<Duration> COPY_AGE = Setting.duration(
            "sparql.copy-age",
            "2s",
            Duration.ZERO,
            Duration.ofDays(1),
            "Age at which the registry snapshot is brought up to date, at least five times its build time. 0"
                    + " rebuilds it for every query.");

    public static final Setting<Long> COPY_BYTES = Setting.longBytes(
            "sparql.copy-bytes",
            "256MiB",
            65_536,
            "Approximate memory for the snapshot. Queries fail on a larger registry. Unless set, at most its"
                    + " share of the cache budget.");

    public static final Setting<Integer> ONTOLOGY_TRIPLES = Setting.count(
            "sparql.ontology-triples", 500_000, 0, 100_000_000, "Ontology triples kept as queryable graphs.");

    static final List<Setting<?>> ALL = List.of(
            ENABLED,
            TIME,
            QUERIES,
            QUEUED_QUERIES,
            QUERY_BYTES,
            ROWS,
            ANSWER_BYTES,
            ROWS_HELD,
            COPY_AGE,
            COPY_BYTES,
            ONTOLOGY_TRIPLES);

    private SparqlSettings() {}

    /** Returns empty if SPARQL is disabled. */
    public static Optional<SparqlTerms> read(Settings settings) {
        SparqlTerms config = new SparqlTerms(
                settings.get(TIME),
                settings.get(QUERIES),
                settings.get(QUEUED_QUERIES),
                settings.get(QUERY_BYTES),
                settings.get(ROWS),
                settings.get(ANSWER_BYTES),
                settings.get(ROWS_HELD),
                settings.get(COPY_AGE),
                settings.within(COPY_BYTES, CacheBudget.SPARQL_SNAPSHOTS.bytesMax()),
                settings.get(ONTOLOGY_TRIPLES));
        return settings.get(ENABLED) ? Optional.of(config) : Optional.empty();
    }
}
