// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.MemberState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Heals partitions by probing dead members in rotation and contacting the seeds again. Also discards dead members after
 * their retention time and persists member addresses for the next start.
 */
final class PartitionHealer {

    /**
     * Longest delay between two lookups of a missing seed, per live member, so that the whole cluster tries about four
     * times a second. A seed that restarts without its disk answers as an empty cluster until it is found.
     */
    private static final long MISSING_SEED_NANOS = 500_000_000L;

    private static final int PERSISTED_PEERS_MAX = 64;
    private static final long PERSIST_INTERVAL_NANOS = 1_000_000_000L;

    private final HealConfig config;
    private final LocalMember self;
    private final MemberTable table;
    private final MembershipRules rules;
    private final Outbox outbox;
    private final PendingWork pending;
    private final Contacts contacts;
    private final RandomGenerator random;
    private int nextDead;
    private long peersVersion;
    private long probeAtNanos = Long.MAX_VALUE;
    private long seedsAtNanos = Long.MAX_VALUE;
    private long missingSeedsAtNanos;
    private long peersAtNanos = Long.MAX_VALUE;

    PartitionHealer(
            HealConfig config,
            LocalMember self,
            MemberTable table,
            MembershipRules rules,
            Outbox outbox,
            PendingWork pending,
            Contacts contacts,
            RandomGenerator random) {
        this.config = config;
        this.self = self;
        this.table = table;
        this.rules = rules;
        this.outbox = outbox;
        this.pending = pending;
        this.contacts = contacts;
        this.random = random;
    }

    void begin(long nowNanos) {
        probeAtNanos = nowNanos + random.nextLong(config.interval().toNanos());
        seedsAtNanos = nowNanos + config.seedInterval().toNanos();
        peersAtNanos = nowNanos + PERSIST_INTERVAL_NANOS;
    }

    void tick(long nowNanos) {
        if (nowNanos >= probeAtNanos) {
            probeAtNanos = nowNanos + config.interval().toNanos();
            forget(nowNanos);
            probeDead();
        }
        if (nowNanos >= seedsAtNanos) {
            long interval = config.seedInterval().toNanos();
            seedsAtNanos = nowNanos + interval / 2 + random.nextLong(interval / 2);
            resolve(contacts.seeds());
        }
        if (nowNanos >= missingSeedsAtNanos && !self.joining() && resolve(contacts.missingSeeds())) {
            long delayMax = Math.min(
                    MISSING_SEED_NANOS * rules.members(), config.seedInterval().toNanos());
            missingSeedsAtNanos = nowNanos + random.nextLong(delayMax);
        }
        // Persist the first peers at once. A node that is killed before it has saved any would start a new cluster on
        // restart.
        if (nowNanos >= peersAtNanos || (peersVersion == 0 && table.liveCount() > 0)) {
            peersAtNanos = nowNanos + PERSIST_INTERVAL_NANOS;
            persistPeers();
        }
    }

    /** Looks up seeds, and returns whether there were any. */
    private boolean resolve(List<String> seeds) {
        if (!seeds.isEmpty()) {
            outbox.add(new Effect.ResolveSeeds(seeds));
        }
        return !seeds.isEmpty();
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
            pending.pushIfStreamOnly(entry);
        }
    }

    /** Starts an exchange with a seed that is not a live member, as it may be on the other side of a partition. */
    void seedsResolved(Collection<HostPort> addresses) {
        List<HostPort> unknown = new ArrayList<>(addresses);
        unknown.removeIf(contacts::isLive);
        if (!unknown.isEmpty()) {
            pending.exchange(unknown.get(random.nextInt(unknown.size())));
        }
    }

    private void persistPeers() {
        if (self.joining()) {
            return; // Saved peers would make a new node count as a former member.
        }
        if (rules.version() == peersVersion || table.liveCount() == 0) {
            return; // An empty list must not overwrite the addresses of a cluster that is only unreachable.
        }
        peersVersion = rules.version();
        List<MemberEntry> peers = new ArrayList<>(table.live());
        Collections.shuffle(peers, random);
        // Lost seeds are included so that, after a restart, this node still knows them as former members.
        Stream<HostPort> live = peers.stream().limit(PERSISTED_PEERS_MAX).map(MemberEntry::address);
        outbox.add(new Effect.PersistPeers(
                Stream.concat(live, contacts.lostSeeds().stream()).toList()));
    }

    /** Missing seeds need no timer: the failure detector causes a tick in every probe interval. */
    long nextNanos() {
        return Math.min(probeAtNanos, Math.min(seedsAtNanos, peersAtNanos));
    }
}
