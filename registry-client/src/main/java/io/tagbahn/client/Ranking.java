// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.annotation.Internal;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What a selector's {@code LIMIT} means for calls, beyond the list of the selected hosts.
 *
 * @param limit how many providers may have executed one call
 * @param providers the provider of each selected host and backup; its versions count as one
 * @param backups tiers of hosts, best first. A tier gets a call only if no better host can take it
 * @hidden
 */
@Internal
public record Ranking(int limit, Map<InstanceId, String> providers, List<List<Instance>> backups) {

    /** The ranking of any target without a limit. */
    public static final Ranking NONE = new Ranking(Integer.MAX_VALUE, Map.of(), List.of());

    /** Returns the provider of a host. The service stands in for it if the host is only retained, or comes from an old cache file. */
    public String providerOf(Instance host) {
        return providers.getOrDefault(host.id(), host.serviceName().value());
    }

    /** Returns the hosts of a list that are no backups. After an outage, a list also has the best confirmed provider, which is one. */
    public List<Instance> withoutBackups(List<Instance> hosts) {
        if (backups.isEmpty()) {
            return hosts;
        }
        Set<InstanceId> ids =
                backups.stream().flatMap(List::stream).map(Instance::id).collect(Collectors.toSet());
        return hosts.stream().filter(host -> !ids.contains(host.id())).toList();
    }

    /** Returns this ranking with only some of its backups. */
    public Ranking filter(Predicate<Instance> keeps) {
        return new Ranking(
                limit,
                providers,
                backups.stream()
                        .map(tier -> tier.stream().filter(keeps).toList())
                        .filter(tier -> !tier.isEmpty())
                        .toList());
    }
}
