// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.client.CallConfig;
import io.tagbahn.client.NodesConfig;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Locality;
import io.tagbahn.model.Member;
import io.tagbahn.model.MemberState;
import io.tagbahn.text.Plural;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refreshes the list of registry nodes from the cluster membership: adds nodes that joined and drops nodes that left.
 *
 * <p>The configured addresses always stay. Another address is used only after the expected member has responded on it,
 * because an advertised address may be unreachable from this client or lead to another host. Refreshes never overlap,
 * and the number of nodes bounds the calls in flight.
 */
public final class NodeListRefresher {

    private static final Duration FIRST_AFTER = Duration.ofSeconds(5);
    private static final Duration TIMEOUT_MIN = Duration.ofSeconds(2);
    private static final Logger log = LoggerFactory.getLogger(NodeListRefresher.class);

    private record Listing(RegistryNode source, List<Member> members) {}

    private final PollingContext polling;
    private final NodePicker picker;
    private final List<HostPort> configured;
    private final NodesConfig config;
    private final Function<HostPort, RegistryNode> connect;
    private final BooleanSupplier used;
    private final long order;
    private final Duration timeout;

    // Accessed by one refresh at a time.
    private final Map<HostPort, String> configuredIds = new ConcurrentHashMap<>();
    /** The connections to addresses that have not responded yet. They stay open, because their handshakes may just be slow. */
    private final Map<HostPort, RegistryNode> unverified = new ConcurrentHashMap<>();

    private Map<String, Member> discovered = Map.of();
    private int failures;
    /** The context in which the members were listed. */
    private CallContext context = CallContext.NONE;

    /**
     * @param connect opens a temporary connection to verify a member's address
     * @param used whether the client has made a call; until then nothing is sent
     */
    public NodeListRefresher(
            PollingContext polling,
            NodePicker picker,
            RegistryClientConfig config,
            Function<HostPort, RegistryNode> connect,
            BooleanSupplier used) {
        this.polling = polling;
        this.picker = picker;
        this.configured = config.registries();
        this.config = config.nodes();
        this.connect = connect;
        this.used = used;
        this.order = polling.random().nextLong();
        this.timeout = timeout(config.call());
    }

    /** Not shorter than a read's: a call that times out closes a silent connection, which fails the other calls on it. */
    static Duration timeout(CallConfig config) {
        return config.readTimeout().compareTo(TIMEOUT_MIN) > 0 ? config.readTimeout() : TIMEOUT_MIN;
    }

    public void start() {
        Duration first = config.refreshEvery().compareTo(FIRST_AFTER) < 0 ? config.refreshEvery() : FIRST_AFTER;
        scheduleRefresh(first);
    }

    private void scheduleRefresh(Duration interval) {
        long nanos = interval.toNanos();
        polling.after(Duration.ofNanos(nanos / 2 + polling.random().nextLong(nanos / 2 + 1)), this::refresh);
    }

    private void refresh() {
        if (polling.isClosed().getAsBoolean()) {
            return;
        }
        if (!used.getAsBoolean()) {
            scheduleRefresh(FIRST_AFTER);
            return;
        }
        CompletionStage<Void> learnt = polling.calls()
                .housekeeping(timeout, (node, sent) -> {
                    context = sent;
                    return node.members(sent).thenApply(members -> new Listing(node, members));
                })
                .thenCompose(this::candidates)
                .thenCompose(this::learn);
        learnt.whenComplete((done, error) -> {
            if (error == null) {
                failures = 0;
                scheduleRefresh(config.refreshEvery());
            } else {
                log.debug(
                        "cannot refresh the list of registry nodes: {}",
                        Failures.of(error).getMessage());
                polling.after(polling.pauseAfter(failures++), this::refresh);
            }
        });
    }

