// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.MemberState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies claims to the member table: SWIM's rules for incarnations, suspicion and refutation.
 *
 * <p>Unlike in SWIM, a received claim never marks a member dead. A death claim counts as a fully confirmed suspicion,
 * so each member gives the subject at least the minimum timeout to refute, on its own clock. Accusations are accepted
 * only from members that are alive.
 */
final class MembershipRules {

    /** A claim this far ahead of the known incarnation is forged or corrupt. */
    private static final long INCARNATION_JUMP_MAX = 1L << 20;

    /**
     * Expected number of members that probe a suspect as soon as they learn of the suspicion. Confirmations thus arrive
     * within one probe, and their cost does not grow with the cluster.
     */
    private static final double CHECKERS = 6;

    private static final Logger log = LoggerFactory.getLogger(MembershipRules.class);

    private final SwimConfig config;
    private final LocalMember self;
    private final MemberTable table;
    private final GossipQueue gossip;
    private final Outbox outbox;
    private final LocalHealth health;
    private final PendingWork pending;
    private final DeathVerification verification;
    private final RandomGenerator random;
    private final Counters counters;
    private long version;
    /** The highest incarnation at which this node is known to have been declared dead. */
    private long deadUpTo = -1;

    MembershipRules(
            SwimConfig config,
            LocalMember self,
            MemberTable table,
            GossipQueue gossip,
            Outbox outbox,
            LocalHealth health,
            PendingWork pending,
            DeathVerification verification,
            RandomGenerator random,
            Counters counters) {
        this.config = config;
        this.self = self;
        this.table = table;
        this.gossip = gossip;
        this.outbox = outbox;
        this.health = health;
        this.pending = pending;
        this.verification = verification;
        this.random = random;
        this.counters = counters;
    }

    /** Increases with every change of the member list. */
    long version() {
        return version;
    }

    /** Returns the number of live members, including this node. */
    int members() {
        return table.liveCount() + 1;
    }

    /**
     * Applies a received claim.
     *
     * @param sender id of the member that sent it
     * @param from the sender's address
     */
    void apply(Claim claim, String sender, HostPort from, long nowNanos) {
        if (claim.subject().equals(self.id()) && !(claim instanceof Claim.Alive)) {
            if (claim instanceof Claim.Dead dead && isNewDeath(dead.incarnation())) {
                verification.verifyWith(dead.accuser());
                verification.verifyWith(sender);
            }
            refute(claim.incarnation(), from);
            return;
        }
        switch (claim) {
            case Claim.Alive alive -> {
                Optional<HostPort> subject = sender.equals(alive.subject()) ? Optional.of(from) : Optional.empty();
                alive(alive, subject, nowNanos);
            }
            case Claim.Suspect suspect -> accused(suspect, false, nowNanos);
            case Claim.Dead dead ->
                accused(
                        new Claim.Suspect(dead.subject(), dead.incarnation(), dead.accuser(), Evidence.SILENT),
                        true,
                        nowNanos);
            case Claim.Left left -> left(left, nowNanos);
        }
    }

    /**
     * Applies an alive claim.
     *
     * @param subject the address to reply to, if the subject itself sent the claim
     */
    void alive(Claim.Alive claim, Optional<HostPort> subject, long nowNanos) {
        if (claim.subject().equals(self.id())) {
            aliveSelf(claim);
            return;
        }
        MemberEntry entry = table.get(claim.subject()).orElse(null);
        if (entry == null) {
            admit(claim, nowNanos);
            return;
        }
        if (entry.live() && !entry.address().equals(claim.node().gossip())) {
            // Id conflict: the current holder keeps the id unless it turns out to be dead.
            counters.increment(SwimCounter.IDENTITIES_REFUSED);
            pending.probe(entry.id());
            return;
        }
        if (claim.incarnation() > entry.incarnation) {
            if (entry.live() && claim.incarnation() - entry.incarnation > INCARNATION_JUMP_MAX) {
                counters.increment(SwimCounter.CLAIMS_REFUSED);
            } else if (entry.live() || hasCapacityFor(claim)) {
                accept(claim, entry, nowNanos);
            }
        } else if (subject.isPresent() && outdated(claim, entry)) {
            outbox.send(subject.get(), entry.claim(self.id()));
        }
    }

