// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static io.tagbahn.server.cluster.SimulatedShop.BLUE;
import static io.tagbahn.server.cluster.SimulatedShop.GREEN;
import static io.tagbahn.server.cluster.SimulatedShop.PREVIEW;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NewToken;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.cluster.ReadPath.Answer;
import io.tagbahn.server.sim.SwimCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Pauses and partitions a {@link SimulatedShop} while an operator revokes tokens, changes a fallback list and replaces
 * instances. Clients use every {@link ReadPath} of every node, and each answer is checked against the guarantees.
 */
final class FreshnessScenario {
    private static final long NEVER = Long.MAX_VALUE;
    private static final long SECOND = 1_000 * SimulatedCluster.MILLI;
    private static final int TOKENS = 6;
    private static final List<List<Namespace>> FALLBACKS =
            List.of(List.of(), List.of(BLUE), List.of(GREEN), List.of(GREEN, BLUE));

    /** The time that the sides get to merge and repair, once every node sees all others again. */
    private static final Duration REPAIR = Duration.ofSeconds(9);

    /** The simulated network does not retransmit, so a partition may swallow a long poll for changes until it times out. */
    private static final long LOST_POLL_NANOS = 21 * SECOND;

    final List<String> violations = new ArrayList<>();

    /** The answers whose instances were checked, or the answers of a path that has none. */
    final Map<ReadPath, Integer> checked = new EnumMap<>(ReadPath.class);

    int refusedRevoked;

    private final SimulatedShop shop;
    private final SimulatedCluster cluster;
    private final SplittableRandom random;
    private final List<String> nodes;
    private final List<String> events = new ArrayList<>();
    private final List<Credential> tokens = new ArrayList<>();
    private final List<Write<List<Namespace>>> fallbacks = new ArrayList<>();
    private final List<Registration> registrations = new ArrayList<>();
    private final Map<String, Long> generations = new HashMap<>();
    private final List<Partition> partitions = new ArrayList<>();
    private final Set<Read> open = new HashSet<>();
    private final Set<String> paused = new HashSet<>();
    private int revoked;

    /** One operation. If it fails, it may still take effect at any later time. */
    private static final class Write<T> {
        private final T value;
        private long begunNanos = NEVER;
        private long acknowledgedNanos = NEVER;

        Write(T value) {
            this.value = value;
        }
    }

    /** @param notTold the nodes that the revocation has reported */
    private record Credential(Write<NewToken> revocation, Set<String> notTold) {}

    private record Registration(Namespace namespace, Write<String> added, Write<String> removed) {}

    private static final class Partition {
        private final long begunNanos;
        private final Set<String> minority;
        private long healedNanos = NEVER;
        private long repairedNanos = NEVER;

        Partition(long begunNanos, Set<String> minority) {
            this.begunNanos = begunNanos;
            this.minority = minority;
        }
    }

    private record Read(String node, ReadPath path, Optional<Credential> token, boolean continues, long begunNanos) {
        @Override
        public String toString() {
            return path + " at " + node + " since " + begunNanos / SimulatedCluster.MILLI + " ms";
        }
    }

    private FreshnessScenario(long seed) {
        int count = 3 + (int) (seed % 3);
        shop = new SimulatedShop(seed, count);
        cluster = shop.cluster;
        random = cluster.random.split();
        nodes = IntStream.range(0, count).mapToObj(SwimCluster::id).toList();
        for (int i = 0; i < TOKENS; i++) {
            tokens.add(new Credential(new Write<>(shop.readerToken()), new HashSet<>()));
        }
        fallbacks.add(done(List.of(BLUE)));
        for (Namespace namespace : List.of(BLUE, GREEN)) {
            String host = SimulatedShop.host(namespace, 0);
            registrations.add(new Registration(namespace, done(host), new Write<>(host)));
            generations.put(host, 0L);
        }
    }

    private static <T> Write<T> done(T value) {
        Write<T> write = new Write<>(value);
        write.begunNanos = 0;
        write.acknowledgedNanos = 0;
        return write;
    }

    /** Runs one or two rounds of pauses, and in every fifth seed a partition with a further pause. */
    static FreshnessScenario run(long seed) {
        FreshnessScenario scenario = new FreshnessScenario(seed);
        scenario.startClients();
        if (seed % 5 == 0) {
            scenario.partition();
        } else if (seed % 5 < 3) {
            scenario.pauses();
        }
        scenario.pauses();
        scenario.checkServing();
        return scenario;
    }

