// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.MemberState;
import io.tagbahn.server.protocol.Refusal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * One node's SWIM state machine. It takes messages, times and I/O results and returns {@link Effect effects}. It has no
 * I/O, clock or threads of its own, and is confined to one thread.
 *
 * <p>Times are nanoseconds of one monotonic clock with any origin. The driver must call {@link #tick} at
 * {@link #nextTickNanos}, which any call may change. It must execute the effects of a call in order, and before those
 * of a later call.
 */
public final class SwimMachine {

    private static final int LEAVE_ROUNDS_MAX = 20;
    private static final int LEAVE_ROUNDS_MIN = 3;

    /** The tick delay if nothing is scheduled. */
    private static final long IDLE_NANOS = 3_600_000_000_000L;

    private final SwimConfig config;
    private final LocalMember self;
    private final Counters counters = new Counters();
    private final LocalHealth health;
    private final MemberTable table;
    private final GossipQueue gossip;
    private final Outbox outbox;
    private final PendingWork pending;
    private final DeathVerification verification;
    private final MembershipRules rules;
    private final FailureDetector detector;
    private final IndirectProbes relays;
    private final PushPull pushPull;
    private final Joiner joiner;
    private final PartitionHealer healer;
    private final Contacts contacts;
    private final ClusterIdentity identity;
    private final long originNanos;
    private long nowNanos;
    private long wakeNanos = Long.MAX_VALUE;
    private long gossipAtNanos = Long.MAX_VALUE;
    private long leaveUntilNanos = Long.MAX_VALUE;
    private int leaveRounds;

    /**
     * Creates a machine.
     *
     * @param incarnation higher than any known incarnation of an earlier run with this id
     * @param clusterId the id from the last {@link Effect.PersistClusterId}
     * @param seeds opaque to the machine; passed back in {@link Effect.ResolveSeeds}
     * @param remembered the addresses from the last {@link Effect.PersistPeers}
     * @param random the source for targets and jitter; the machine is deterministic for a given sequence
     * @param originNanos the current time
     */
    public SwimMachine(
            SwimConfig config,
            NodeRecord node,
            long incarnation,
            Optional<ClusterId> clusterId,
            List<String> seeds,
            List<HostPort> remembered,
            RandomGenerator random,
            long originNanos) {
        this.config = config;
        this.originNanos = originNanos;
        this.self = new LocalMember(node, incarnation, clusterId);
        this.health = new LocalHealth(config.probe().healthMax());
        this.table = new MemberTable(config.heal().rememberedMax(), random);
        this.gossip = new GossipQueue(config.gossip().claimsMax(), counters);
        this.outbox = new Outbox(config, self, gossip, counters);
        this.pending = new PendingWork(config.exchange().pendingMax());
        this.verification = new DeathVerification(config, self, table, outbox);
        this.rules = new MembershipRules(
                config, self, table, gossip, outbox, health, pending, verification, random, counters);
        this.detector = new FailureDetector(config, self, table, outbox, health, pending, random, counters);
        this.relays = new IndirectProbes(config.probe(), outbox, random);
        this.contacts = new Contacts(node.gossip(), table, seeds, remembered);
        this.identity = new ClusterIdentity(self, table, contacts, outbox, pending, counters);
        this.joiner = new Joiner(
                config.join(), self, contacts, clusterId.isEmpty() && remembered.isEmpty(), outbox, pending, random);
        this.pushPull = new PushPull(config, self, table, rules, outbox, pending, joiner, contacts, random, counters);
        this.healer = new PartitionHealer(config.heal(), self, table, rules, outbox, pending, contacts, random);
    }

    /** Starts the machine. Call once, before any other input. */
    public List<Effect> start(long now) {
        advanceClock(now);
        outbox.add(new Effect.PersistIncarnation(self.incarnation()));
        gossip.put(self.claim());
        gossipAtNanos = nowNanos;
        detector.begin(nowNanos);
        pushPull.begin(nowNanos);
        healer.begin(nowNanos);
        joiner.begin(nowNanos);
        return flushEffects();
    }

    /** Runs the timers that are due. */
    public List<Effect> tick(long now) {
        advanceClock(now);
        if (self.phase() == LocalMember.Phase.STOPPED) {
            return flushEffects();
        }
        for (FailedProbe probe : detector.tick(nowNanos)) {
            rules.accuse(probe.target(), probe.evidence(), nowNanos);
        }
        relays.tick(nowNanos);
        rules.expire(nowNanos);
        if (self.isActive()) {
            joiner.tick(nowNanos);
            healer.tick(nowNanos);
            pushPull.tick(nowNanos);
            verification.tick(nowNanos);
        }
        if (nowNanos >= gossipAtNanos) {
            gossipRound();
        }
        return flushEffects();
    }

    /** Handles a decrypted datagram. Never throws on malformed input. */
    public List<Effect> datagram(HostPort from, byte[] bytes, long now) {
        advanceClock(now);
        counters.increment(SwimCounter.DATAGRAMS_RECEIVED);
        counters.add(SwimCounter.DATAGRAM_BYTES_RECEIVED, bytes.length);
        Optional<Packet> packet = PacketCodec.decode(bytes);
        if (packet.isEmpty()) {
            counters.increment(SwimCounter.BAD_MESSAGES);
        } else if (!packet.get().cluster().equals(config.cluster())) {
            counters.increment(SwimCounter.FOREIGN_MESSAGES);
        } else if (!identity.admits(packet.get().stamp(), from, nowNanos)) {
            identity.correct(packet.get().stamp(), from);
        } else if (self.phase() != LocalMember.Phase.STOPPED) {
            receive(packet.get(), from);
            noteClusterId(table.get(packet.get().sender()), packet.get().stamp());
        }
        return flushEffects();
    }

    private static void noteClusterId(Optional<MemberEntry> sender, Optional<ClusterStamp> stamp) {
        sender.ifPresent(entry -> entry.clusterId = stamp.map(ClusterStamp::id));
    }

    private void receive(Packet packet, HostPort from) {
        String sender = packet.sender();
        // Apply claims first, so that a refutation piggybacked on a ping or ack takes effect at once.
        for (Message message : packet.messages()) {
            if (message instanceof Claim claim) {
                rules.apply(claim, sender, from, nowNanos);
            }
        }
        if (self.isActive() && !sender.equals(self.id())) {
            syncWithSender(sender, from);
        }
        for (Message message : packet.messages()) {
            switch (message) {
                case Message.Ping ping -> ping(ping, sender, from);
                case Message.PingReq request -> {
                    // Relay only to known member addresses, so that a request cannot direct pings at arbitrary hosts.
                    table.get(request.target())
                            .filter(MemberEntry::live)
                            .ifPresent(target -> relays.ping(from, request.seq(), target, nowNanos));
                }
                case Message.Ack ack -> {
                    detector.acked(ack.seq(), ack.target());
                    relays.acked(ack.seq(), ack.target());
                }
                case Message.Nack nack -> detector.nacked(nack.seq());
                case Claim _ -> {} // already applied
            }
        }
    }

    /** Schedules a push-pull with a sender that is unknown or considered dead. */
    private void syncWithSender(String sender, HostPort from) {
        MemberEntry entry = table.get(sender).orElse(null);
        if (entry == null) {
            pending.exchange(from);
        } else if (entry.state == MemberState.DEAD) {
            pending.exchange(entry.address());
        }
    }

    private void ping(Message.Ping ping, String sender, HostPort from) {
        if (!ping.target().equals(self.id())) {
            // The ping is for a previous member at this address. Reply with the current one.
            outbox.send(from, self.claim());
            return;
        }
        Message.Ack ack = new Message.Ack(ping.seq(), self.id());
        Optional<MemberEntry> entry = table.get(sender).filter(known -> known.state != MemberState.ALIVE);
        if (entry.isPresent()) {
            outbox.send(from, ack, entry.get().claim(self.id()));
        } else {
            outbox.send(from, ack);
        }
    }

    /**
     * Handles a message on a stream that another member opened. An {@link Effect.Reply} must be sent on that stream.
     */
    public List<Effect> accept(HostPort from, byte[] bytes, long now) {
        advanceClock(now);
        StreamCodec.Stamped request = decoded(bytes).orElse(null);
        if (request == null || self.phase() == LocalMember.Phase.STOPPED) {
            return flushEffects();
        }
        if (identity.admits(request.stamp(), from, nowNanos)) {
            pushPull.accept(from, request.message(), nowNanos);
            noteClusterId(table.liveAt(from), request.stamp());
        } else {
            outbox.reply(new StreamMessage.OtherCluster(config.cluster()));
        }
        return flushEffects();
    }

    /**
     * Handles the reply on a stream opened for {@link Effect.OpenStream}.
     *
     * @param from the address to which the stream was opened
     */
    public List<Effect> answered(long stream, HostPort from, byte[] bytes, long now) {
        advanceClock(now);
        StreamCodec.Stamped reply = decoded(bytes).orElse(null);
        if (reply == null) {
            fail(stream, StreamFailure.OTHER);
            outbox.add(new Effect.CloseStream(stream));
        } else if (!identity.admits(reply.stamp(), from, nowNanos)) {
            identity.correct(reply.stamp(), from);
            // To this cluster, a node of another one is the same as no process at that address.
            fail(stream, identity.isForeign(reply.stamp().orElseThrow()) ? StreamFailure.REFUSED : StreamFailure.OTHER);
            outbox.add(new Effect.CloseStream(stream));
        } else if (self.phase() != LocalMember.Phase.STOPPED && verification.ownsStream(stream)) {
            verification.answered(stream, reply.message(), nowNanos).ifPresent(rules::onDeclaredDead);
        } else if (self.phase() != LocalMember.Phase.STOPPED && !detector.answered(stream, reply.message())) {
            pushPull.answered(stream, reply.message(), nowNanos);
        }
        return flushEffects();
    }

    /** Reports that the stream for an {@link Effect.OpenStream} could not be opened or was closed without a reply. */
    public List<Effect> failed(long stream, StreamFailure why, long now) {
        advanceClock(now);
        fail(stream, why);
        return flushEffects();
    }

    private void fail(long stream, StreamFailure why) {
        if (!verification.failed(stream, nowNanos) && !detector.failed(stream, why)) {
            pushPull.failed(stream, why);
        }
    }

    private Optional<StreamCodec.Stamped> decoded(byte[] bytes) {
        Optional<StreamCodec.Stamped> message = StreamCodec.decodeStamped(bytes);
        if (message.isEmpty()) {
            counters.increment(SwimCounter.BAD_MESSAGES);
            return message;
        }
        if (!message.get().message().cluster().equals(config.cluster())) {
            counters.increment(SwimCounter.FOREIGN_MESSAGES);
            return Optional.empty();
        }
        return message;
    }

    /** Reports the gossip addresses of the seeds that could be resolved, by seed. */
    public List<Effect> seedsResolved(Map<String, HostPort> addresses, long now) {
        advanceClock(now);
        contacts.resolved(addresses);
        if (self.joining()) {
            joiner.seedsResolved(addresses, nowNanos);
        } else if (self.isActive()) {
            healer.seedsResolved(addresses.values());
        }
        return flushEffects();
    }

    /** Reports a node that runs but refuses this one. See {@link Joiner} for the consequences. */
    public List<Effect> refusedBy(Refusal refusal, long now) {
        advanceClock(now);
        joiner.refusedBy(refusal, nowNanos);
        return flushEffects();
    }

    /** Reports that this node holds data, which is a condition for establishing the cluster id. */
    public List<Effect> dataStored(long now) {
        advanceClock(now);
        identity.onData(nowNanos);
        return flushEffects();
    }

    /** Probes a member immediately, after a hint that it is gone such as a closed connection. */
    public List<Effect> linkLost(String id, long now) {
        advanceClock(now);
        pending.probe(id);
        return flushEffects();
    }

    /** Starts a push-pull exchange with a member now, without waiting for the periodic one. */
    public List<Effect> synchronize(String member, long now) {
        advanceClock(now);
        if (self.isActive()) {
            table.get(member).filter(MemberEntry::live).ifPresent(entry -> pending.exchange(entry.address()));
        }
        return flushEffects();
    }

    /** Replaces this node's metadata and announces it to the cluster. */
    public List<Effect> announce(Map<String, String> metadata, long now) {
        advanceClock(now);
        if (self.isActive()) {
            rules.describe(self.node().withMetadata(metadata));
            // Also send it directly: gossip can miss a member, and the metadata decides how requests are routed.
            for (MemberEntry entry : table.sample(PushPull.NOTIFIED_DIRECTLY_MAX, entry -> true)) {
                outbox.send(entry.address(), self.claim());
            }
        }
        return flushEffects();
    }

    /**
     * Starts a graceful leave. {@link Effect.LeaveSpread} follows once the leave has been gossiped or has timed out.
     */
    public List<Effect> leaveCluster(long now) {
        advanceClock(now);
        if (self.isActive()) {
            self.enter(LocalMember.Phase.LEAVING);
            Claim.Left left = new Claim.Left(self.id(), self.incarnation());
            gossip.put(left);
            table.live().forEach(pending::pushIfStreamOnly);
            for (MemberEntry entry : table.sample(PushPull.NOTIFIED_DIRECTLY_MAX, entry -> true)) {
                outbox.send(entry.address(), left);
            }
            leaveUntilNanos =
                    nowNanos + LEAVE_ROUNDS_MAX * config.gossip().interval().toNanos();
            leaveRounds = 0;
            gossipAtNanos = nowNanos;
        }
        return flushEffects();
    }

    /** Runs one gossip round. */
    private void gossipRound() {
        long interval = config.gossip().interval().toNanos();
        gossipAtNanos = nowNanos + interval;
        if (!gossip.isEmpty()) {
            List<MemberEntry> targets =
                    new ArrayList<>(table.sample(config.gossip().fanout(), entry -> true));
            long since = nowNanos - config.gossip().toDead().toNanos();
            for (MemberEntry entry : table.gone()) {
                if (targets.size() == config.gossip().fanout()) {
                    break;
                }
                if (entry.state == MemberState.DEAD && entry.sinceNanos > since) {
                    targets.add(entry);
                }
            }
            for (MemberEntry entry : targets) {
                if (!gossip.isEmpty()) {
                    outbox.send(entry.address());
                }
            }
        }
        if (self.phase() == LocalMember.Phase.LEAVING) {
            leaveRounds++;
            boolean spread = leaveRounds >= LEAVE_ROUNDS_MIN
                    && gossip.transmitCount(self.id(), outbox.transmitsMax()) >= outbox.transmitsMax();
            if (table.liveCount() == 0 || spread || nowNanos >= leaveUntilNanos) {
                self.enter(LocalMember.Phase.STOPPED);
                outbox.add(new Effect.LeaveSpread());
            }
        }
    }

    /**
     * Advances the clock and detects whether this process was paused. After a pause, probes are cancelled, suspicions
     * are extended and local health worsens.
     */
    private void advanceClock(long now) {
        nowNanos = Math.max(nowNanos, now - originNanos);
        long lateNanos = nowNanos - wakeNanos;
        if (wakeNanos != Long.MAX_VALUE
                && lateNanos > config.probe().lateAfter().toNanos()) {
            counters.increment(SwimCounter.PAUSES);
            health.worse((int) Math.min(
                    config.probe().healthMax(),
                    1 + lateNanos / config.probe().timeout().toNanos()));
            detector.abandon(nowNanos);
            rules.postpone(lateNanos);
            wakeNanos = nowNanos;
        }
    }

    private List<Effect> flushEffects() {
        contacts.update();
        identity.update(nowNanos);
        pushPull.sendPushes();
        wakeNanos = self.phase() == LocalMember.Phase.STOPPED ? Long.MAX_VALUE : Math.max(nowNanos, nextNanos());
        return outbox.flush();
    }

    private long nextNanos() {
        long next = Math.min(detector.nextNanos(), relays.nextNanos());
        next = Math.min(next, rules.nextNanos());
        if (self.isActive()) {
            next = Math.min(next, pushPull.nextNanos());
            next = Math.min(next, verification.nextNanos());
            next = Math.min(next, joiner.nextNanos());
            next = Math.min(next, healer.nextNanos());
        }
        boolean hasGossip = !gossip.isEmpty() || self.phase() == LocalMember.Phase.LEAVING;
        return hasGossip ? Math.min(next, gossipAtNanos) : next;
    }

    /** Returns when {@link #tick} is next due, on the driver's clock; an hour ahead if nothing is scheduled. */
    public long nextTickNanos() {
        return originNanos + Math.min(wakeNanos, nowNanos + IDLE_NANOS);
    }

    /** Returns all listed members, including this node, sorted by id. */
    public List<MemberView> members() {
        List<MemberView> members = new ArrayList<>();
        members.add(new MemberView(self.node(), self.incarnation(), selfState()));
        table.live().forEach(entry -> members.add(entry.view()));
        table.gone().stream().filter(entry -> !entry.forgotten).forEach(entry -> members.add(entry.view()));
        members.sort(Comparator.comparing(MemberView::id));
        return List.copyOf(members);
    }

    private MemberState selfState() {
        return switch (self.phase()) {
            case JOINING -> MemberState.JOINING;
            case MEMBER -> MemberState.ALIVE;
            case LEAVING, STOPPED -> MemberState.LEFT;
        };
    }

    /** Returns this node's view of a member; empty if it is not listed. */
    public Optional<MemberView> member(String id) {
        if (id.equals(self.id())) {
            return Optional.of(new MemberView(self.node(), self.incarnation(), selfState()));
        }
        return table.get(id).filter(entry -> !entry.forgotten).map(MemberEntry::view);
    }

    /** Returns the number of alive and suspect members, including this node. */
    public int liveMembers() {
        return rules.members();
    }

    /** Returns whether this node has joined a cluster or started its own. */
    public boolean joined() {
        return self.phase() == LocalMember.Phase.MEMBER;
    }

    /** Returns the Lifeguard local health score; 0 is healthy. */
    public int health() {
        return health.score();
    }

    public long count(SwimCounter counter) {
        return counters.get(counter);
    }
}
