// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.listing;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.NamesPage;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.limits.ServiceLimits;
import io.tagbahn.server.store.Utf8;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Collects the entries that the caller may read, until the page reaches its count or size limit. */
public final class PageBuilder implements Predicate<String> {
    /** A page that is not empty ends after skipping this many entries that a limited token may not read. */
    private static final int HIDDEN_PER_PAGE_MAX = 10_000;

    private final List<String> names = new ArrayList<>();
    private final int limit;
    private final Predicate<String> visible;
    private int bytesLeft;
    private int hidden;
    private Optional<String> last = Optional.empty();
    private boolean more;

    public PageBuilder(int limit, int bytesMax, Predicate<String> visible) {
        this.limit = limit;
        this.bytesLeft = bytesMax;
        this.visible = visible;
    }

    @Override
    public boolean test(String key) {
        String entry = StoreKeys.plain(key);
        if (!visible.test(entry)) {
            // Callers can decode a cursor, so a page cannot end before it has a visible entry to continue from.
            more = !names.isEmpty() && ++hidden > HIDDEN_PER_PAGE_MAX;
            return !more;
        }
        bytesLeft -= Utf8.length(entry) + ServiceLimits.HEADER_BYTES;
        more = names.size() == limit || bytesLeft < 0;
        if (!more) {
            names.add(entry);
            last = Optional.of(entry);
        }
        return !more;
    }

    /** Returns true if all entries so far were hidden and the page accepts more. */
    public boolean needsFirstEntry() {
        return names.isEmpty() && !more;
    }

    public NamesPage build(boolean moreElsewhere, DegradedReason reason) {
        Optional<String> next =
                more || moreElsewhere ? last.map(entry -> new NamesCursor(entry).encode()) : Optional.empty();
        return new NamesPage(names, next, reason);
    }
}
