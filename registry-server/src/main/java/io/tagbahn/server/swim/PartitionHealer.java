// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.MemberState;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Heals partitions by probing dead members in rotation and contacting the seeds again. Also discards dead members after
 * their retention time and persists member addresses for the next start.
 */
final class PartitionHealer {

    /** A member that is alone looks up the seeds this many times as often. */
    private static final int ALONE_SPEEDUP = 6;

    private static final int PERSISTED_PEERS_MAX = 64;
    private static final long PERSIST_INTERVAL_NANOS = 1_000_000_000L;

    private final HealConfig config;
    private final LocalMember self;
    private final MemberTable table;
    private final MembershipRules rules;
    private final Outbox outbox;
    private final PendingWork pending;
    private final List<String> seeds;
    private final RandomGenerator random;
    private int nextDead;
    private long peersVersion;
    private long probeAtNanos = Long.MAX_VALUE;
    private long seedsAtNanos = Long.MAX_VALUE;
    private long peersAtNanos = Long.MAX_VALUE;

    PartitionHealer(
            HealConfig config,
            LocalMember self,
            MemberTable table,
            MembershipRules rules,
            Outbox outbox,
            PendingWork pending,
            List<String> seeds,
            RandomGenerator random) {
        this.config = config;
        this.self = self;
        this.table = table;
        this.rules = rules;
        this.outbox = outbox;
        this.pending = pending;
        this.seeds = List.copyOf(seeds);
        this.random = random;
    }

    void begin(long nowNanos) {
        probeAtNanos = nowNanos + random.nextLong(config.interval().toNanos());
        seedsAtNanos = nowNanos + config.seedInterval().toNanos() / ALONE_SPEEDUP;
        peersAtNanos = nowNanos + PERSIST_INTERVAL_NANOS;
    }

    void tick(long nowNanos) {
        if (nowNanos >= probeAtNanos) {
            probeAtNanos = nowNanos + config.interval().toNanos();
            forget(nowNanos);
            probeDead();
        }
        if (nowNanos >= seedsAtNanos) {
            long interval = config.seedInterval().toNanos() / (table.liveCount() == 0 ? ALONE_SPEEDUP : 1);
            seedsAtNanos = nowNanos + interval / 2 + random.nextLong(interval / 2);
            if (!seeds.isEmpty()) {
                outbox.add(new Effect.ResolveSeeds(seeds));
            }
        }
        // Persist the first peers at once. A node that is killed before it has saved any would start a new cluster on
        // restart.
        if (nowNanos >= peersAtNanos || (peersVersion == 0 && table.liveCount() > 0)) {
            peersAtNanos = nowNanos + PERSIST_INTERVAL_NANOS;
            persistPeers();
        }
    }

    private void forget(long nowNanos) {
        for (MemberEntry entry : table.gone()) {
            if (!entry.forgotten
                    && nowNanos - entry.sinceNanos >= config.shown().toNanos()) {
                rules.forget(entry);
            }
        }
        table.forgetGone(nowNanos - config.remembered().toNanos());
    }

    /**
     * Probes the most recently dead member every round and the others in rotation. Members that left are not probed.
     */
    private void probeDead() {
        List<MemberEntry> dead = new ArrayList<>();
        for (MemberEntry entry : table.gone()) {
            if (entry.state == MemberState.DEAD) {
                dead.add(entry);
            }
        }
        for (int i = 0; i < Math.min(config.probes(), dead.size()); i++) {
            MemberEntry entry = dead.get(i == 0 ? dead.size() - 1 : nextDead++ % dead.size());
            // The ping carries the death claim, so a member that is alive refutes it and rejoins.
            outbox.send(
                    entry.address(), new Message.Ping(random.nextLong() >>> 16, entry.id()), entry.claim(self.id()));
        }
    }

    /** Starts an exchange with a seed that is not a live member, as it may be on the other side of a partition. */
    void seedsResolved(List<HostPort> addresses) {
        List<HostPort> unknown = new ArrayList<>(addresses);
        unknown.removeIf(address ->
                address.equals(self.node().gossip()) || table.liveAt(address).isPresent());
        if (!unknown.isEmpty()) {
            pending.exchange(unknown.get(random.nextInt(unknown.size())));
        }
    }

    private void persistPeers() {
        if (rules.version() == peersVersion || table.liveCount() == 0) {
            return; // An empty list must not overwrite the addresses of a cluster that is only unreachable.
        }
        peersVersion = rules.version();
        List<MemberEntry> peers = new ArrayList<>(table.live());
        Shuffle.shuffle(peers, random);
        outbox.add(new Effect.PersistPeers(peers.stream()
                .limit(PERSISTED_PEERS_MAX)
                .map(MemberEntry::address)
                .toList()));
    }

    long nextNanos() {
        return Math.min(probeAtNanos, Math.min(seedsAtNanos, peersAtNanos));
    }
}