    String describe() {
        return String.join("\n", events);
    }

    private long now() {
        return cluster.nowNanos();
    }

    private void event(String text) {
        events.add(now() / SimulatedCluster.MILLI + " ms: " + text);
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private Duration upTo(int millis) {
        return Duration.ofMillis(1 + random.nextInt(millis));
    }

    // ------------------------------------------------------------ faults

    /** Pauses one node or two, for too short a time to be noticed, or until they are declared dead, or in between. */
    private void pauses() {
        Duration length = upTo(any(List.of(400, 2_000, 6_000, 6_000)));
        pause(any(nodes), length);
        if (random.nextInt(3) == 0) {
            pause(any(nodes), random.nextBoolean() ? length : upTo((int) length.toMillis()));
        }
        cluster.at(upTo((int) length.toMillis()), this::revoke);
        cluster.at(length.plus(upTo(300)), this::revoke);
        cluster.run(length.plusSeconds(1).plus(upTo(1_500)));
    }

    private void pause(String node, Duration length) {
        if (paused.add(node)) {
            event("pause " + node + " for " + length.toMillis() + " ms");
            cluster.node(node).process.pause(length);
            cluster.at(length, () -> paused.remove(node));
        }
    }

    private void partition() {
        int first = random.nextInt(nodes.size());
        Set<String> minority = new TreeSet<>();
        for (int i = random.nextInt((nodes.size() - 1) / 2); i >= 0; i--) {
            int number = (first + i) % nodes.size();
            minority.add(SwimCluster.id(number));
            cluster.members.network().side(SwimCluster.address(number), 1);
        }
        Partition partition = new Partition(now(), minority);
        partitions.add(partition);
        event("cut off " + minority);
        cluster.at(upTo(4_000), this::revoke);
        cluster.run(upTo(9_000));
        Duration length = upTo(1_000);
        pause(any(nodes), length);
        cluster.run(length);
        checkServing();
        cluster.members.network().heal();
        partition.healedNanos = now();
        event("heal");
        if (!cluster.runUntil(this::seeEachOther, Duration.ofSeconds(60))) {
            violations.add("the sides did not merge");
        }
        cluster.run(REPAIR);
        partition.repairedNanos = now();
    }

    private boolean seeEachOther() {
        return cluster.running().stream()
                .allMatch(node -> node.cluster.view().reachable().size() == nodes.size());
    }

    /** Every node must soon be ready and accept a token, on whichever side of a partition it is. */
    private void checkServing() {
        for (String node : nodes) {
            boolean serves = cluster.runUntil(
                    () -> shop.at(node).services().registry().status().ready()
                            && !shop.at(node)
                                    .services()
                                    .registry()
                                    .members(shop.operator)
                                    .toCompletableFuture()
                                    .isCompletedExceptionally(),
                    Duration.ofSeconds(11));
            if (!serves) {
                violations.add(node + " does not serve at " + now() / SimulatedCluster.MILLI + " ms");
            }
        }
    }

    // ------------------------------------------------------------ the operator

    private <T> CompletionStage<T> track(Write<?> write, String what, Supplier<CompletionStage<T>> call) {
        write.begunNanos = Math.min(write.begunNanos, now());
        long begunMillis = now() / SimulatedCluster.MILLI;
        return call.get().whenComplete((result, error) -> {
            event(what + " since " + begunMillis + " ms: " + (error == null ? "done" : Futures.cause(error)));
            if (error == null) {
                write.acknowledgedNanos = now();
            }
        });
    }

    private String coordinator() {
        return any(nodes.stream().filter(node -> !paused.contains(node)).toList());
    }

    private void revoke() {
        Credential token = tokens.get(revoked++);
        String node = coordinator();
        Write<NewToken> write = token.revocation();
        track(write, "revoke at " + node, () -> shop.revoke(node, write.value)).thenAccept(notTold -> {
            token.notTold().addAll(notTold);
            for (Read read : open) {
                if (read.continues()
                        && read.token().equals(Optional.of(token))
                        && !notTold.contains(read.node())
                        && !isHolding(read.node())) {
                    violations.add(read + " stays open after its token was revoked");
                }
            }
        });
    }

    /** A poll that has its result waits there for a moment, and is then judged by its token. */
    private boolean isHolding(String node) {
        return cluster.node(node).cluster.context().freshness().isHolding();
    }

    private void changeFallback() {
        Write<List<Namespace>> write = new Write<>(any(FALLBACKS));
        fallbacks.add(write);
        String node = coordinator();
        track(write, "fall back to " + write.value + " at " + node, () -> shop.setFallback(node, PREVIEW, write.value))
                .whenComplete((done, error) -> {
                    if (error != null && isRefusal(Futures.cause(error))) {
                        fallbacks.remove(write);
                    }
                    cluster.at(upTo(2_000), this::changeFallback);
                });
    }

    private static boolean isRefusal(Throwable error) {
        return error instanceof NotReady && !String.valueOf(error.getMessage()).contains("may be in effect");
    }

    /** Registers a new instance and then removes an older one, so that no namespace of the list is ever empty. */
    private void replaceInstance() {
        Namespace namespace = any(List.of(BLUE, GREEN));
        int number = registrations.size();
        String host = SimulatedShop.host(namespace, number);
        Registration oldest = registrations.stream()
                .filter(each -> each.namespace().equals(namespace) && each.removed().begunNanos == NEVER)
                .filter(each -> generations.containsKey(each.added().value))
                .findFirst()
                .orElseThrow();
        Registration next = new Registration(namespace, new Write<>(host), new Write<>(host));
        registrations.add(next);
        String node = coordinator();
        // Without its generation, a deregistration would miss a registration on the other side of a partition.
        String oldHost = oldest.added().value;
        LeaseRef old = new LeaseRef(new InstanceId(oldHost), generations.getOrDefault(oldHost, 0L));
        track(next.added(), "register " + host + " at " + node, () -> shop.register(node, namespace, number))
                .thenAccept(grant -> generations.put(host, grant.generation()))
                .thenCompose(registered -> track(
                        oldest.removed(),
                        "deregister " + oldHost + " at " + node,
                        () -> shop.deregister(node, namespace, old)))
                .whenComplete((done, error) -> cluster.at(upTo(1_500), this::replaceInstance));
    }

    // ------------------------------------------------------------ clients

    private void startClients() {
        cluster.run(Duration.ofSeconds(5)); // until the rings of the start are out of use
        changeFallback();
        replaceInstance();
        readAnywhere();
        for (String node : nodes) {
            for (ReadPath path : ReadPath.values()) {
                if (path.waits()) {
                    keepPolling(node, path, Optional.empty());
                } else {
                    read(
                            node,
                            path,
                            Optional.of(tokens.get(0)).filter(any -> path != ReadPath.CONSUL_DNS),
                            Optional.empty());
                }
            }
        }
        cluster.run(Duration.ofMillis(100)); // so that the faults meet warm caches
    }

    /** Prefers paused nodes, whose sockets collect the reads that they serve first when they resume. */
    private void readAnywhere() {
        String node = paused.isEmpty() || random.nextBoolean() ? any(nodes) : any(List.copyOf(new TreeSet<>(paused)));
        ReadPath path = any(List.of(ReadPath.values()));
        boolean anonymous = path == ReadPath.CONSUL_DNS || (path.fallsBack() && random.nextInt(3) == 0);
        Credential token = tokens.get(Math.max(0, revoked - random.nextInt(2)));
        read(node, path, anonymous ? Optional.empty() : Optional.of(token), Optional.empty());
        cluster.at(upTo(40), this::readAnywhere);
    }

    private void keepPolling(String node, ReadPath path, Optional<String> position) {
        read(node, path, Optional.of(tokens.get(revoked)), position)
                .whenComplete((answer, error) -> cluster.at(
                        upTo(200), () -> keepPolling(node, path, error == null ? answer.position() : position)));
    }

    private CompletionStage<Answer> read(
            String node, ReadPath path, Optional<Credential> token, Optional<String> position) {
        Read read = new Read(node, path, token, position.isPresent(), now());
        open.add(read);
        return shop.read(node, path, token.map(known -> known.revocation().value), position)
                .whenComplete((answer, error) -> {
                    open.remove(read);
                    check(read, answer, error == null ? null : Futures.cause(error));
                });
    }

    // ------------------------------------------------------------ the guarantees

    private void check(Read read, @Nullable Answer answer, @Nullable Throwable error) {
        Optional<Write<NewToken>> revocation = read.token().map(Credential::revocation);
        if (error instanceof Unauthorized
                && revocation.filter(write -> write.begunNanos != NEVER).isPresent()) {
            refusedRevoked++;
        } else if (error != null && !(error instanceof NotReady)) {
            violate(read, "failed with " + error);
        }
        if (answer == null) {
            return;
        }
        // A long poll is judged by the token and the fallback list at its end.
        long authorizedNanos = read.continues() ? now() : read.begunNanos();
        read.token().ifPresent(token -> {
            long knownNanos = token.notTold().contains(read.node()) ? visible(authorizedNanos) : authorizedNanos;
            if (token.revocation().acknowledgedNanos < knownNanos) {
                violate(read, "was served with a revoked token");
            }
        });
        checkMinority(read, answer);
        if (answer.hosts().isPresent() || read.path() == ReadPath.CATALOG) {
            checked.merge(read.path(), 1, Integer::sum);
        }
        answer.hosts().ifPresent(hosts -> checkInstances(read, hosts, answer.lag(), authorizedNanos));
    }

    /** Returns the time before which a write must have been acknowledged to be visible to a read at this time. */
    private long visible(long atNanos) {
        return visible(atNanos, 0);
    }

    /** @param afterHealingNanos how long a partition has effect after it has healed, if that is longer than the repair */
    private long visible(long atNanos, long afterHealingNanos) {
        return partitions.stream()
                .filter(partition ->
                        atNanos < partition.repairedNanos || atNanos - afterHealingNanos < partition.healedNanos)
                .mapToLong(partition -> partition.begunNanos)
                .reduce(atNanos, Math::min);
    }

    private void checkMinority(Read read, Answer answer) {
        for (Partition partition : partitions) {
            long cutOffNanos = read.begunNanos() - partition.begunNanos;
            if (!partition.minority.contains(read.node()) || cutOffNanos < 0 || partition.healedNanos != NEVER) {
                continue;
            }
            if (read.path() == ReadPath.CONSUL_CONSISTENT) {
                violate(read, "was served without a majority");
            } else if ((read.path() == ReadPath.CONSUL || read.path() == ReadPath.CONSUL_BLOCKING)
                    && cutOffNanos > SECOND
                    && answer.lag().plusMillis(1).toNanos() < cutOffNanos) {
                violate(read, "understates its age: " + answer.headers());
            }
        }
    }

    private void checkInstances(Read read, Set<String> hosts, Duration lag, long authorizedNanos) {
        long ageNanos = read.path().isConfirmed()
                ? 0
                : Math.max(SECOND, lag.plusMillis(1).toNanos());
        long sinceNanos = visible(read.begunNanos() - ageNanos, read.path().onlyFollowsLogs() ? LOST_POLL_NANOS : 0);
        List<List<Namespace>> lists =
                read.path().fallsBack() ? possibleFallbacks(visible(authorizedNanos)) : List.of(List.of(BLUE));
        if (lists.stream().noneMatch(list -> isResultOf(list, hosts, sinceNanos))) {
            violate(read, "found " + new TreeSet<>(hosts) + ", and the namespaces to read were one of " + lists);
        }
    }

    /** Returns the lists that no write had certainly replaced at a time. */
    private List<List<Namespace>> possibleFallbacks(long sinceNanos) {
        long replacedNanos = fallbacks.stream()
                .filter(write -> write.acknowledgedNanos < sinceNanos)
                .mapToLong(write -> write.begunNanos)
                .max()
                .orElse(0);
        return fallbacks.stream()
                .filter(write -> write.acknowledgedNanos >= replacedNanos)
                .map(write -> write.value)
                .toList();
    }

    /** Returns true if the first namespace of the list that has instances may have had just these since a time. */
    private boolean isResultOf(List<Namespace> list, Set<String> hosts, long sinceNanos) {
        for (Namespace namespace : list) {
            Set<String> required = new HashSet<>();
            Set<String> allowed = new HashSet<>();
            for (Registration each : registrations) {
                if (each.namespace().equals(namespace) && each.removed().acknowledgedNanos >= sinceNanos) {
                    allowed.add(each.added().value);
                    if (each.added().acknowledgedNanos < sinceNanos && each.removed().begunNanos == NEVER) {
                        required.add(each.added().value);
                    }
                }
            }
            if (hosts.containsAll(required) && allowed.containsAll(hosts)) {
                return true;
            }
            if (!required.isEmpty()) {
                return false;
            }
        }
        return hosts.isEmpty();
    }

    private void violate(Read read, String what) {
        violations.add(now() / SimulatedCluster.MILLI + " ms: " + read + " " + what);
    }
}
