// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.model.Tag;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Finds the plain names among the entries of all namespaces. They are usually few beside the IRIs and statements. */
public final class NameEntries {

    private static final String LAST_CHARACTER = Character.toString(Character.MAX_CODE_POINT);

    private NameEntries() {}

    public static boolean isName(String key) {
        try {
            return key.indexOf('<') < 0
                    && (key.indexOf(':') < 0 || Tag.parse(StoreKeys.plain(key)) instanceof ServiceName);
        } catch (InvalidArgument e) {
            return false;
        }
    }

    /** Visits the names after a given key in order, until the visitor returns false. It skips statements and URLs unread. */
    public static void visit(RegistrationStore store, Optional<String> after, Predicate<String> visitor) {
        List<String> starts = new ArrayList<>(List.of(after.orElse("")));
        while (!starts.isEmpty()) {
            store.visitEntries("", Optional.of(starts.remove(0)), key -> {
                if (isName(key)) {
                    return visitor.test(key);
                }
                prefixWithoutNames(key)
                        .map(prefix -> prefix + LAST_CHARACTER)
                        .filter(end -> Utf8.compare(end, key) > 0)
                        .ifPresent(starts::add);
                return starts.isEmpty();
            });
        }
    }

    /** Returns a prefix of a tag's key with which no name starts, if there is one. */
    private static Optional<String> prefixWithoutNames(String key) {
        int bracket = key.indexOf('<');
        if (bracket >= 0) {
            return Optional.of(key.substring(0, bracket + 1));
        }
        int colon = key.indexOf(':');
        return key.startsWith("://", colon) ? Optional.of(key.substring(0, colon) + "://") : Optional.empty();
    }
}
