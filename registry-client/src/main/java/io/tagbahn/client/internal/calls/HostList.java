// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.internal.hosts.Ranking;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The hosts of a target that should get calls.
 *
 * @param isComplete false if some hosts may be missing
 * @param retained how many of the hosts the registry no longer lists
 * @param preferred how strongly a query prefers each host, which counts before its distance
 */
public record HostList(
        List<Instance> hosts, boolean isComplete, int retained, Ranking ranking, Map<InstanceId, Integer> preferred) {
    static HostList of(List<Instance> hosts, Ranking ranking) {
        return new HostList(hosts, /* isComplete= */ true, 0, ranking, Map.of());
    }

    /** Returns some of the hosts and backups, for calls that do not wait for a complete list. */
    HostList usable(Predicate<Instance> isUsable) {
        if (isComplete
                && hosts.stream().allMatch(isUsable)
                && ranking.backups().stream().allMatch(tier -> tier.stream().allMatch(isUsable))) {
            return this;
        }
        return new HostList(
                hosts.stream().filter(isUsable).toList(), true, retained, ranking.filter(isUsable), preferred);
    }
}
