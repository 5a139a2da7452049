// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The result of a lookup by tags.
 *
 * @param instances the live instances by tag, spelled as in the request; tags without live instances are omitted
 * @param degraded whether the result may be incomplete or stale
 * @param freshness the age of the result
 * @param degradedReason why the result is degraded, or {@code NONE}
 */
public record TagPeers(
        Map<String, List<Instance>> instances, boolean degraded, Freshness freshness, DegradedReason degradedReason)
        implements Degradable {

    public TagPeers {
        instances = Map.copyOf(instances);
        degradedReason.checkFlag(degraded);
    }

    public TagPeers(Map<String, List<Instance>> instances, DegradedReason degradedReason, Freshness freshness) {
        this(instances, degradedReason.isDegraded(), freshness, degradedReason);
    }

    /** Creates a result that, if it is degraded, may be incomplete. */
    public TagPeers(Map<String, List<Instance>> instances, boolean degraded, Freshness freshness) {
        this(instances, DegradedReason.assumed(degraded), freshness);
    }

    /** Creates a result that was fetched for this call. */
    public TagPeers(Map<String, List<Instance>> instances, boolean degraded) {
        this(instances, degraded, Freshness.NOW);
    }

    /** Returns the instances of all tags, each once, in no particular order. */
    public List<Instance> allInstances() {
        Map<InstanceId, Instance> byId = new LinkedHashMap<>();
        instances.values().forEach(tagged -> tagged.forEach(instance -> byId.putIfAbsent(instance.id(), instance)));
        return List.copyOf(byId.values());
    }
}