    private static boolean outdated(Claim.Alive claim, MemberEntry entry) {
        return claim.incarnation() < entry.incarnation
                || entry.state != MemberState.ALIVE
                || !entry.node.sameProcess(claim.node());
    }

    private void aliveSelf(Claim.Alive claim) {
        if (!self.isActive() || claim.incarnation() < self.incarnation()) {
            return;
        }
        if (!claim.node().gossip().equals(self.node().gossip())) {
            // Another process may have this node's id. Only a direct exchange with it can settle that.
            pending.exchange(claim.node().gossip());
        } else if (claim.incarnation() > self.incarnation() || !claim.node().sameProcess(self.node())) {
            raiseIncarnation(claim.incarnation());
        }
    }

    private boolean hasCapacityFor(Claim.Alive claim) {
        boolean hasCapacity = table.liveCount() + 1 < config.membersMax();
        if (!hasCapacity) {
            counters.increment(SwimCounter.MEMBERS_REFUSED);
            log.debug("member limit reached; ignoring member {}", claim.subject());
        }
        return hasCapacity;
    }

    private void admit(Claim.Alive claim, long nowNanos) {
        if (!hasCapacityFor(claim)) {
            return;
        }
        MemberEntry entry = new MemberEntry(claim.node(), claim.incarnation(), MemberState.ALIVE, nowNanos);
        markAlive(claim, entry, Optional.empty(), false, nowNanos);
    }

    private void accept(Claim.Alive claim, MemberEntry entry, long nowNanos) {
        MemberState before = entry.state;
        boolean changed = before != MemberState.ALIVE || !entry.node.equals(claim.node());
        boolean restarted = entry.node.run() != claim.node().run();
        table.readdress(entry);
        entry.node = claim.node();
        entry.incarnation = claim.incarnation();
        if (!changed) {
            table.place(entry);
            gossip.put(claim);
            return;
        }
        entry.state = MemberState.ALIVE;
        entry.sinceNanos = nowNanos;
        markAlive(claim, entry, Optional.of(before), restarted, nowNanos);
    }

    private void markAlive(
            Claim.Alive claim, MemberEntry entry, Optional<MemberState> before, boolean restarted, long nowNanos) {
        Optional<MemberEntry> occupant = table.liveAt(entry.address()).filter(other -> other != entry);
        if (entry.liveIndex < 0) {
            pending.addNewcomer(entry);
        }
        table.place(entry);
        gossip.put(claim);
        changed(before, entry, restarted);
        // Two processes cannot share an address, so the previous member is gone unless it refutes.
        occupant.ifPresent(other -> accuse(other, Evidence.SILENT, nowNanos));
    }

    /** Suspects a member on this node's own evidence. */
    void accuse(MemberEntry entry, Evidence evidence, long nowNanos) {
        if (!entry.live()) {
            return;
        }
        Claim.Suspect claim = new Claim.Suspect(entry.id(), entry.incarnation, self.id(), evidence);
        if (entry.suspicion == null) {
            counters.increment(SwimCounter.SUSPICIONS);
            suspect(entry, claim, nowNanos);
            outbox.send(entry.address(), claim);
            pending.pushIfStreamOnly(entry);
        } else {
            confirm(entry, entry.suspicion, claim);
        }
    }

    private void accused(Claim.Suspect claim, boolean waited, long nowNanos) {
        MemberEntry entry = table.get(claim.subject()).orElse(null);
        if (entry == null || !entry.live() || claim.incarnation() < entry.incarnation) {
            return;
        }
        if (!mayAccuse(claim.accuser(), entry) || claim.incarnation() - entry.incarnation > INCARNATION_JUMP_MAX) {
            counters.increment(SwimCounter.CLAIMS_REFUSED);
            return;
        }
        entry.incarnation = claim.incarnation();
        if (entry.suspicion == null) {
            suspect(entry, claim, nowNanos);
            if (random.nextDouble() < CHECKERS / members()) {
                pending.probe(entry.id());
            }
        } else {
            confirm(entry, entry.suspicion, claim);
        }
        if (waited && entry.suspicion != null && entry.suspicion.hasten()) {
            // Forward the death claim: the member could refute our suspicion without learning that others excluded it.
            outbox.send(entry.address(), new Claim.Dead(entry.id(), entry.incarnation, claim.accuser()));
        }
    }

