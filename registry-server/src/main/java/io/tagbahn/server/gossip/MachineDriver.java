// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.gossip;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.protocol.Refusal;
import io.tagbahn.server.security.PacketCipher;
import io.tagbahn.server.swim.ClusterId;
import io.tagbahn.server.swim.Effect;
import io.tagbahn.server.swim.MemberView;
import io.tagbahn.server.swim.NodeRecord;
import io.tagbahn.server.swim.StreamFailure;
import io.tagbahn.server.swim.SwimCounter;
import io.tagbahn.server.swim.SwimMachine;
import java.net.ConnectException;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Feeds a {@link SwimMachine} with input and executes its effects. Confined to one event loop. */
final class MachineDriver {

    /** Receives membership events on the event loop. */
    interface Listener {
        void changed(List<MemberView> members);

        void takenForDead();

        void evicted(HostPort holder);

        /** Returns whether the node holds data. Polled until it does; must not block. */
        boolean holdsData();
    }

    private static final byte[] NOTHING = {};

    private static final Logger log = LoggerFactory.getLogger(MachineDriver.class);

    private final SwimMachine machine;
    private final String id;
    private final HostPort address;
    private final MembershipStore store;
    private final Streams streams;
    private final SeedLookup seeds;
    private final Listener listener;
    private final EventLoop loop;

    /** Writes the files in order. A slow disk must not delay the answers to probes. */
    private final Executor disk;

    private final LongSupplier ticker;
    private final DatagramPort port;
    private final PacketCipher cipher;
    private final HostAddresses addresses;
    private final boolean startedNew;
    private final Map<Long, HostPort> open = new HashMap<>();
    private final CompletableFuture<Void> joined = new CompletableFuture<>();
    private final CompletableFuture<Void> left = new CompletableFuture<>();
    private @Nullable HostPort holder;
    private @Nullable ScheduledFuture<?> tick;
    private long tickAtNanos;
    private boolean lookingUpSeeds;
    private boolean evicted;
    private boolean dataReported;
    private volatile Optional<ClusterId> clusterId;
    private boolean peersPersisted;
    private long persistedIncarnation;

    /** Incarnations reserved per disk write, so that most refutations need none. */
    private static final long INCARNATIONS_AHEAD = 16;

    MachineDriver(
            MembershipConfig config,
            PacketCipher cipher,
            NodeRecord record,
            MembershipStore store,
            Streams streams,
            SeedLookup seeds,
            Listener listener,
            EventLoop loop,
            Executor disk,
            Executor lookups,
            LongSupplier ticker,
            RandomGenerator random) {
        this.cipher = cipher;
        this.id = record.id();
        this.address = record.gossip();
        this.store = store;
        this.streams = streams;
        this.seeds = seeds;
        this.listener = listener;
        this.loop = loop;
        this.disk = disk;
        this.ticker = ticker;
        this.addresses = new HostAddresses(lookups, loop);
        this.clusterId = store.clusterId();
        List<HostPort> remembered = store.peers();
        this.startedNew = clusterId.isEmpty() && remembered.isEmpty();
        this.machine = new SwimMachine(
                config.swim(),
                record,
                store.incarnation() + 1,
                clusterId,
                config.seeds(),
                remembered,
                new SplittableRandom(random.nextLong()),
                ticker.getAsLong());
        this.port = DatagramPort.open(loop, config.bind(), this::datagram);
    }

    void start() {
        loop.execute(() -> execute(machine.start(ticker.getAsLong()), null));
    }

    /** Completes when this node has joined a cluster, or fails with {@link DuplicateNodeId}. */
    CompletableFuture<Void> joined() {
        return joined;
    }

    /** Completes when this node's leave has been gossiped. */
    CompletableFuture<Void> left() {
        return left;
    }

    /** Returns the persistent cluster id, once there is one. May be called from any thread. */
    Optional<ClusterId> clusterId() {
        return clusterId;
    }

    /** May be called from any thread. */
    boolean isNew() {
        return startedNew && (!joined.isDone() || joined.isCompletedExceptionally());
    }

