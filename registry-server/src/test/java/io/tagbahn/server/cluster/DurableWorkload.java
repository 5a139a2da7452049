// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.history.History;
import io.tagbahn.history.Read;
import io.tagbahn.history.Write;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.Scope;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.model.TokenRequest;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.cache.ReadMode;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.health.CheckKey;
import io.tagbahn.server.protocol.CheckStatus;
import io.tagbahn.server.protocol.NamedCheck;
import io.tagbahn.server.protocol.NamedChecks;
import io.tagbahn.server.protocol.PersistentCopy;
import io.tagbahn.server.protocol.RegisterCommand;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;

/**
 * Simulated clients that use everything that nodes keep on disk: persistent registrations with TTL checks, status
 * overrides and tokens. They record every operation in a history.
 */
final class DurableWorkload {
    private static final int INSTANCES = 6;
    private static final String SERVICE = "durable";
    private static final List<String> TAGS = List.of("urn:a", "urn:b", "urn:c");
    private static final Duration STEP = Duration.ofMillis(50);
    /** Longer than any scenario, so that only reports change a result. */
    private static final Duration TTL = Duration.ofDays(1);

    private final SimulatedCluster cluster;
    private final History history;
    private final SplittableRandom random;
    private final List<Slot> slots = new ArrayList<>();
    private final List<Token.Created> tokens = new ArrayList<>();
    private int nextId;
    private boolean majorityUp;
    /** Increases whenever {@link #majorityUp} is set. */
    private int period;

    /** One instance. It is replaced after its deregistration, and after a write with an unknown outcome. */
    private final class Slot {
        private final InstanceId id = new InstanceId("p" + nextId++);
        private final CheckStatus initial = random.nextBoolean() ? CheckStatus.PASSING : CheckStatus.CRITICAL;
        private boolean passing = initial == CheckStatus.PASSING;
        private boolean registered;
        private boolean hidden;
        private boolean busy;
    }

    DurableWorkload(SimulatedCluster cluster, History history) {
        this.cluster = cluster;
        this.history = history;
        this.random = cluster.random.split();
        for (int i = 0; i < INSTANCES; i++) {
            slots.add(new Slot());
        }
    }

    /**
     * Says whether a majority of the nodes is up and has met. Check results and token changes are also accepted without
     * one, but promise nothing then, so the workload sends none.
     */
    void majorityUp(boolean up) {
        majorityUp = up;
        period++;
    }

    void start() {
        List<SimulatedNode> running = cluster.running();
        if (!running.isEmpty()) {
            SimulatedNode node = any(running);
            authenticate(node);
            if (node.cluster.isReady()) {
                request(node);
            }
        }
        cluster.at(STEP, this::start);
    }

