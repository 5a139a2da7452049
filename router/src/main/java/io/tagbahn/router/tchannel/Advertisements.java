// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel;

import io.netty.channel.ConnectTimeoutException;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.Signal;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.model.Tag;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes advertisements to the registry as ordinary registrations, whose lease each {@code ad} renews. Confined to the
 * event loop.
 *
 * <p>The thesis's client sends its tags in parallel batches, possibly to different routers, so an {@code ad} only ever
 * adds tags. The writes of one instance run in order, and the batches that arrive during a write become one write.
 *
 * <p>The lease has to be long, so a closed connection is used as a hint: if the instance's port then refuses a
 * connection, the instance is deregistered at once.
 */
final class Advertisements {

    private static final Logger log = LoggerFactory.getLogger(Advertisements.class);

    /** Instances with a write in flight. */
    private static final int WRITING_MAX = 10_000;
    /** Writes of one instance that wait for the one in flight. Only alternating kinds add to them. */
    private static final int WAITING_MAX = 8;
    /** Further instances are registered, but only their lease ends them. */
    private static final int REMEMBERED_MAX = 100_000;

    private static final int CREATE_ATTEMPTS_MAX = 5;
    /** A stopping process may close its connections a moment before its port. */
    private static final Duration PROBE_DELAY = Duration.ofMillis(200);

    private static final int PROBES_MAX = 3;

    private enum Kind {
        ADVERTISE,
        WITHDRAW
    }

    private record Write(Kind kind, Set<Tag> tags, CompletableFuture<Void> done) {}

    private record Grant(long generation, long expiresAtNanos) {
        boolean hasExpired(long nowNanos) {
            return expiresAtNanos - nowNanos < 0;
        }
    }

    private final RegistryClient registry;
    private final Connections connections;
    private final Duration lease;
    /** Has a key for each instance with a write in flight. */
    private final Map<InstanceId, Deque<Write>> waiting = new HashMap<>();
    /** The leases that this router obtained, by the instance's address. */
    private final Map<HostPort, Map<InstanceId, Grant>> grants = new HashMap<>();

    private final Set<HostPort> probing = new HashSet<>();
    private int remembered;

    Advertisements(RegistryClient registry, Connections connections, Duration lease) {
        this.registry = registry;
        this.connections = connections;
        this.lease = lease;
        connections.loop().execute(this::forgetExpired);
    }

    /** Registers an instance, or renews its lease, and adds the tags to those that it has. */
    CompletableFuture<Void> advertise(Instance instance, List<Tag> tags) {
        return submit(instance, new Write(Kind.ADVERTISE, new LinkedHashSet<>(tags), new CompletableFuture<>()));
    }

    /** Deregisters an instance with all its tags. */
    CompletableFuture<Void> withdraw(Instance instance) {
        return submit(instance, new Write(Kind.WITHDRAW, new HashSet<>(), new CompletableFuture<>()));
    }

    private CompletableFuture<Void> submit(Instance instance, Write write) {
        Deque<Write> queue = waiting.get(instance.id());
        Write last = queue == null ? null : queue.peekLast();
        if (last != null && last.kind() == write.kind()) {
            last.tags().addAll(write.tags());
            return last.done();
        }
        if (queue == null ? waiting.size() >= WRITING_MAX : queue.size() >= WAITING_MAX) {
            return CompletableFuture.failedFuture(new Overloaded(
                    "too many advertisements are waiting for the registry", Signal.TRY_ELSEWHERE, Optional.empty()));
        }
        if (queue == null) {
            queue = new ArrayDeque<>();
            waiting.put(instance.id(), queue);
            execute(instance, write, queue);
        } else {
            queue.add(write);
        }
        return write.done();
    }

    private void execute(Instance instance, Write write, Deque<Write> queue) {
        InstanceId id = instance.id();
        CompletionStage<Void> written = switch (write.kind()) {
            case ADVERTISE ->
                add(instance, List.copyOf(write.tags()), 0, CREATE_ATTEMPTS_MAX)
                        .thenAcceptAsync(grant -> remember(instance.address(), grant), connections.loop());
            case WITHDRAW ->
                registry.deregisterAsync(new LeaseRef(id, 0))
                        .thenRunAsync(() -> grantsOf(instance.address()).remove(id), connections.loop());
        };
        written.whenCompleteAsync(
                (nothing, error) -> {
                    if (error == null) {
                        write.done().complete(null);
                    } else {
                        write.done().completeExceptionally(Futures.cause(error));
                    }
                    if (queue.isEmpty()) {
                        waiting.remove(id);
                    } else {
                        execute(instance, queue.remove(), queue);
                    }
                },
                connections.loop());
    }