    void closePort() {
        port.close();
    }

    private void datagram(HostPort from, byte[] bytes) {
        cipher.open(bytes).ifPresent(packet -> execute(machine.datagram(from, packet, ticker.getAsLong()), null));
    }

    void accept(HostPort from, byte[] message, CompletableFuture<byte[]> response) {
        execute(machine.accept(from, message, ticker.getAsLong()), response);
        response.complete(NOTHING);
    }

    void announce(Map<String, String> metadata) {
        execute(machine.announce(metadata, ticker.getAsLong()), null);
        publishMembers();
    }

    /** Probes a member immediately after its connection was lost. */
    void lost(String member) {
        execute(machine.linkLost(member, ticker.getAsLong()), null);
    }

    void synchronize(String member) {
        execute(machine.synchronize(member, ticker.getAsLong()), null);
    }

    void refusedBy(Refusal refusal) {
        execute(machine.refusedBy(refusal, ticker.getAsLong()), null);
    }

    void leave() {
        reportData();
        execute(machine.leaveCluster(ticker.getAsLong()), null);
        if (evicted) {
            left.complete(null); // an evicted node has no leave to announce
        }
    }

    Map<SwimCounter, Long> counts() {
        Map<SwimCounter, Long> counts = new EnumMap<>(SwimCounter.class);
        for (SwimCounter counter : SwimCounter.values()) {
            counts.put(counter, machine.count(counter));
        }
        return counts;
    }

    private void tick() {
        tick = null;
        reportData();
        execute(machine.tick(ticker.getAsLong()), null);
    }

    private void reportData() {
        if (!dataReported && listener.holdsData()) {
            dataReported = true;
            execute(machine.dataStored(ticker.getAsLong()), null);
        }
    }

