// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.MemberState;
import io.tagbahn.server.swim.ClusterStamp.Stage;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Agrees on a cluster id, and keeps clusters with different ids apart.
 *
 * <p>Every node starts with its persisted id or a random one. A message with another id is processed only if the
 * receiver {@linkplain ClusterStamp#yieldsTo yields} and adopts that id. Messages without an id come from an older
 * release and are always processed.
 *
 * <p>Two established ids never merge, so establishing two in one cluster would split it for good. A node therefore
 * establishes its id only when it holds data, every live member has sent that same id, and no seed or former member
 * that might have another id is missing.
 */
final class ClusterIdentity {

    /** Time in which a cluster finds a member that restarted without its disk, even if clients wrote to it first. */
    private static final Duration YOUTH = Duration.ofSeconds(5);

    /** Longest wait for missing nodes, which may have been retired. A node that is alone waits forever. */
    private static final Duration MISSING_WAIT_MAX = Duration.ofHours(1);

    private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

    private static final Logger log = LoggerFactory.getLogger(ClusterIdentity.class);

    private final LocalMember self;
    private final MemberTable table;
    private final Contacts contacts;
    private final Outbox outbox;
    private final PendingWork pending;
    private final Counters counters;
    private Optional<ClusterId> persisted;
    private long adoptedNanos;
    private long dataSinceNanos = Long.MAX_VALUE;
    private long logAtNanos;

    ClusterIdentity(
            LocalMember self,
            MemberTable table,
            Contacts contacts,
            Outbox outbox,
            PendingWork pending,
            Counters counters) {
        this.self = self;
        this.table = table;
        this.contacts = contacts;
        this.outbox = outbox;
        this.pending = pending;
        this.counters = counters;
        this.persisted =
                Optional.of(self.stamp()).filter(ClusterStamp::isPersistent).map(ClusterStamp::id);
    }

    /** Returns whether a message may be processed, adopting its cluster id if this node must yield. */
    boolean admits(Optional<ClusterStamp> stamp, HostPort from, long nowNanos) {
        if (stamp.isEmpty() || self.phase() == LocalMember.Phase.STOPPED) {
            return true;
        }
        ClusterStamp ours = self.stamp();
        ClusterStamp theirs = stamp.get();
        if (theirs.id().equals(ours.id())) {
            if (theirs.stage().compareTo(ours.stage()) > 0) {
                self.stamp(theirs.id(), theirs.stage());
            }
            return true;
        }
        if (ours.yieldsTo(theirs)) {
            if (dataSinceNanos != Long.MAX_VALUE) {
                log.info("merging with cluster {} at {}; this node had not established an id", theirs.id(), from);
            }
            adoptedNanos = nowNanos;
            change(theirs.id(), theirs.stage());
            return true;
        }
        if (theirs.stage() == Stage.ESTABLISHED) {
            reportForeign(theirs.id(), from, nowNanos);
        }
        return false;
    }

    /** Returns whether the sender of a rejected message would keep its id even if it learned this node's. */
    boolean isForeign(ClusterStamp theirs) {
        return !theirs.yieldsTo(self.stamp().withToMember(false));
    }

    /** Lets the sender of a rejected message learn this node's id, if it would adopt it. */
    void correct(Optional<ClusterStamp> rejected, HostPort sender) {
        if (rejected.filter(theirs -> !isForeign(theirs)).isPresent()) {
            pending.exchange(sender);
        }
    }

    private void reportForeign(ClusterId theirs, HostPort from, long nowNanos) {
        counters.increment(SwimCounter.FOREIGN_MESSAGES);
        if (nowNanos >= logAtNanos) {
            logAtNanos = nowNanos + LOG_INTERVAL.toNanos();
            log.error(
                    "not merging with the node at {}: it belongs to cluster {}, this node belongs to cluster {}, and "
                            + "both have held data. Check cluster.seeds. To move a node on purpose, stop it, delete "
                            + "the files cluster-id and peers from its data directory, and start it with seeds of "
                            + "the other cluster",
                    from,
                    theirs,
                    self.stamp().id());
        }
    }

    void onData(long nowNanos) {
        dataSinceNanos = Math.min(dataSinceNanos, nowNanos);
    }

    /** Advances the stage as far as possible. Call after every input. */
    void update(long nowNanos) {
        if (self.joining() || self.phase() == LocalMember.Phase.STOPPED) {
            return;
        }
        ClusterId id = self.stamp().id();
        if (self.stamp().stage() == Stage.PROPOSED) {
            adoptedNanos = nowNanos;
            self.stamp(id, Stage.PROVISIONAL);
        }
        boolean young = nowNanos - adoptedNanos < YOUTH.toNanos();
        if (self.stamp().stage() == Stage.PROVISIONAL && mayEstablish(nowNanos)) {
            change(id, young ? Stage.YOUNG : Stage.ESTABLISHED);
        } else if (self.stamp().stage() == Stage.YOUNG && !young) {
            self.stamp(id, Stage.ESTABLISHED);
        }
        if (self.stamp().isPersistent() && !persisted.equals(Optional.of(id))) {
            persisted = Optional.of(id);
            log.info("the cluster id is {}", id);
            outbox.add(new Effect.PersistClusterId(id));
        }
    }

    private boolean mayEstablish(long nowNanos) {
        if (nowNanos < dataSinceNanos || !table.live().stream().allMatch(this::agrees)) {
            return false;
        }
        if (table.liveCount() > 0 && nowNanos - dataSinceNanos >= MISSING_WAIT_MAX.toNanos()) {
            return true;
        }
        return contacts.allFound() && table.gone().stream().noneMatch(this::mayHaveAnotherId);
    }

    private boolean agrees(MemberEntry member) {
        return member.clusterId.equals(Optional.of(self.stamp().id()));
    }

    /** A member that seems dead may be running behind a partition, unless another member has its address. */
    private boolean mayHaveAnotherId(MemberEntry gone) {
        return gone.state == MemberState.DEAD
                && !agrees(gone)
                && !gone.address().equals(self.node().gossip())
                && table.liveAt(gone.address()).isEmpty();
    }

    /** Changes the stamp and sends it to the members, in datagrams that need no other content. */
    private void change(ClusterId id, Stage stage) {
        self.stamp(id, stage);
        table.sample(PushPull.NOTIFIED_DIRECTLY_MAX, entry -> true).forEach(entry -> outbox.send(entry.address()));
    }
}