    /**
     * Adds tags, and creates the registration if it is missing. Creating is a compare-and-set: it uses the successor of
     * a generation that was known before the instance was found missing, so it cannot replace what another router has
     * written since. It carries no tags, so routers that create at the same moment write the same thing.
     */
    private CompletionStage<LeaseGrant> add(Instance instance, List<Tag> tags, long known, int attemptsLeft) {
        return registry.advertiseAsync(
                        new RegisterRequest(instance, tags, Optional.of(lease), RegisterMode.ADD, OptionalLong.empty()))
                .exceptionallyCompose(error -> Futures.cause(error) instanceof NotFound && attemptsLeft > 0
                        ? create(instance, known + 1)
                                .thenCompose(newest -> add(instance, tags, newest, attemptsLeft - 1))
                        : CompletableFuture.failedFuture(error));
    }

    /** Returns the newest generation that the registry knows, whether or not this call created it. */
    private CompletionStage<Long> create(Instance instance, long generation) {
        return registry.advertiseAsync(new RegisterRequest(
                        instance, List.of(), Optional.of(lease), RegisterMode.REPLACE, OptionalLong.of(generation)))
                .thenApply(LeaseGrant::generation)
                .exceptionallyCompose(error -> Futures.cause(error) instanceof StaleGeneration stale
                        ? CompletableFuture.completedFuture(stale.current())
                        : CompletableFuture.failedFuture(error));
    }

    // ------------------------------------------------------------ dead instances

    private void remember(HostPort address, LeaseGrant granted) {
        InstanceId id = granted.instanceId();
        if (remembered < REMEMBERED_MAX || grantsOf(address).containsKey(id)) {
            Grant grant = new Grant(
                    granted.generation(),
                    connections.nowNanos() + granted.lease().toNanos());
            if (grants.computeIfAbsent(address, key -> new HashMap<>()).put(id, grant) == null) {
                remembered++;
            }
        }
    }

    private Map<InstanceId, Grant> grantsOf(HostPort address) {
        return grants.getOrDefault(address, new HashMap<>());
    }

    private void forgetExpired() {
        long nowNanos = connections.nowNanos();
        grants.values().forEach(each -> each.values().removeIf(grant -> grant.hasExpired(nowNanos)));
        grants.values().removeIf(Map::isEmpty);
        remembered = grants.values().stream().mapToInt(Map::size).sum();
        connections.loop().after(lease, this::forgetExpired);
    }

    /** Checks the instances that were advertised here from an address whose connection has closed. */
    void disconnected(String hostPort) {
        HostPort address;
        try {
            address = HostPort.parse(hostPort);
        } catch (InvalidArgument e) {
            return; // a client that does not listen
        }
        if (grants.containsKey(address) && probing.add(address)) {
            probeLater(address, PROBES_MAX);
        }
    }

    private void probeLater(HostPort address, int probesLeft) {
        connections.loop().after(PROBE_DELAY, () -> {
            // Taken before dialling: a process that restarts on the same port meanwhile gets a newer generation.
            Map<InstanceId, Grant> before = new HashMap<>(grantsOf(address));
            before.values().removeIf(grant -> grant.hasExpired(connections.nowNanos()));
            if (before.isEmpty()) {
                probing.remove(address);
                return;
            }
            connections.connect(address).whenComplete((connection, error) -> {
                if (error != null && isRefusal(Futures.cause(error))) {
                    before.forEach((id, grant) -> deregister(address, id, grant));
                } else if (error != null && probesLeft > 1) {
                    probeLater(address, probesLeft - 1);
                    return;
                }
                probing.remove(address);
            });
        });
    }

    /** A timeout proves nothing, because this router may be the one that is cut off. */
    private static boolean isRefusal(Throwable error) {
        return error instanceof ConnectException && !(error instanceof ConnectTimeoutException);
    }

    private void deregister(HostPort address, InstanceId id, Grant grant) {
        grantsOf(address).remove(id, grant);
        registry.deregisterAsync(new LeaseRef(id, grant.generation())).whenComplete((nothing, error) -> {
            if (error == null) {
                log.info("deregistered {}: its port refuses connections", id);
            } else { // usually a later ad through another router, which then does the same
                log.debug("cannot deregister {}", id, error);
            }
        });
    }
}
