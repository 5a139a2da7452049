// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.config;

import io.tagbahn.server.changes.ChangeLogs;
import io.tagbahn.server.limits.CacheBudget;
import io.tagbahn.server.watch.WatchTerms;
import java.util.List;

/** The {@code watch.*} settings: limits of long polls and of the change log. */
public final class WatchSettings {

    public static final Setting<Integer> TARGETS =
            Setting.count("watch.targets", 20_000, 1, 100_000_000, "Distinct watched queries.");

    public static final Setting<Long> BYTES = Setting.longBytes(
            "watch.bytes",
            "64MiB",
            65_536,
            "Memory for watched queries and their results. Beyond it, new queries are rejected and results"
                    + " are not cached. Unless set, at most its share of the cache budget.");

    public static final Setting<Integer> READERS =
            Setting.count("watch.readers", 50_000, 1, 100_000_000, "Requests waiting for a change.");

    public static final Setting<Integer> CHANGES = Setting.count(
            "watch.changes",
            100_000,
            100,
            10_000_000,
            "Catalog changes retained until five minutes after the last reader. Readers further behind resume"
                    + " by digests, or start over.");

    public static final Setting<Long> CHANGE_BYTES = Setting.longBytes(
            "watch.change-bytes",
            "16MiB",
            65_536,
            "Memory for each of the three change logs. Unless set, at most its share of the cache budget.");

    static final List<Setting<?>> ALL = List.of(TARGETS, BYTES, READERS, CHANGES, CHANGE_BYTES);

    private WatchSettings() {}

    public static WatchTerms read(Settings settings) {
        return new WatchTerms(
                settings.get(TARGETS),
                settings.within(BYTES, CacheBudget.WATCHES.bytesMax()),
                settings.get(READERS),
                settings.get(CHANGES),
                settings.within(CHANGE_BYTES, CacheBudget.CHANGE_LOGS.bytesMax() / ChangeLogs.FULL_SIZE_LOGS));
    }
}