    private void scheduleTick() {
        long atNanos = machine.nextTickNanos();
        ScheduledFuture<?> waiting = tick;
        if (waiting != null) {
            if (atNanos == tickAtNanos) {
                return;
            }
            waiting.cancel(false);
        }
        tickAtNanos = atNanos;
        long delayNanos = Math.max(0, atNanos - ticker.getAsLong());
        try {
            tick = loop.schedule(this::tick, delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            log.debug("gossip has stopped; not scheduling a tick");
        }
    }

    private void execute(List<Effect> effects, @Nullable CompletableFuture<byte[]> response) {
        boolean changed = false;
        for (Effect effect : effects) {
            changed |= execute(effect, response);
        }
        port.flush();
        if (changed) {
            publishMembers();
        }
        scheduleTick();
    }

    private void publishMembers() {
        List<MemberView> members = machine.members();
        // Saved peers make a node count as a former member, so it saves none before it has joined.
        if (!peersPersisted && joined.isDone()) {
            List<HostPort> others = members.stream()
                    .filter(member -> member.live() && !member.id().equals(id))
                    .map(member -> member.record().gossip())
                    .toList();
            if (!others.isEmpty()) {
                // The machine persists peers only periodically. A node that exits before then must also be able to
                // rejoin.
                peersPersisted = true;
                disk.execute(() -> store.savePeers(others));
            }
        }
        listener.changed(members);
    }

    /** Executes one effect and returns whether the member list has changed. */
    private boolean execute(Effect effect, @Nullable CompletableFuture<byte[]> response) {
        switch (effect) {
            case Effect.OpenStream stream -> open(stream);
            case Effect.PushStream push -> {
                HostPort to = open.remove(push.stream());
                if (to != null) {
                    streams.exchange(to, push.message(), MembershipConfig.STREAM_TIMEOUT)
                            .whenComplete((none, error) -> logPushFailure(to, error));
                }
            }
            case Effect.CloseStream close -> open.remove(close.stream());
            case Effect.ResolveSeeds resolve -> findSeeds(resolve.seeds());
            case Effect.PersistIncarnation persist -> persistIncarnation(persist.incarnation());
            case Effect.PersistClusterId persist -> {
                disk.execute(() -> {
                    store.saveClusterId(persist.id());
                    clusterId = Optional.of(persist.id());
                });
            }
            case Effect.PersistPeers persist -> disk.execute(() -> store.savePeers(persist.peers()));
            case Effect.Joined alone -> {
                joined(alone.alone());
                return true;
            }
            case Effect.JoinFailed failed -> joined.completeExceptionally(new Unauthorized(failed.reason()));
            case Effect.TakenForDead _ -> listener.takenForDead();
            case Effect.LeaveSpread _ -> left.complete(null);
            case Effect.IdentityTaken taken -> {
                holder = taken.holder();
                if (taken.steppedDown()) {
                    evicted = true;
                    listener.evicted(taken.holder());
                }
            }
            case Effect.Send send ->
                addresses
                        .of(send.to(), ticker.getAsLong())
                        .ifPresent(to -> port.send(to, cipher.seal(send.datagram())));
            case Effect.Reply reply -> {
                if (response != null) {
                    response.complete(reply.message());
                }
            }
            case Effect.Changed _, Effect.Forgotten _ -> {
                return true;
            }
        }
        return false;
    }

    private void joined(boolean alone) {
        HostPort other = holder;
        if (alone && other != null) {
            joined.completeExceptionally(new DuplicateNodeId(id, other));
        } else {
            log.info(
                    "member {} at {} {}",
                    id,
                    address,
                    alone ? "is the only member of its cluster" : "joined a cluster of " + machine.liveMembers());
            publishMembers();
            joined.complete(null);
        }
    }

    private void persistIncarnation(long incarnation) {
        if (incarnation > persistedIncarnation) {
            long reserved = incarnation + INCARNATIONS_AHEAD;
            persistedIncarnation = reserved;
            disk.execute(() -> store.saveIncarnation(reserved));
        }
    }

    private void open(Effect.OpenStream stream) {
        if (open.size() >= MembershipConfig.STREAMS_MAX) {
            loop.execute(() -> failed(stream.stream(), StreamFailure.OTHER));
            return;
        }
        open.put(stream.stream(), stream.to());
        streams.exchange(stream.to(), stream.message(), MembershipConfig.STREAM_TIMEOUT)
                .whenComplete((reply, error) -> {
                    try {
                        loop.execute(() -> ended(stream.stream(), reply, error));
                    } catch (RejectedExecutionException e) {
                        log.debug("gossip has stopped; dropping a reply from {}", stream.to());
                    }
                });
    }

    private void ended(long stream, byte @Nullable [] reply, @Nullable Throwable error) {
        HostPort from = open.get(stream);
        if (from == null) {
            return; // the machine has already closed the stream
        }
        if (error != null || reply == null || reply.length == 0) {
            failed(stream, isRefusal(error) ? StreamFailure.REFUSED : StreamFailure.OTHER);
        } else {
            execute(machine.answered(stream, from, reply, ticker.getAsLong()), null);
            open.remove(stream);
        }
    }

    private void failed(long stream, StreamFailure why) {
        open.remove(stream);
        execute(machine.failed(stream, why, ticker.getAsLong()), null);
    }

    /** Matches the exact class, because a connect timeout is a subclass of {@link ConnectException}. */
    private static boolean isRefusal(@Nullable Throwable error) {
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            if (cause.getClass() == ConnectException.class) {
                return true;
            }
        }
        return false;
    }

    private static void logPushFailure(HostPort to, @Nullable Throwable error) {
        if (error != null) {
            log.debug("cannot push membership state to {}: {}", to, error.toString());
        }
    }

    private void findSeeds(List<String> names) {
        if (lookingUpSeeds) {
            return;
        }
        lookingUpSeeds = true;
        seeds.find(names).whenComplete((found, error) -> {
            try {
                loop.execute(() -> {
                    lookingUpSeeds = false;
                    execute(machine.seedsResolved(error == null ? found : Map.of(), ticker.getAsLong()), null);
                });
            } catch (RejectedExecutionException e) {
                log.debug("gossip has stopped; dropping resolved seeds");
            }
        });
    }
}
