// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.gossip;

import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.tagbahn.concurrent.Progress;
import io.tagbahn.concurrent.Threads;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Signal;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.LinkReport;
import io.tagbahn.server.cluster.view.Membership;
import io.tagbahn.server.cluster.view.NodeStage;
import io.tagbahn.server.cluster.view.ReplicaPlan;
import io.tagbahn.server.protocol.Refusal;
import io.tagbahn.server.security.PacketCipher;
import io.tagbahn.server.swim.ClusterId;
import io.tagbahn.server.swim.NodeRecord;
import io.tagbahn.server.swim.SwimCounter;
import io.tagbahn.text.Causes;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs cluster membership for a node: the SWIM state machine with its thread, sockets and persisted state.
 *
 * <p>Listeners run on a separate thread. A slow listener would otherwise delay the machine, which would mistake that
 * for a pause of the whole process.
 */
public final class Gossip implements Membership {

    private static final long RUN_MAX = 1L << 62;

    private static final Duration CANCELLATION_POLL = Duration.ofSeconds(1);
    private static final Logger log = LoggerFactory.getLogger(Gossip.class);

    private final Roster roster;
    private final MultiThreadIoEventLoopGroup group;
    private final EventLoop loop;
    private final ScheduledThreadPoolExecutor notifier;
    private final List<Progress> progress;
    private final ExecutorService disk = Executors.newSingleThreadExecutor(Threads.daemon("gossip-disk"));
    private final ExecutorService lookups = Executors.newSingleThreadExecutor(Threads.daemon("gossip-lookup"));
    private final MachineDriver driver;
    private final String id;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final List<Runnable> deathListeners = new CopyOnWriteArrayList<>();
    private final AtomicBoolean notificationPending = new AtomicBoolean();
    private final AtomicInteger accepts = new AtomicInteger();
    private boolean stopped;

