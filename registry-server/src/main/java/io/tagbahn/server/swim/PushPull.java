// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.MemberState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Push-pull: anti-entropy for the member list, over streams.
 *
 * <p>The request carries a digest, so two members that agree exchange about 150 bytes whatever the cluster size.
 * Otherwise the reply is the full member list, and the requester then pushes the entries that the list lacked.
 */
final class PushPull {

    private record Exchange(HostPort to, long untilNanos) {}

    /** Most members notified directly, in addition to gossip, when this node leaves or changes its metadata. */
    static final int NOTIFIED_DIRECTLY_MAX = 32;

    private static final Logger log = LoggerFactory.getLogger(PushPull.class);

    private final SwimConfig config;
    private final LocalMember self;
    private final MemberTable table;
    private final MembershipRules rules;
    private final Outbox outbox;
    private final PendingWork pending;
    private final Joiner joiner;
    private final Contacts contacts;
    private final RandomGenerator random;
    private final Counters counters;
    private final Map<Long, Exchange> inFlight = new LinkedHashMap<>();
    private long nextNanos = Long.MAX_VALUE;

    PushPull(
            SwimConfig config,
            LocalMember self,
            MemberTable table,
            MembershipRules rules,
            Outbox outbox,
            PendingWork pending,
            Joiner joiner,
            Contacts contacts,
            RandomGenerator random,
            Counters counters) {
        this.config = config;
        this.self = self;
        this.table = table;
        this.rules = rules;
        this.outbox = outbox;
        this.pending = pending;
        this.joiner = joiner;
        this.contacts = contacts;
        this.random = random;
        this.counters = counters;
    }

    void begin(long nowNanos) {
        nextNanos = nowNanos + random.nextLong(config.exchange().interval().toNanos());
    }

    void tick(long nowNanos) {
        List<Long> timedOut = new ArrayList<>();
        inFlight.forEach((stream, exchange) -> {
            if (exchange.untilNanos() <= nowNanos) {
                timedOut.add(stream);
            }
        });
        for (long stream : timedOut) {
            outbox.add(new Effect.CloseStream(stream));
            failed(stream, StreamFailure.OTHER);
        }
        if (nowNanos >= nextNanos) {
            // Jitter spreads out members that started together.
            long interval = config.exchange().interval().toNanos();
            nextNanos = nowNanos + interval - interval / 8 + random.nextLong(interval / 4);
            table.sample(1, entry -> true).forEach(entry -> pending.exchange(entry.address()));
        }
        while (pending.hasExchange() && inFlight.size() < config.exchange().concurrentMax()) {
            pending.nextExchange().ifPresent(address -> open(address, nowNanos));
        }
    }

    private void open(HostPort address, long nowNanos) {
        if (address.equals(self.node().gossip())
                || inFlight.values().stream().anyMatch(exchange -> exchange.to().equals(address))) {
            return;
        }
        counters.increment(SwimCounter.EXCHANGES);
        StreamMessage.Request request =
                new StreamMessage.Request(config.cluster(), self.claim(), self.joining(), table.digest(self.claim()));
        long stream = outbox.open(address, request, contacts.wasMember(address));
        inFlight.put(
                stream,
                new Exchange(address, nowNanos + config.exchange().timeout().toNanos()));
    }

    /** Sends the queued pushes. They get no reply, so a silent member cannot hold up the others. */
    void sendPushes() {
        for (Optional<MemberEntry> to = pending.nextPush(); to.isPresent(); to = pending.nextPush()) {
            List<StateEntry> entries = list();
            if (!self.isActive()) {
                entries.add(new StateEntry(self.node(), self.incarnation(), MemberState.LEFT));
            }
            outbox.open(
                    to.get().address(),
                    new StreamMessage.Push(config.cluster(), self.claim(), self.joining(), entries));
        }
    }

    boolean failed(long stream, StreamFailure why) {
        Exchange exchange = inFlight.remove(stream);
        if (exchange == null) {
            return false;
        }
        counters.increment(SwimCounter.EXCHANGES_FAILED);
        if (why == StreamFailure.REFUSED) {
            joiner.onUnavailable(exchange.to());
        }
        return true;
    }