    private void request(SimulatedNode node) {
        switch (random.nextInt(12)) {
            case 0, 1, 2 -> write(any(slots), node);
            case 3 -> export(node);
            case 4 -> changeToken(node);
            default -> lookUp(node);
        }
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    // ------------------------------------------------------------ instances

    private void write(Slot slot, SimulatedNode node) {
        if (slot.busy) {
            return;
        }
        int choice = random.nextInt(10);
        if (!slot.registered || choice < 2) {
            register(slot, node);
        } else if (choice < 4) {
            deregister(slot, node);
        } else if (choice < 5 || slot.hidden) {
            override(slot, node);
        } else if (majorityUp) {
            report(slot, node);
        }
    }

    private void register(Slot slot, SimulatedNode node) {
        NamedCheck check = new NamedCheck("ttl", "", "", new NamedCheck.Ttl(TTL), slot.initial, Optional.empty(), "");
        Instance instance = new NamedChecks(List.of(check))
                .declaredBy(Instance.of(new ServiceName(SERVICE), HostPort.parse("10.0.0.1:80"))
                        .withId(slot.id));
        String tag = any(TAGS);
        RegisterCommand command = RegisterCommand.of(RegisterRequest.persistent(instance, List.of(Tag.parse(tag))));
        List<Write> writes = new ArrayList<>();
        writes.add(history.registerPersistent(node.id, slot.id.value(), Set.of(SERVICE, tag)));
        if (!slot.registered) {
            writes.add(history.checkResult(node.id, slot.id.value(), slot.passing));
        }
        track(
                slot,
                writes,
                cluster.call(node, deadline -> node.cluster.coordinator().registerPersistent(command, deadline)),
                () -> slot.registered = true);
    }

    private void deregister(Slot slot, SimulatedNode node) {
        track(
                slot,
                List.of(history.deregister(node.id, slot.id.value())),
                cluster.call(
                        node, deadline -> node.cluster.coordinator().deregister(new LeaseRef(slot.id, 0), deadline)),
                () -> replace(slot));
    }

    private void override(Slot slot, SimulatedNode node) {
        boolean hide = !slot.hidden;
        InstanceStatus status = hide ? InstanceStatus.OUT_OF_SERVICE : InstanceStatus.UP;
        track(
                slot,
                List.of(history.override(node.id, slot.id.value(), hide)),
                cluster.call(node, deadline -> node.cluster.coordinator().setStatus(slot.id, status, "", deadline)),
                () -> slot.hidden = hide);
    }

    private void report(Slot slot, SimulatedNode node) {
        boolean pass = !slot.passing;
        CheckStatus status = pass ? CheckStatus.PASSING : CheckStatus.CRITICAL;
        CheckKey key = new CheckKey(slot.id, "ttl");
        track(
                slot,
                List.of(history.checkResult(node.id, slot.id.value(), pass)),
                whileMajorityUp(
                        cluster.call(node, deadline -> node.health.orElseThrow().route(key, status, "", deadline))),
                () -> slot.passing = pass);
    }

    /** Leaves the outcome of a write unknown if it was not accepted, or if nodes stopped meanwhile. */
    private CompletionStage<Void> whileMajorityUp(CompletionStage<Boolean> response) {
        int begunIn = period;
        return response.thenAccept(accepted -> {
            if (!accepted || period != begunIn) {
                throw new OutcomeUnknown("not known to have reached a majority");
            }
        });
    }

    private void track(Slot slot, List<Write> writes, CompletionStage<?> response, Runnable applied) {
        slot.busy = true;
        response.whenComplete((done, error) -> {
            slot.busy = false;
            if (error == null) {
                writes.forEach(Write::acknowledged);
                applied.run();
            } else if (isRefusedForLackOfMajority(error)) {
                writes.forEach(Write::rejected);
            } else {
                history.event(writes.get(0) + ": " + Futures.cause(error));
                replace(slot);
            }
        });
    }

    private static boolean isRefusedForLackOfMajority(Throwable error) {
        return Futures.cause(error) instanceof NotReady refusal
                && String.valueOf(refusal.getMessage()).contains("needs a majority");
    }

    private void replace(Slot slot) {
        slots.set(slots.indexOf(slot), new Slot());
    }

    private void lookUp(SimulatedNode node) {
        String entry = random.nextBoolean() ? SERVICE : any(TAGS);
        Read read = history.read(node.id);
        cluster.call(node, deadline -> node.cache.find(Namespace.DEFAULT, List.of(entry), ReadMode.CONFIRMED, deadline))
                .whenComplete((found, error) -> {
                    if (error != null || found.degraded()) {
                        read.incomplete();
                    } else {
                        read.found(Map.of(
                                entry,
                                found.peers().get(0).stream()
                                        .map(peer -> peer.instance().id().value())
                                        .toList()));
                    }
                });
    }

    private void export(SimulatedNode node) {
        Read read = history.read(node.id);
        cluster.call(
                        node,
                        deadline -> node.cluster.persistentRegistrations(Namespace.DEFAULT, Optional.empty(), deadline))
                .whenComplete((page, error) -> {
                    if (error != null || page.more()) {
                        read.incomplete();
                    } else {
                        read.exported(
                                SERVICE,
                                page.copies().stream()
                                        .filter(PersistentCopy::isLive)
                                        .map(copy -> copy.id().value())
                                        .toList());
                    }
                });
    }

    // ------------------------------------------------------------ tokens

    private void changeToken(SimulatedNode node) {
        if (!majorityUp) {
            return;
        }
        Instant now = Instant.ofEpochMilli(cluster.now().epochMillis());
        if (tokens.isEmpty() || random.nextInt(3) > 0) {
            Token.Created created = Token.create(
                    new TokenRequest(Set.of(Scope.READ), TokenLimits.NONE, Optional.empty(), Optional.empty()),
                    "test",
                    now,
                    random);
            tokens.add(created);
            replicate(
                    node,
                    created.token(),
                    history.createToken(node.id, created.token().id()));
        } else {
            Token token = recentToken().token();
            replicate(node, token.revokedAt(now), history.revokeToken(node.id, token.id()));
        }
    }

    private Token.Created recentToken() {
        return any(tokens.subList(Math.max(0, tokens.size() - INSTANCES), tokens.size()));
    }

    private void replicate(SimulatedNode node, Token token, Write write) {
        whileMajorityUp(cluster.call(node, deadline -> node.tokens.replicate(List.of(token), deadline))
                        .thenApply(result -> result.missing().isEmpty() || areAbsent(result.missing(), node)))
                .thenRun(write::acknowledged);
    }

    /** A node that is down catches up before it serves, unless it can form a majority without this one. */
    private static boolean areAbsent(List<String> nodes, SimulatedNode from) {
        return from.cluster.context().quorum().isReachable()
                && nodes.stream().noneMatch(from.cluster.view().reachable()::containsKey);
    }

    /** Unlike other requests, this also goes to nodes that are not ready, because every request begins with it. */
    private void authenticate(SimulatedNode node) {
        if (tokens.isEmpty()) {
            return;
        }
        Token.Created token = recentToken();
        Read read = history.read(node.id);
        try {
            node.access.caller(Optional.of(token.toNewToken(List.of()).token()));
            read.authenticated(token.token().id(), true);
        } catch (Unauthorized e) {
            read.authenticated(token.token().id(), false);
        } catch (NotReady e) {
            read.incomplete();
        }
    }
}