    private boolean mayAccuse(String accuser, MemberEntry subject) {
        return !accuser.equals(subject.id())
                && table.get(accuser)
                        .filter(entry -> entry.state == MemberState.ALIVE)
                        .isPresent();
    }

    private void suspect(MemberEntry entry, Claim.Suspect claim, long nowNanos) {
        SuspicionConfig times = config.suspicion();
        int members = members();
        entry.suspicion = new Suspicion(
                claim.accuser(),
                claim.evidence(),
                nowNanos,
                times.minNanos(members, claim.evidence()),
                times.maxNanos(members, claim.evidence()),
                times.wanted(members));
        entry.state = MemberState.SUSPECT;
        entry.sinceNanos = nowNanos;
        table.place(entry);
        gossip.put(claim);
        changed(Optional.of(MemberState.ALIVE), entry, false);
    }

    private void confirm(MemberEntry entry, Suspicion suspicion, Claim.Suspect claim) {
        boolean changed = suspicion.confirm(claim.accuser());
        Evidence evidence = suspicion.evidence();
        if (claim.evidence().compareTo(evidence) > 0) {
            changed = true;
            evidence = claim.evidence();
            SuspicionConfig times = config.suspicion();
            suspicion.strengthen(evidence, times.minNanos(members(), evidence), times.maxNanos(members(), evidence));
        }
        if (changed) {
            gossip.put(new Claim.Suspect(entry.id(), entry.incarnation, claim.accuser(), evidence));
        }
    }

    private void left(Claim.Left claim, long nowNanos) {
        MemberEntry entry = table.get(claim.subject()).orElse(null);
        if (entry != null && entry.state != MemberState.LEFT && claim.incarnation() >= entry.incarnation) {
            markGone(entry, MemberState.LEFT, claim, nowNanos);
        }
    }

    /** Declares the members dead whose suspicion has timed out. */
    void expire(long nowNanos) {
        List<MemberEntry> expired = new ArrayList<>();
        for (MemberEntry entry : table.suspects()) {
            if (entry.suspicion != null && entry.suspicion.deadlineNanos() <= nowNanos) {
                expired.add(entry);
            }
        }
        for (MemberEntry entry : expired) {
            markGone(entry, MemberState.DEAD, new Claim.Dead(entry.id(), entry.incarnation, self.id()), nowNanos);
        }
    }

    private void markGone(MemberEntry entry, MemberState state, Claim claim, long nowNanos) {
        MemberState before = entry.state;
        entry.state = state;
        entry.incarnation = claim.incarnation();
        entry.sinceNanos = nowNanos;
        if (state == MemberState.DEAD) {
            entry.declaredDeadUpTo = Math.max(entry.declaredDeadUpTo, claim.incarnation());
        }
        table.place(entry);
        gossip.put(claim);
        if (!entry.forgotten) {
            changed(Optional.of(before), entry, false);
        }
    }

    /** Returns the earliest suspicion deadline, or {@link Long#MAX_VALUE} if there is none. */
    long nextNanos() {
        long next = Long.MAX_VALUE;
        for (MemberEntry entry : table.suspects()) {
            if (entry.suspicion != null) {
                next = Math.min(next, entry.suspicion.deadlineNanos());
            }
        }
        return next;
    }

    /** Extends all suspicions by the time for which this process was paused. */
    void postpone(long nanos) {
        for (MemberEntry entry : table.suspects()) {
            if (entry.suspicion != null) {
                entry.suspicion.postpone(nanos);
            }
        }
    }

    /**
     * Merges a member list received on a stream that this node opened. A death reported there needs no verification.
     */
    void mergeReply(List<StateEntry> entries, String sender, HostPort from, long nowNanos) {
        for (StateEntry entry : entries) {
            if (entry.state() == MemberState.DEAD && entry.node().id().equals(self.id())) {
                onDeclaredDead(entry.incarnation());
            }
        }
        merge(entries, sender, from, nowNanos);
    }

