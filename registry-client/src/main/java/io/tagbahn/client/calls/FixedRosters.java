// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.Ranking;
import io.tagbahn.client.Watches;
import io.tagbahn.model.Instance;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The rosters of values that are not followed. They never change, and values with equal answers share one. They also keep their
 * hosts in the {@link HostPool}, so that breakers work although no value comes twice. Thread-safe.
 */
final class FixedRosters {

    private record Answer(List<Instance> selected, Ranking ranking) {}

    private static final class Kept {
        final HostRoster roster;
        long usedNanos;

        Kept(HostRoster roster) {
            this.roster = roster;
        }
    }

    private final CallerContext context;

    /** Least recently used first. */
    @GuardedBy("this")
    private final Map<Answer, Kept> byAnswer = new LinkedHashMap<>(16, 0.75f, true);

    FixedRosters(CallerContext context) {
        this.context = context;
    }

    synchronized HostRoster of(Watches.Selection selection) {
        Answer answer = new Answer(selection.answer().instances(), selection.ranking());
        Kept kept = byAnswer.get(answer);
        if (kept == null) {
            kept = new Kept(new HostRoster(context.config(), context.nanos(), context.counters(), context.pool()));
            kept.roster.ranking(answer.ranking());
            kept.roster.listed(answer.selected(), /* complete= */ true);
            makeRoom();
            byAnswer.put(answer, kept);
        }
        kept.usedNanos = context.nanos().getAsLong();
        return kept.roster;
    }

    @GuardedBy("this")
    private void makeRoom() {
        Iterator<Kept> oldest = byAnswer.values().iterator();
        while (ValueRosters.isFull(all())) {
            oldest.next().roster.close();
            oldest.remove();
        }
    }

    synchronized List<HostRoster> all() {
        return byAnswer.values().stream().map(kept -> kept.roster).toList();
    }

    synchronized List<HostRoster> usedWithin(Duration time) {
        long nowNanos = context.nanos().getAsLong();
        return byAnswer.values().stream()
                .filter(kept -> nowNanos - kept.usedNanos < time.toNanos())
                .map(kept -> kept.roster)
                .toList();
    }

    synchronized void close() {
        all().forEach(HostRoster::close);
        byAnswer.clear();
    }
}
