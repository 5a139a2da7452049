// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers;

import io.tagbahn.model.Selector;
import io.tagbahn.model.TagPattern;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import io.tagbahn.server.inference.MeaningSince;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** Estimates the heap that the parts of a row take, with compressed references. Each includes its entry in a hash table. */
public final class Footprint {

    private static final int ENTRY = 44;

    private static final int ROW = ENTRY + 64 + 4;
    private static final int INDEX_ENTRY = ENTRY + 96;
    static final int ADDRESS = 56;

    private Footprint() {}

    /** Returns the size of a row that shares nothing with others. */
    public static long of(RecordedLookup lookup) {
        return ofRow(lookup.query()) + of(lookup.caller()) + of(lookup.query().key()) + of(lookup.lastFound());
    }

    /** Returns the size of what a row never shares. */
    static long ofRow(RecordedQuery query) {
        if (!(query instanceof RecordedQuery.Inferred inferred)) {
            return ROW;
        }
        SelectionReport report = inferred.report();
        return ROW
                + of(report.question())
                + texts(report.tags())
                + texts(report.terms())
                + report.patterns().alternatives().stream()
                        .mapToLong(Footprint::texts)
                        .sum()
                + 28L * report.judged().words().size();
    }

    private static long of(SelectionReport.Question question) {
        return 400 + of(question.text()) + of(question.values());
    }

    static long of(CallerIdentity caller) {
        return ENTRY
                + 48
                + of(caller.name())
                + (caller.since().equals(MeaningSince.EVER) ? 0 : 24)
                + (caller.address() == null ? 0 : ADDRESS);
    }

    /** Includes the {@link Topic} and its entry in the {@link RowIndex}. */
    static long of(RecordedQuery query) {
        if (query instanceof RecordedQuery.AtPort named) {
            return 24 + of(named.port()) + of(named.base());
        }
        long bytes = INDEX_ENTRY
                + ENTRY
                + 40
                + 24
                + texts(query.terms())
                + 20
                + 4L * query.terms().size();
        Selector selector = query.selector();
        if (query instanceof RecordedQuery.Compound) {
            bytes += 320;
        } else if (query instanceof RecordedQuery.Inferred inferred) {
            bytes += of(inferred.report().question());
        } else if (query instanceof RecordedQuery.Semantic semantic) {
            bytes += semantic.query().pattern() instanceof TagPattern.Name ? 24 : 240;
        } else if (query instanceof RecordedQuery.ConsulName consul) {
            bytes += texts(consul.tags())
                    + consul.filter()
                            .map(filter -> 48 + of(filter.expression()) + texts(filter.nodeMeta()))
                            .orElse(0L);
        }
        if (!selector.isNone()) {
            Map<String, String> conditions = selector.where().conditions();
            bytes += 200
                    + 40L * conditions.size()
                    + texts(conditions.keySet())
                    + texts(conditions.values())
                    + 2 * texts(selector.entries());
        }
        return bytes;
    }

    static long of(List<String> services) {
        return ENTRY + texts(services);
    }

    private static long texts(Collection<String> texts) {
        return 20 + texts.stream().mapToLong(text -> 4 + of(text)).sum();
    }

    private static long of(String text) {
        int bytesPerChar = 1;
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xFF) {
                bytesPerChar = 2;
                break;
            }
        }
        return text.isEmpty() ? 0 : 40 + ((long) bytesPerChar * text.length() + 7) / 8 * 8;
    }
}