    /** Returns the members to use, by id. Only a node that has a majority can tell that a member is gone. */
    private CompletionStage<Map<String, Member>> candidates(Listing listing) {
        Map<String, Member> there = listing.members().stream()
                .filter(member -> member.state() == MemberState.ALIVE
                        || (member.state() == MemberState.SUSPECT && discovered.containsKey(member.id())))
                .collect(Collectors.toMap(Member::id, Function.identity(), (one, other) -> one, LinkedHashMap::new));
        Map<String, Member> possible = new LinkedHashMap<>(discovered);
        listing.members().stream()
                .filter(member -> member.state() != MemberState.LEFT && member.state() != MemberState.JOINING)
                .forEach(member -> possible.put(member.id(), member));
        if (possible.size() == there.size()) {
            return CompletableFuture.completedFuture(there);
        }
        return listing.source()
                .status(CallContext.NONE.withDeadline(timeout))
                .thenApply(status -> KnownNode.Side.of(status) == KnownNode.Side.MAJORITY ? there : possible);
    }

    private CompletableFuture<Void> learn(Map<String, Member> there) {
        if (there.isEmpty()) {
            return CompletableFuture.completedFuture(null); // cannot be right: a node has just responded
        }
        return identifyConfigured(there).thenCompose(done -> verify(there)).thenAccept(verified -> {
            discovered = verified;
            publish(there, verified);
        });
    }

    /** Fetches the node ids at the configured addresses, so that no node is listed twice. */
    private CompletableFuture<Void> identifyConfigured(Map<String, Member> there) {
        List<CompletableFuture<?>> checks = new ArrayList<>();
        for (KnownNode known : picker.nodes()) {
            HostPort address = known.node().address();
            String id = configuredIds.getOrDefault(address, "");
            if (configured.contains(address) && !there.containsKey(id)) {
                checks.add(idAt(known.node())
                        .thenAccept(found -> found.ifPresent(each -> configuredIds.put(address, each))));
            }
        }
        return CompletableFuture.allOf(checks.toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<Optional<String>> idAt(RegistryNode node) {
        return node.status(context.withDeadline(timeout).withAttempt(0))
                .handle((status, error) -> error == null ? Optional.of(status.id()) : Optional.<String>empty())
                .toCompletableFuture();
    }

    /** Selects the members to use besides the configured addresses, and verifies those that are new. */
    private CompletableFuture<Map<String, Member>> verify(Map<String, Member> there) {
        List<Member> wanted = there.values().stream()
                .filter(member -> !configuredIds.containsValue(member.id()) && !configured.contains(member.address()))
                .sorted(Comparator.<Member>comparingInt(member -> distance(member.locality()))
                        .thenComparingInt(member -> discovered.containsKey(member.id()) ? 0 : 1)
                        .thenComparingLong(member -> member.id().hashCode() * 0x9E3779B97F4A7C15L ^ order))
                .limit(Math.max(0, config.nodesMax() - configured.size()))
                .toList();
        unverified.keySet().stream()
                .filter(address -> wanted.stream().map(Member::address).noneMatch(address::equals))
                .forEach(this::disconnect);
        Map<String, Member> verified = new ConcurrentHashMap<>();
        List<CompletableFuture<?>> checks = new ArrayList<>();
        for (Member member : wanted) {
            Member before = discovered.get(member.id());
            if (before != null && before.address().equals(member.address())) {
                verified.put(member.id(), member);
                continue;
            }
            RegistryNode node = unverified.computeIfAbsent(member.address(), connect);
            checks.add(idAt(node).thenAccept(id -> {
                id.ifPresent(found -> disconnect(member.address()));
                if (id.equals(Optional.of(member.id()))) {
                    verified.put(member.id(), member);
                }
            }));
        }
        return CompletableFuture.allOf(checks.toArray(CompletableFuture[]::new)).thenApply(done -> verified);
    }

    private void disconnect(HostPort address) {
        Optional.ofNullable(unverified.remove(address)).ifPresent(RegistryNode::close);
    }

    private void publish(Map<String, Member> there, Map<String, Member> verified) {
        Map<HostPort, Integer> addresses = new LinkedHashMap<>();
        for (HostPort address : configured) {
            Member member = there.get(configuredIds.getOrDefault(address, ""));
            addresses.put(address, distance(member == null ? Locality.UNKNOWN : member.locality()));
        }
        verified.values().forEach(member -> addresses.put(member.address(), distance(member.locality())));
        int before = picker.size();
        picker.set(addresses);
        if (picker.size() != before) {
            log.info("now using {} (was {})", Plural.of(picker.size(), "registry node"), before);
        }
    }

    private int distance(Locality there) {
        return config.here().distanceTo(there);
    }
}
