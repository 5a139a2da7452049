// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The SWIM failure detector. Probes one member per interval in shuffled round-robin order, plus any members queued for
 * an immediate probe.
 *
 * <p>A probe starts with a direct ping. If that times out, indirect pings through other members and a ping over a
 * stream follow in parallel. Gossip does not reach a member that answers only on the stream, so each probe of such a member ends
 * with a push-pull.
 */
final class FailureDetector {

    /** Fewer probes in a row may lose their datagrams by chance. */
    private static final int STREAM_ONLY_ACKS_TO_WARN = 5;

    private static final Logger log = LoggerFactory.getLogger(FailureDetector.class);

    private static final class Probe {
        final MemberEntry target;
        final long seq;
        final long directUntilNanos;
        final long untilNanos;
        /** False if the member is known to answer only on a stream, so that the probe does not wait for its direct ping. */
        final boolean awaitsPing;

        boolean indirect;
        long stream;
        boolean streamFailed;
        Evidence evidence = Evidence.SILENT;
        int nacksMissing;

        Probe(MemberEntry target, long seq, long directUntilNanos, long untilNanos) {
            this.target = target;
            this.awaitsPing = !target.isStreamOnly();
            this.seq = seq;
            this.directUntilNanos = directUntilNanos;
            this.untilNanos = untilNanos;
        }

        /** Returns whether the stream probe has failed and every helper has sent a nack. */
        boolean hopeless() {
            return streamFailed && nacksMissing == 0;
        }

        long nextNanos() {
            return hopeless() ? 0 : indirect ? untilNanos : directUntilNanos;
        }
    }

    private final SwimConfig swim;
    private final ProbeConfig config;
    private final LocalMember self;
    private final MemberTable table;
    private final Outbox outbox;
    private final LocalHealth health;
    private final PendingWork pending;
    private final RandomGenerator random;
    private final Counters counters;
    private final Map<Long, Probe> probes = new LinkedHashMap<>();
    private final Map<Long, Probe> byStream = new HashMap<>();
    private List<MemberEntry> round = new ArrayList<>();
    private int at;
    private long nextNanos = Long.MAX_VALUE;

    FailureDetector(
            SwimConfig swim,
            LocalMember self,
            MemberTable table,
            Outbox outbox,
            LocalHealth health,
            PendingWork pending,
            RandomGenerator random,
            Counters counters) {
        this.swim = swim;
        this.config = swim.probe();
        this.self = self;
        this.table = table;
        this.outbox = outbox;
        this.health = health;
        this.pending = pending;
        this.random = random;
        this.counters = counters;
    }

    void begin(long nowNanos) {
        nextNanos = nowNanos + random.nextLong(config.interval().toNanos());
    }

    /** Cancels all probes without a result, because their acks may have arrived while this process was paused. */
    void abandon(long nowNanos) {
        byStream.keySet().forEach(stream -> outbox.add(new Effect.CloseStream(stream)));
        byStream.clear();
        probes.clear();
        nextNanos = Math.min(nextNanos, nowNanos);
    }

    /** Advances the probes and returns those that failed. */
    List<FailedProbe> tick(long nowNanos) {
        List<FailedProbe> failed = advance(nowNanos);
        while (pending.hasProbe() && probes.size() < config.concurrentMax()) {
            pending.nextProbe().flatMap(table::get).ifPresent(entry -> {
                if (entry.live() && probes.values().stream().noneMatch(probe -> probe.target == entry)) {
                    start(entry, nowNanos);
                }
            });
        }
        if (nowNanos >= nextNanos) {
            nextNanos = nowNanos + health.scaled(config.interval().toNanos());
            MemberEntry next = nextTarget();
            if (next != null && probes.size() < config.concurrentMax()) {
                start(next, nowNanos);
            }
        }
        return failed;
    }

    private List<FailedProbe> advance(long nowNanos) {
        List<FailedProbe> failed = new ArrayList<>();
        Iterator<Probe> iterator = probes.values().iterator();
        while (iterator.hasNext()) {
            Probe probe = iterator.next();
            if (!probe.indirect && nowNanos >= probe.directUntilNanos) {
                probeIndirectly(probe);
            }
            if (nowNanos >= probe.untilNanos || probe.hopeless()) {
                iterator.remove();
                if (byStream.remove(probe.stream) != null) {
                    outbox.add(new Effect.CloseStream(probe.stream));
                }
                counters.increment(SwimCounter.PROBES_FAILED);
                // Lifeguard: only missing nacks count against local health. If all helpers sent one, the fault is not
                // here.
                health.worse(probe.nacksMissing);
                failed.add(new FailedProbe(probe.target, probe.evidence));
            }
        }
        return failed;
    }