    /** Handles a message on a stream that another member opened. */
    void accept(HostPort from, StreamMessage message, long nowNanos) {
        switch (message) {
            case StreamMessage.Request request -> request(request, nowNanos);
            case StreamMessage.Push push -> {
                String sender = push.self().subject();
                if (!sender.equals(self.id())) {
                    rules.alive(push.self(), Optional.empty(), nowNanos);
                    rules.merge(push.entries(), sender, from, nowNanos);
                    joiner.onContact(push.self().node().gossip(), push.joining());
                    table.get(sender)
                            .filter(entry -> entry.state == MemberState.DEAD)
                            .ifPresent(entry -> pending.exchange(entry.address()));
                }
            }
            case StreamMessage.StreamPing ping -> {
                if (ping.target().equals(self.id())) {
                    outbox.reply(new StreamMessage.StreamAck(config.cluster(), self.id()));
                }
            }
            case StreamMessage.DeathQuery query -> {
                long declaredDeadUpTo = table.get(query.sender())
                        .map(entry -> entry.declaredDeadUpTo)
                        .orElse(-1L);
                outbox.reply(new StreamMessage.DeathReply(
                        config.cluster(),
                        declaredDeadUpTo < 0 ? OptionalLong.empty() : OptionalLong.of(declaredDeadUpTo)));
            }
            case StreamMessage.Same _,
                    StreamMessage.FullState _,
                    StreamMessage.Taken _,
                    StreamMessage.OtherCluster _,
                    StreamMessage.StreamAck _,
                    StreamMessage.DeathReply _ -> {} // A reply cannot open a stream.
        }
    }

    private void request(StreamMessage.Request request, long nowNanos) {
        Claim.Alive requester = request.self();
        if (requester.subject().equals(self.id())) {
            sameIdentity(requester, request.joining());
            return;
        }
        MemberEntry known = table.get(requester.subject()).orElse(null);
        if (known != null
                && known.live()
                && !known.address().equals(requester.node().gossip())) {
            counters.increment(SwimCounter.IDENTITIES_REFUSED);
            pending.probe(known.id());
            outbox.reply(
                    new StreamMessage.Taken(config.cluster(), new Claim.Alive(known.node, known.incarnation), false));
            return;
        }
        rules.alive(requester, Optional.empty(), nowNanos);
        // The digest does not cover suspicions, and datagrams may not reach the suspect.
        boolean mustRefute = known != null && known.state == MemberState.SUSPECT;
        if (!mustRefute && request.digest() == table.digest(self.claim())) {
            outbox.reply(new StreamMessage.Same(config.cluster(), self.claim(), self.joining()));
        } else {
            outbox.reply(new StreamMessage.FullState(config.cluster(), self.claim(), self.joining(), list()));
        }
    }

    private void sameIdentity(Claim.Alive other, boolean otherJoining) {
        if (other.node().sameProcess(self.node())) {
            return; // This node reached itself through another of its addresses.
        }
        if (outranks(other, otherJoining)) {
            stepDown(other.node().gossip());
        } else {
            counters.increment(SwimCounter.IDENTITIES_REFUSED);
            outbox.reply(new StreamMessage.Taken(config.cluster(), self.claim(), self.joining()));
        }
    }

    /**
     * Returns whether another process wins an id conflict: members beat joining nodes, then the higher incarnation
     * wins, then the higher run.
     */
    private boolean outranks(Claim.Alive other, boolean otherJoining) {
        if (otherJoining || self.joining()) {
            return !otherJoining;
        }
        return other.incarnation() != self.incarnation()
                ? other.incarnation() > self.incarnation()
                : other.node().run() > self.node().run();
    }

    private void stepDown(HostPort holder) {
        if (self.joining()) {
            outbox.add(new Effect.IdentityTaken(holder, false));
        } else if (self.isActive()) {
            log.warn("node id {} is in use by {}; leaving the cluster", self.id(), holder);
            self.enter(LocalMember.Phase.STOPPED);
            Claim.Left left = new Claim.Left(self.id(), self.incarnation());
            table.sample(NOTIFIED_DIRECTLY_MAX, entry -> true).forEach(entry -> outbox.send(entry.address(), left));
            outbox.add(new Effect.IdentityTaken(holder, true));
        }
    }