    /** Merges another member's list. */
    void merge(List<StateEntry> entries, String sender, HostPort from, long nowNanos) {
        for (StateEntry entry : entries) {
            String id = entry.node().id();
            long incarnation = entry.incarnation();
            switch (entry.state()) {
                case ALIVE, JOINING -> alive(new Claim.Alive(entry.node(), incarnation), Optional.empty(), nowNanos);
                case SUSPECT -> {
                    alive(new Claim.Alive(entry.node(), incarnation), Optional.empty(), nowNanos);
                    apply(new Claim.Suspect(id, incarnation, sender, Evidence.SILENT), sender, from, nowNanos);
                }
                case DEAD, LEFT -> {
                    if (table.get(id).isEmpty() && !id.equals(self.id())) {
                        remember(entry, nowNanos);
                    } else if (entry.state() == MemberState.DEAD) {
                        apply(new Claim.Dead(id, incarnation, sender), sender, from, nowNanos);
                    } else {
                        apply(new Claim.Left(id, incarnation), sender, from, nowNanos);
                    }
                }
            }
        }
    }

    /** Remembers an unknown member that is already dead or departed, so that stale gossip cannot revive it. */
    private void remember(StateEntry gone, long nowNanos) {
        MemberEntry entry = new MemberEntry(gone.node(), gone.incarnation(), gone.state(), nowNanos);
        entry.forgotten = true;
        if (gone.state() == MemberState.DEAD) {
            entry.declaredDeadUpTo = gone.incarnation();
        }
        table.place(entry);
    }

    /** Returns whether a reported death of this node is plausible and not yet known. */
    private boolean isNewDeath(long incarnation) {
        boolean plausible = incarnation - self.incarnation() <= INCARNATION_JUMP_MAX;
        return self.isActive() && plausible && incarnation > deadUpTo;
    }

    /**
     * Handles a first-hand report that this node was declared dead. Emits one effect per incarnation, as many members
     * report the same.
     */
    void onDeclaredDead(long incarnation) {
        if (isNewDeath(incarnation)) {
            deadUpTo = incarnation;
            outbox.add(new Effect.TakenForDead());
            if (incarnation >= self.incarnation()) {
                raiseIncarnation(incarnation);
            }
        }
    }

    /** Refutes a claim that this node is suspect, dead or departed. */
    private void refute(long claimed, HostPort from) {
        if (!self.isActive()) {
            return;
        }
        if (claimed < self.incarnation()) {
            // Already refuted, but the sender missed the gossip and its suspicion may be about to time out.
            outbox.send(from, self.claim());
            return;
        }
        counters.increment(SwimCounter.REFUTATIONS);
        health.worse(1);
        raiseIncarnation(claimed);
    }

    private void raiseIncarnation(long claimed) {
        boolean plausible = self.joining() || claimed - self.incarnation() <= INCARNATION_JUMP_MAX;
        if (plausible && self.raiseAbove(claimed)) {
            outbox.add(new Effect.PersistIncarnation(self.incarnation()));
            gossip.put(self.claim());
            table.live().forEach(pending::pushIfStreamOnly);
        } else {
            counters.increment(SwimCounter.CLAIMS_REFUSED);
        }
    }

    /** Replaces this node's record and gossips it with a higher incarnation. */
    void describe(NodeRecord node) {
        self.describe(node);
        raiseIncarnation(self.incarnation());
    }

    /** Removes a dead or departed member from the member list; it is still remembered. */
    void forget(MemberEntry entry) {
        entry.forgotten = true;
        version++;
        outbox.add(new Effect.Forgotten(entry.id()));
    }

    private void changed(Optional<MemberState> before, MemberEntry entry, boolean restarted) {
        version++;
        outbox.transmitsMax(config.gossip().transmitsMax(members()));
        outbox.add(new Effect.Changed(before, entry.view(), restarted));
        if (before.isEmpty() || before.get() != entry.state) {
            log.info(
                    "member {} {} -> {} at incarnation {}",
                    entry.id(),
                    before.map(MemberState::name).orElse("unknown"),
                    entry.state,
                    entry.incarnation);
        }
    }
}