    private @Nullable MemberEntry nextTarget() {
        for (MemberEntry newcomer : pending.newcomers()) {
            round.add(at + random.nextInt(round.size() - at + 1), newcomer);
        }
        for (int rounds = 0; rounds < 2; rounds++) {
            while (at < round.size()) {
                MemberEntry entry = round.get(at++);
                if (entry.live()) {
                    return entry;
                }
            }
            round = new ArrayList<>(table.live());
            Collections.shuffle(round, random);
            at = 0;
        }
        return null;
    }

    private void start(MemberEntry target, long nowNanos) {
        counters.increment(SwimCounter.PROBES);
        long directNanos =
                target.isStreamOnly() ? 0 : health.scaled(config.timeout().toNanos());
        Probe probe = new Probe(
                target,
                random.nextLong() >>> 16,
                nowNanos + Math.min(directNanos, scaledInterval()),
                nowNanos + scaledInterval());
        probe.nacksMissing = 1;
        probes.put(probe.seq, probe);
        Message.Ping ping = new Message.Ping(probe.seq, target.id());
        if (target.suspicion != null) {
            // Lifeguard's buddy system: notify the suspect directly, so that it can refute at once.
            outbox.send(target.address(), ping, target.claim(self.id()));
        } else {
            outbox.send(target.address(), ping);
        }
    }

    private long scaledInterval() {
        return health.scaled(config.interval().toNanos());
    }

    private void probeIndirectly(Probe probe) {
        counters.increment(SwimCounter.PROBES_INDIRECT);
        probe.indirect = true;
        MemberEntry target = probe.target;
        List<MemberEntry> helpers =
                table.sample(config.indirect(), entry -> entry != target && entry.suspicion == null);
        for (MemberEntry helper : helpers) {
            outbox.send(helper.address(), new Message.PingReq(probe.seq, target.id(), target.address()));
        }
        // Without helpers, this node may be the one at fault.
        probe.nacksMissing = helpers.isEmpty() ? 1 : helpers.size();
        probe.stream =
                outbox.open(target.address(), new StreamMessage.StreamPing(swim.cluster(), self.id(), target.id()));
        byStream.put(probe.stream, probe);
    }

    void acked(long seq, String target) {
        Probe probe = probes.get(seq);
        if (probe != null && probe.target.id().equals(target)) {
            if (probe.target.streamOnlyAcks >= STREAM_ONLY_ACKS_TO_WARN) {
                log.info("node {} answers over UDP again", target);
            }
            probe.target.streamOnlyAcks = 0;
            succeed(probe);
        }
    }

    void nacked(long seq) {
        Probe probe = probes.get(seq);
        if (probe != null && probe.nacksMissing > 0) {
            probe.nacksMissing--;
        }
    }

    /** Handles a reply and returns whether the stream belongs to a probe. */
    boolean answered(long stream, StreamMessage reply) {
        Probe probe = byStream.get(stream);
        if (probe == null) {
            return false;
        }
        if (reply instanceof StreamMessage.StreamAck ack && ack.target().equals(probe.target.id())) {
            succeed(probe);
            gossipOnStream(probe.target);
        }
        return true;
    }

    private void gossipOnStream(MemberEntry member) {
        if (++member.streamOnlyAcks == STREAM_ONLY_ACKS_TO_WARN) {
            log.warn(
                    "node {} at {} answers over TCP but not over UDP, so gossip uses TCP, which costs more. Allow UDP in both"
                            + " directions between that address and {}, and check that the gossip keys match",
                    member.id(),
                    member.address(),
                    self.node().gossip());
        }
        pending.exchange(member.address());
        if (member.suspicion != null) {
            pending.pushIfStreamOnly(member);
        }
    }

    /** Handles a failed stream and returns whether it belonged to a probe. */
    boolean failed(long stream, StreamFailure why) {
        Probe probe = byStream.remove(stream);
        if (probe == null) {
            return false;
        }
        probe.streamFailed = true;
        if (why == StreamFailure.REFUSED) {
            probe.evidence = Evidence.REFUSED;
        }
        return true;
    }

    private void succeed(Probe probe) {
        probes.remove(probe.seq);
        if (byStream.remove(probe.stream) != null) {
            outbox.add(new Effect.CloseStream(probe.stream));
        }
        health.better();
        if (probe.awaitsPing && probe.target.pingLoss.record(probe.indirect)) {
            logPingLoss(probe.target);
        }
    }

    private static void logPingLoss(MemberEntry member) {
        if (member.pingLoss.isHigh()) {
            log.warn(
                    "node {} at {} is running, but did not answer {} of the last {} pings in time. Check the network between"
                            + " the two nodes for packet loss or delay, and both nodes for a lack of CPU",
                    member.id(),
                    member.address(),
                    member.pingLoss.misses(),
                    member.pingLoss.pings());
        } else {
            log.info("node {} answers pings in time again", member.id());
        }
    }

    long nextNanos() {
        long next = nextNanos;
        for (Probe probe : probes.values()) {
            next = Math.min(next, probe.nextNanos());
        }
        return pending.hasProbe() && probes.size() < config.concurrentMax() ? 0 : next;
    }
}
