// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.listing;

import io.tagbahn.model.Namespace;
import io.tagbahn.server.store.Utf8;
import io.tagbahn.text.Sha256;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;

/**
 * Remembers how far the hidden entries after a {@link CatalogToken} extend, so that a reader can pass them in several requests.
 * The token cannot hold that position, because it would reveal a hidden entry. A node that does not know a range reads it again.
 * Thread-safe.
 */
final class HiddenRanges {

    private static final int RANGES_MAX = 2_000;

    private record Key(Namespace namespace, Optional<CatalogView.Filter> filter, String tokenHash) {}

    private final Map<Key, String> ends = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Key, String> eldest) {
            return size() > RANGES_MAX;
        }
    };

    /** Returns the entry up to which everything after the token is known to be hidden. */
    synchronized Optional<String> end(Namespace namespace, CatalogView view, CatalogToken token) {
        return Optional.ofNullable(ends.get(key(namespace, view, token)));
    }

    synchronized void extend(Namespace namespace, CatalogView view, CatalogToken token, String end) {
        ends.merge(key(namespace, view, token), end, BinaryOperator.maxBy(Utf8.ORDER));
    }

    private static Key key(Namespace namespace, CatalogView view, CatalogToken token) {
        return new Key(namespace, view.filter(), Sha256.of(token.encode(view)));
    }
}