    private Gossip(
            MembershipConfig config,
            PacketCipher cipher,
            ClusterMember self,
            MembershipStore store,
            Streams streams,
            SeedLookup seeds,
            Runnable evicted,
            BooleanSupplier holdsData,
            LongSupplier ticker,
            RandomGenerator random) {
        this.id = self.id();
        this.roster = new Roster(self);
        this.group =
                new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("gossip", true), NioIoHandler.newFactory());
        this.loop = group.next();
        this.notifier = new ScheduledThreadPoolExecutor(1, Threads.daemon("gossip-news"));
        this.progress = List.of(Progress.ofExecutor("gossip", loop), Progress.ofExecutor("gossip-news", notifier));
        NodeRecord record = new NodeRecord(
                self.id(),
                self.peerAddress(),
                self.address(),
                random.nextLong(RUN_MAX),
                self.weight(),
                self.locality(),
                roster.ownMetadata());
        try {
            this.driver = new MachineDriver(
                    config,
                    cipher,
                    record,
                    store,
                    streams,
                    seeds,
                    new DriverListener(evicted, holdsData),
                    loop,
                    task -> submit(disk, task),
                    task -> submit(lookups, task),
                    ticker,
                    random);
        } catch (RuntimeException e) {
            endThreads();
            throw e;
        }
    }

    /**
     * Binds the socket and starts joining the cluster.
     *
     * @param cipher encrypts and decrypts datagrams
     * @param self this node; its peer address must reach the bind address in {@code config}
     * @param evicted run if another live node takes over this node's id
     * @param holdsData whether this node holds data that must not be merged into another cluster; must not block
     * @throws UncheckedIOException if the port cannot be bound
     */
    public static Gossip start(
            MembershipConfig config,
            PacketCipher cipher,
            ClusterMember self,
            MembershipStore store,
            Streams streams,
            SeedLookup seeds,
            Runnable evicted,
            BooleanSupplier holdsData,
            LongSupplier ticker,
            RandomGenerator random) {
        Gossip gossip = new Gossip(config, cipher, self, store, streams, seeds, evicted, holdsData, ticker, random);
        gossip.driver.start();
        return gossip;
    }

    /** Forwards the driver's events to the listeners. */
    private final class DriverListener implements MachineDriver.Listener {

        private final Runnable evicted;
        private final BooleanSupplier holdsData;

        DriverListener(Runnable evicted, BooleanSupplier holdsData) {
            this.evicted = evicted;
            this.holdsData = holdsData;
        }

        @Override
        public boolean holdsData() {
            return holdsData.getAsBoolean();
        }

        @Override
        public void changed(List<io.tagbahn.server.swim.MemberView> members) {
            roster.update(members);
            notifyListeners();
        }

        @Override
        public void takenForDead() {
            later(() -> deathListeners.forEach(Runnable::run));
        }

        @Override
        public void evicted(HostPort holder) {
            log.error("another node at {} has taken over the node id {}; this node has left the cluster", holder, id);
            later(evicted);
        }
    }

    private void notifyListeners() {
        if (notificationPending.compareAndSet(false, true)) {
            later(() -> {
                notificationPending.set(false);
                listeners.forEach(Runnable::run);
            });
        }
    }

    private void later(Runnable task) {
        submit(notifier, task);
    }

    private static void submit(Executor thread, Runnable task) {
        try {
            thread.execute(() -> {
                try {
                    task.run();
                } catch (RuntimeException e) {
                    log.error("a membership task failed", e);
                }
            });
        } catch (RejectedExecutionException e) {
            log.debug("gossip has stopped; dropping a task");
        }
    }

    /**
     * Waits until this node has joined a cluster or started its own.
     *
     * @throws DuplicateNodeId if another live node has its id
     * @throws Unauthorized if the cluster has {@linkplain #rejected rejected} it, or its seeds keep refusing it
     * @throws NotReady on cancellation or interruption
     */
    public void awaitJoined(BooleanSupplier cancelled) {
        while (!joinsWithin(CANCELLATION_POLL)) {
            if (cancelled.getAsBoolean()) {
                throw new NotReady("stopped while joining the cluster", Optional.empty());
            }
        }
    }

    private boolean joinsWithin(Duration timeout) {
        try {
            driver.joined().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof DuplicateNodeId duplicate) {
                throw duplicate;
            }
            throw e.getCause() instanceof Unauthorized refusal ? refusal : new IllegalStateException(e.getCause());
        } catch (TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NotReady("interrupted while joining the cluster", Optional.empty());
        }
    }

    /** Fails the join because the cluster rejected this node, so that it does not start a cluster of its own. */
    public void rejected(Unauthorized why) {
        driver.joined().completeExceptionally(why);
    }

    /** See {@link io.tagbahn.server.swim.SwimMachine#refusedBy}. */
    public void refusedBy(Refusal refusal) {
        try {
            loop.execute(() -> driver.refusedBy(refusal));
        } catch (RejectedExecutionException e) {
            log.debug("gossip has stopped; ignoring a refusal from {}", refusal.address());
        }
    }

    /**
     * Handles a message that another member sent on a stream.
     *
     * @param from the sender's gossip address
     * @return the reply; an empty array if there is none
     */
    public CompletionStage<byte[]> accept(HostPort from, byte[] message) {
        if (accepts.incrementAndGet() > MembershipConfig.ACCEPTS_MAX) {
            accepts.decrementAndGet();
            return CompletableFuture.failedFuture(new Overloaded(
                    "membership message queue is full (" + MembershipConfig.ACCEPTS_MAX + ")",
                    Signal.TRY_ELSEWHERE,
                    Optional.empty()));
        }
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        try {
            loop.execute(() -> driver.accept(from, message, reply));
        } catch (RejectedExecutionException e) {
            reply.completeExceptionally(new NotReady("the node is stopping", Optional.empty()));
        }
        return reply.whenComplete((bytes, error) -> accepts.decrementAndGet());
    }

    /** Returns true if this node has never been in a cluster. */
    public boolean isNew() {
        return driver.isNew();
    }

    /** Returns the persistent cluster id; empty until the cluster has held data and agreed on one. */
    public Optional<ClusterId> clusterId() {
        return driver.clusterId();
    }

    /** Returns the progress of the threads that keep the list of members current. */
    public List<Progress> progress() {
        return progress;
    }

    /** Returns a snapshot of the machine's counters. */
    public CompletionStage<Map<SwimCounter, Long>> counts() {
        CompletableFuture<Map<SwimCounter, Long>> counts = new CompletableFuture<>();
        loop.execute(() -> counts.complete(driver.counts()));
        return counts;
    }

    @Override
    public List<ClusterMember> members() {
        return roster.members();
    }

    @Override
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    @Override
    public void onDeclaredDead(Runnable listener) {
        deathListeners.add(listener);
    }

    @Override
    public void announce(NodeStage stage) {
        roster.announce(stage);
        spreadOwnMetadata();
    }

    @Override
    public void announce(ReplicaPlan plan) {
        roster.announce(plan);
        spreadOwnMetadata();
    }

    @Override
    public void announce(LinkReport report) {
        roster.announce(report);
        spreadOwnMetadata();
    }

    private void spreadOwnMetadata() {
        notifyListeners();
        try {
            loop.execute(() -> driver.announce(roster.ownMetadata()));
        } catch (RejectedExecutionException e) {
            log.debug("gossip has stopped; not announcing {}", roster.ownMetadata());
        }
    }

    @Override
    public void lost(String member) {
        try {
            loop.execute(() -> driver.lost(member));
        } catch (RejectedExecutionException e) {
            log.debug("gossip has stopped; not probing {}", member);
        }
    }

    @Override
    public void synchronize(String member) {
        try {
            loop.execute(() -> driver.synchronize(member));
        } catch (RejectedExecutionException e) {
            log.debug("gossip has stopped; not synchronizing with {}", member);
        }
    }

    /** Announces that this node is leaving, waits for the gossip to spread, and {@linkplain #stop stops}. */
    @Override
    public void close() {
        try {
            loop.execute(driver::leave);
            driver.left().get(MembershipConfig.LEAVE_MAX.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            log.debug("gossip has already stopped");
        } catch (ExecutionException | TimeoutException e) {
            log.warn("other members may not know that this node has left: {}", Causes.reason(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        stop();
    }

    /** Closes the socket and stops the threads. Without {@link #close}, the other members see a crash. */
    public void stop() {
        synchronized (listeners) {
            if (stopped) {
                return;
            }
            stopped = true;
        }
        // Close the socket explicitly. If it is left to the loop's shutdown, it may stay bound until it is garbage
        // collected.
        driver.closePort();
        endThreads();
    }

    private void endThreads() {
        progress.forEach(Progress::end);
        notifier.shutdownNow();
        lookups.shutdownNow();
        try {
            group.shutdownGracefully(0, MembershipConfig.STOP_MAX.toMillis() / 2, TimeUnit.MILLISECONDS)
                    .await(MembershipConfig.STOP_MAX.toMillis(), TimeUnit.MILLISECONDS);
            disk.shutdown();
            if (!disk.awaitTermination(MembershipConfig.STOP_MAX.toMillis(), TimeUnit.MILLISECONDS)) {
                log.warn("the latest state of the membership may not be on disk");
            }
        } catch (InterruptedException e) {
            disk.shutdown();
            Thread.currentThread().interrupt();
        }
    }
}
