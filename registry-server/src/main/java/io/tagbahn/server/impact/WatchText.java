// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.impact;

import io.tagbahn.model.Secrets;
import io.tagbahn.model.Where;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.watch.WatchTarget;

/** Spells out the query of a watch. */
final class WatchText {

    private static final int QUERY_CHARS_MAX = 1_000;

    private WatchText() {}

    /** Returns what a watch asks. */
    static RecordedQuery recorded(WatchTarget target) {
        if (target instanceof WatchTarget.Query query) {
            return new RecordedQuery.Compound(query.query());
        }
        if (target instanceof WatchTarget.Semantic semantic) {
            return new RecordedQuery.Semantic(semantic.query(), semantic.selector());
        }
        WatchTarget.Entries exact = (WatchTarget.Entries) target;
        return new RecordedQuery.Entries(exact.entries(), exact.where());
    }

    /** Returns the query in the notation of log lines, such as {@code all[payment] not[voucher]}. */
    static String query(WatchTarget target) {
        String text;
        if (target instanceof WatchTarget.Query query) {
            text = query.query().toString();
        } else if (target instanceof WatchTarget.Semantic semantic) {
            text = "concept" + target.terms() + conditions(semantic.selector().where());
        } else {
            WatchTarget.Entries exact = (WatchTarget.Entries) target;
            text = "tags" + exact.entries() + conditions(exact.where());
        }
        text = Secrets.redact(text);
        return text.codePointCount(0, text.length()) <= QUERY_CHARS_MAX
                ? text
                : text.substring(0, text.offsetByCodePoints(0, QUERY_CHARS_MAX)) + "…";
    }

    private static String conditions(Where where) {
        return where.conditions().isEmpty() ? "" : " where" + where.conditions().entrySet();
    }
}
