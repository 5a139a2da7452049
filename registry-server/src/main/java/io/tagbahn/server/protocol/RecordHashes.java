// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.Host;
import io.tagbahn.model.Instance;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The hash codes by which a {@link RecordFilter} or a {@link Grouping} selects a record. A home keeps them in one array for each record, so
 * that a scan rejects a record without reading its strings, each of which would be a cache miss.
 */
public final class RecordHashes {
    private static final int HOST = 0;
    private static final int ID = 1;
    private static final int SERVICE = 2;

    /** Holds the index at which the entries end and the classes begin. */
    private static final int ENTRIES_END = 3;

    private static final int FIRST_ENTRY = 4;

    private RecordHashes() {}

    /** @param keys the store keys of the instance's service name and tags */
    public static int[] of(Instance stored, List<String> keys) {
        int[] hashes = new int[FIRST_ENTRY + 2 * keys.size()];
        int nextEntry = FIRST_ENTRY;
        int nextClass = FIRST_ENTRY + keys.size();
        hashes[HOST] = ofHost(stored.host());
        hashes[ID] = stored.id().value().hashCode();
        hashes[SERVICE] = ofService(stored.serviceName().value());
        hashes[ENTRIES_END] = nextClass;
        int start = StatementText.start(stored);
        for (String key : keys) {
            hashes[nextEntry++] = key.hashCode();
            Optional<String> type =
                    StatementText.isStatement(key, start) ? StatementText.classOf(key, start) : Optional.empty();
            if (type.isPresent()) {
                hashes[nextClass++] = type.get().hashCode();
            }
        }
        return Arrays.copyOf(hashes, nextClass);
    }

    public static int ofHost(Host host) {
        return host.toString().hashCode();
    }

    public static int ofAddress(int hostHash, int port) {
        return 31 * hostHash + port;
    }

    static int ofService(String name) {
        return name.toLowerCase(Locale.ROOT).hashCode();
    }

    public static int host(int[] hashes) {
        return hashes[HOST];
    }

    /** Returns true if a record meets any of a filter's conditions, other than its terms. */
    static boolean meet(int[] hashes, RecordFilter filter) {
        return containsAny(filter.ids(), hashes, ID, ID + 1)
                || containsAny(filter.services(), hashes, SERVICE, SERVICE + 1)
                || containsAny(filter.entries(), hashes, FIRST_ENTRY, hashes[ENTRIES_END])
                || containsAny(filter.classes(), hashes, hashes[ENTRIES_END], hashes.length);
    }

    private static boolean containsAny(HashCodes wanted, int[] hashes, int from, int to) {
        if (wanted.isEmpty()) {
            return false;
        }
        for (int i = from; i < to; i++) {
            if (wanted.contains(hashes[i])) {
                return true;
            }
        }
        return false;
    }
}
