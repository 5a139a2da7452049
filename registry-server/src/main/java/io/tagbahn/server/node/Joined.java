// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.model.NotReady;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.admission.cluster.Quotas;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.watch.WatchHub;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What a node has only once it has found its cluster; it answers calls before, and says that it isn't ready. */
final class Joined {

    private volatile String noPart = "";
    private volatile @Nullable MemberPort memberPort;
    private volatile @Nullable Cluster cluster;
    private volatile @Nullable WatchHub watches;
    private volatile @Nullable Quotas quotas;

    /** The node takes no part in a cluster of several. */
    void takesNoPart(String why) {
        noPart = why;
    }

    void at(MemberPort port) {
        memberPort = port;
    }

    void limitedBy(Quotas limits) {
        quotas = limits;
    }

    void to(Cluster found) {
        cluster = found;
    }

    void watchedBy(WatchHub hub) {
        watches = hub;
    }

    /** @throws Unauthorized where the node takes no part in a cluster */
    MemberPort memberPort() {
        MemberPort port = memberPort;
        if (port == null && !noPart.isEmpty()) {
            throw new Unauthorized("this node takes no part in a cluster: " + noPart);
        }
        return found(port);
    }

    Cluster cluster() {
        return found(cluster);
    }

    WatchHub watches() {
        return found(watches);
    }

    private static <T> T found(@Nullable T part) {
        if (part == null) {
            throw new NotReady("the node is starting", Optional.empty());
        }
        return part;
    }

    Optional<MemberPort> presentMemberPort() {
        return Optional.ofNullable(memberPort);
    }

    Optional<Cluster> presentCluster() {
        return Optional.ofNullable(cluster);
    }

    Optional<WatchHub> presentWatches() {
        return Optional.ofNullable(watches);
    }

    boolean hasQuota(String caller) {
        Quotas limits = quotas;
        return limits == null || limits.take(caller);
    }

    boolean othersHaveRoom() {
        Cluster found = cluster;
        return found != null && !found.isAlone();
    }
}
