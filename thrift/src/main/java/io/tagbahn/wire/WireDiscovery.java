// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.wire;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Freshness;
import io.tagbahn.model.Instance;
import io.tagbahn.model.NamesPage;
import io.tagbahn.model.TagPeers;
import io.tagbahn.thrift.ServiceNamesResult;
import io.tagbahn.thrift.TagDiscoveryResult;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Maps discovery results and pages of names to and from their Thrift types. */
public final class WireDiscovery {

    private WireDiscovery() {}

    /** Returns null, which leaves the optional field unset, for a result that is not degraded. */
    public static io.tagbahn.thrift.@Nullable DegradedReason toWire(DegradedReason reason) {
        return switch (reason) {
            case NONE -> null;
            case EXPIRY_PAUSED -> io.tagbahn.thrift.DegradedReason.EXPIRY_PAUSED;
            case INCOMPLETE -> io.tagbahn.thrift.DegradedReason.INCOMPLETE;
        };
    }

    /** @param reason null if an older node sent none, or a newer node sent an unknown one */
    public static DegradedReason fromWire(boolean degraded, io.tagbahn.thrift.@Nullable DegradedReason reason) {
        return degraded && reason == io.tagbahn.thrift.DegradedReason.EXPIRY_PAUSED
                ? DegradedReason.EXPIRY_PAUSED
                : DegradedReason.assumed(degraded);
    }

    public static TagPeers fromWire(TagDiscoveryResult wire) {
        Map<String, List<Instance>> instances = new HashMap<>();
        wire.getPeers().forEach((tag, peers) -> instances.put(tag, WireInstance.fromPeers(peers)));
        return new TagPeers(instances, fromWire(wire.isDegraded(), wire.getDegradedReason()), Freshness.NOW);
    }

    public static ServiceNamesResult toWire(NamesPage page) {
        ServiceNamesResult wire = new ServiceNamesResult(page.names());
        page.nextCursor().ifPresent(wire::setNextCursor);
        if (page.degraded()) {
            wire.setDegraded(true).setDegradedReason(toWire(page.degradedReason()));
        }
        return wire;
    }

    public static NamesPage fromWire(ServiceNamesResult wire) {
        return new NamesPage(
                wire.getServiceNames(),
                Optional.ofNullable(wire.getNextCursor()),
                fromWire(wire.isDegraded(), wire.getDegradedReason()));
    }
}
