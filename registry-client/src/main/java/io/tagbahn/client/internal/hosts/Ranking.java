// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.hosts;

import io.tagbahn.client.ProviderRow;
import io.tagbahn.client.SemanticMatch;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What a selector's answer means for calls, beyond the list of the selected hosts.
 *
 * @param limit how many providers may have executed one call
 * @param providers the provider of each selected host and backup; its versions count as one
 * @param backups tiers of hosts, best first. A tier gets a call only if no better host can take it
 * @param rows the row of each selected host and backup
 */
public record Ranking(
        int limit, Map<InstanceId, String> providers, List<List<Instance>> backups, Map<InstanceId, Offered> rows) {

    /** A row with its tag, so that rankings differ if a host has the same row in another version of its description. */
    public record Offered(String tag, ProviderRow row) {}

    /** The ranking of any target but a selector. */
    public static final Ranking NONE = new Ranking(Integer.MAX_VALUE, Map.of(), List.of());

    /** Creates a ranking without rows. */
    public Ranking(int limit, Map<InstanceId, String> providers, List<List<Instance>> backups) {
        this(limit, providers, backups, Map.of());
    }

    public boolean hasLimit() {
        return limit < Integer.MAX_VALUE;
    }

    public ProviderRow rowOf(Instance host) {
        Offered offered = rows.get(host.id());
        return offered == null ? ProviderRow.NONE : offered.row();
    }

    /** Returns this ranking with the rows of further hosts. A host under several matches gets the row of the first. */
    public Ranking withRowsOf(List<SemanticMatch> matches) {
        Map<InstanceId, Offered> all = new HashMap<>(rows);
        matches.forEach(match ->
                match.instances().forEach(host -> all.putIfAbsent(host.id(), new Offered(match.tag(), match.row()))));
        return new Ranking(limit, providers, backups, all);
    }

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
                        .toList(),
                rows);
    }
}
