// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.internal.hosts.Ranking;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Where one call may go after its failed attempts.
 *
 * @param executors the providers that may have executed the call
 * @param refusers the hosts that were unreachable, or have rejected the call under a selector's limit. They no longer hold it back from a backup
 * @param barred the hosts to which the call does not return
 */
record Failover(Set<String> executors, Set<TrackedHost> refusers, Set<TrackedHost> barred) {

    static final Failover NONE = new Failover(Set.of(), Set.of(), Set.of());

    /** After this many refusals, a call skips the other hosts of the same priority. That bounds the load on an overloaded provider. */
    static final int REFUSALS_MAX = 16;

    /** @param hosts the set from which the host was chosen */
    Failover after(FailureKind kind, HostPicker.Chosen chosen, HostSet hosts) {
        if (kind == FailureKind.HOST_FAILED) {
            Set<String> more = new HashSet<>(executors);
            more.add(hosts.ranking().providerOf(chosen.host().instance()));
            return new Failover(more, refusers, barred);
        }
        if (kind != FailureKind.NOT_SENT && !hosts.ranking().hasLimit()) {
            return this;
        }
        Set<TrackedHost> more = new HashSet<>(refusers);
        more.add(chosen.host());
        List<TrackedHost> peers = more.size() < REFUSALS_MAX
                ? List.of()
                : hosts.at(chosen.priority()).members();
        if (peers.stream().filter(more::contains).count() >= REFUSALS_MAX) {
            more.addAll(peers);
        }
        return new Failover(executors, more, barred);
    }

    /** Without backups, refusals extend a call only so that it can reach the hosts that it has not tried. */
    Failover withoutReturns(List<TrackedHost> tried) {
        return new Failover(executors, refusers, Set.copyOf(tried));
    }

    /** A call that is idempotent at one provider is not idempotent across two, so the limit also bounds its executors. */
    boolean permits(TrackedHost host, Ranking ranking) {
        return !barred.contains(host)
                && (executors.size() < ranking.limit() || executors.contains(ranking.providerOf(host.instance())));
    }
}