    /** Handles a reply and returns whether the stream belongs to an exchange. */
    boolean answered(long stream, StreamMessage reply, long nowNanos) {
        Exchange exchange = inFlight.remove(stream);
        if (exchange == null) {
            return false;
        }
        switch (reply) {
            case StreamMessage.FullState fullState -> {
                if (!fullState.self().subject().equals(self.id())) {
                    String sender = fullState.self().subject();
                    rules.alive(fullState.self(), Optional.empty(), nowNanos);
                    rules.mergeReply(fullState.entries(), sender, exchange.to(), nowNanos);
                    joiner.onContact(exchange.to(), fullState.joining());
                    List<StateEntry> lacking = lacking(fullState);
                    if (!lacking.isEmpty()) {
                        outbox.push(
                                stream,
                                new StreamMessage.Push(config.cluster(), self.claim(), self.joining(), lacking));
                        return true;
                    }
                }
            }
            case StreamMessage.Same same -> {
                if (!same.self().subject().equals(self.id())) {
                    rules.alive(same.self(), Optional.empty(), nowNanos);
                    joiner.onContact(exchange.to(), same.joining());
                }
            }
            case StreamMessage.Taken taken -> {
                if (taken.holder().subject().equals(self.id())) {
                    taken(taken, exchange);
                }
            }
            case StreamMessage.OtherCluster _ -> {
                pending.exchange(exchange.to()); // This node has adopted the replier's cluster id by now.
            }
            case StreamMessage.Request _,
                    StreamMessage.Push _,
                    StreamMessage.StreamPing _,
                    StreamMessage.StreamAck _,
                    StreamMessage.DeathQuery _,
                    StreamMessage.DeathReply _ -> {} // These are no replies to a request for state.
        }
        outbox.add(new Effect.CloseStream(stream));
        return true;
    }

    private void taken(StreamMessage.Taken taken, Exchange exchange) {
        HostPort holder = taken.holder().node().gossip();
        if (self.joining() || (holder.equals(exchange.to()) && outranks(taken.holder(), taken.joining()))) {
            stepDown(holder);
        } else {
            pending.exchange(holder);
        }
    }

    private List<StateEntry> list() {
        List<StateEntry> entries = new ArrayList<>();
        for (MemberEntry entry : table.live()) {
            entries.add(entry.stateEntry());
        }
        int skipped = table.gone().size() - CodecLimits.DEAD_SENT_MAX;
        for (MemberEntry entry : table.gone()) {
            if (skipped-- <= 0) {
                entries.add(entry.stateEntry());
            }
        }
        return entries;
    }

    private List<StateEntry> lacking(StreamMessage.FullState fullState) {
        Map<String, StateEntry> theirs = new HashMap<>();
        fullState.entries().forEach(entry -> theirs.put(entry.node().id(), entry));
        List<StateEntry> lacking = new ArrayList<>(list());
        lacking.removeIf(ours -> {
            StateEntry their = theirs.get(ours.node().id());
            return ours.node().id().equals(fullState.self().subject())
                    || (their != null && !newer(ours.incarnation(), ours.state(), their));
        });
        StateEntry me = theirs.get(self.id());
        if (me != null && newer(self.incarnation(), MemberState.ALIVE, me)) {
            // The push carries this node's claim anyway; the entry ensures that a push is sent.
            lacking.add(new StateEntry(self.node(), self.incarnation(), MemberState.ALIVE));
        }
        return lacking;
    }

    private static boolean newer(long incarnation, MemberState state, StateEntry their) {
        return incarnation != their.incarnation()
                ? incarnation > their.incarnation()
                : state.compareTo(their.state()) > 0;
    }

    long nextNanos() {
        long next = nextNanos;
        for (Exchange exchange : inFlight.values()) {
            next = Math.min(next, exchange.untilNanos());
        }
        boolean hasCapacity = inFlight.size() < config.exchange().concurrentMax();
        return hasCapacity && pending.hasExchange() ? 0 : next;
    }
}
