// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.config;

import io.tagbahn.server.edge.sparql.SparqlTerms;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** How the settings say what queries in SPARQL may cost. */
public final class SparqlSettings {

    private static final Duration DAY = Duration.ofDays(1);

    static final List<Setting> SETTINGS = List.of(
            Setting.text(
                    "sparql.enabled", "true", "Whether the HTTP port answers queries in SPARQL; `true` or `false`."),
            Setting.duration(
                    "sparql.time",
                    "10s",
                    Duration.ofMillis(10),
                    Duration.ofMinutes(10),
                    "How long one query may take; what takes longer is refused."),
            Setting.count(
                    "sparql.queries", 2, 1, 64, "Queries that are answered at once, each by a thread of its own."),
            Setting.count("sparql.queued-queries", 16, 0, 10_000, "Queries that may wait for them; more are refused."),
            Setting.bytes("sparql.query-bytes", "64KiB", 256, 1 << 24, "Bytes of the text of one query."),
            Setting.count("sparql.rows", 100_000, 1, 10_000_000, "Rows, or triples, of one answer; more are refused."),
            Setting.bytes("sparql.answer-bytes", "16MB", 1_024, 1 << 30, "Bytes of one answer; more are refused."),
            Setting.count(
                    "sparql.rows-held",
                    200_000,
                    1,
                    100_000_000,
                    "Rows that one query may sort, group, join or tell apart in memory."),
            Setting.duration(
                    "sparql.copy-age",
                    "2s",
                    Duration.ZERO,
                    DAY,
                    "How old the copy of the registry may be that queries are answered from. Five times as long as it took"
                            + " to read, where that is more; 0 reads for every query."),
            Setting.bytes(
                    "sparql.copy-bytes",
                    "256MiB",
                    65_536,
                    1L << 40,
                    "Memory for that copy, about; queries of a larger registry are refused."),
            Setting.count(
                    "sparql.ontology-triples",
                    500_000,
                    0,
                    100_000_000,
                    "Triples of ontologies that are kept to be queried as graphs."),
            Setting.count(
                    "sparql.duty-percent",
                    25,
                    1,
                    100,
                    "The share of time that a thread works on a query; for the rest of it, it leaves the processor to"
                            + " others."),
            Setting.count(
                    "sparql.busy-duty-percent",
                    3,
                    1,
                    100,
                    "The same, where it is less, for a query that has worked for 50 ms while the node answers 100 lookups"
                            + " a second or more over Thrift. Until then it gets five times that."));

    private SparqlSettings() {}

    /** Absent where none are answered. */
    public static Optional<SparqlTerms> of(Settings settings) {
        SparqlTerms terms = new SparqlTerms(
                settings.duration("sparql.time"),
                settings.count("sparql.queries"),
                settings.count("sparql.queued-queries"),
                settings.count("sparql.query-bytes"),
                settings.count("sparql.rows"),
                settings.count("sparql.answer-bytes"),
                settings.count("sparql.rows-held"),
                settings.duration("sparql.copy-age"),
                settings.number("sparql.copy-bytes"),
                settings.count("sparql.ontology-triples"));
        return settings.isTrue("sparql.enabled") ? Optional.of(terms) : Optional.empty();
    }
}
