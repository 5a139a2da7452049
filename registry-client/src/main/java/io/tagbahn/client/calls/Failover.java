// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.client.Ranking;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Where one call under a selector's limit may go after its failed attempts.
 *
 * @param executors the providers that may have executed the call
 * @param refusers the hosts that were unreachable or have rejected the call, and so no longer hold it back from a backup
 */
record Failover(Set<String> executors, Set<TrackedHost> refusers) {

    static final Failover NONE = new Failover(Set.of(), Set.of());

    /** After this many refusals, a call skips the other hosts of the same priority. That bounds the load on an overloaded provider. */
    static final int REFUSALS_MAX = 16;

    /** @param hosts the set from which the host was chosen */
    Failover after(FailureKind kind, HostPicker.Chosen chosen, HostSet hosts) {
        if (kind == FailureKind.HOST_FAILED) {
            Set<String> more = new HashSet<>(executors);
            more.add(hosts.ranking().providerOf(chosen.host().instance()));
            return new Failover(more, refusers);
        }
        if (hosts.backups().isEmpty()) {
            return this;
        }
        Set<TrackedHost> more = new HashSet<>(refusers);
        more.add(chosen.host());
        List<TrackedHost> peers = hosts.at(chosen.priority()).members();
        if (peers.stream().filter(more::contains).count() >= REFUSALS_MAX) {
            more.addAll(peers);
        }
        return new Failover(executors, more);
    }

    /** A call that is idempotent at one provider is not idempotent across two, so the limit also bounds its executors. */
    boolean permits(TrackedHost host, Ranking ranking) {
        return executors.size() < ranking.limit() || executors.contains(ranking.providerOf(host.instance()));
    }
}
