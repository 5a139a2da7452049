// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.SteppedTimer;
import io.tagbahn.client.TestShop;
import io.tagbahn.client.TokenSource;
import io.tagbahn.client.VirtualTimeClient;
import io.tagbahn.client.calls.BreakerConfig;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.CalledHost;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.calls.NotSent;
import io.tagbahn.client.internal.calls.VirtualTimeCallers;
import io.tagbahn.client.internal.inference.copy.SimulatedFleet.Disqualification;
import io.tagbahn.client.internal.inference.copy.SimulatedFleet.Form;
import io.tagbahn.client.internal.inference.copy.SimulatedFleet.Life;
import io.tagbahn.client.internal.inference.copy.SimulatedFleet.Offer;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.model.Instance;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.testsupport.Suites;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Judges the calls of a {@link Caller}, and the answers of its copy, against the history that the registry has acknowledged. The whole client runs
 * in virtual time. Run other seeds with {@code -Ddeploys.seed=N} and {@code -Ddeploys.seeds=COUNT}.
 */
@Tag(Suites.SPLIT)
@Tag("extended")
class DeploySimulationTest {

    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final int REFUSALS_MAX = 16;

    @SuppressWarnings("InlineFormatString") // a query is easier to read on its own
    private static final String WHERE =
            "{ ?provider a :payment ; %s :from ?from ; :to ?to ; :fee ?fee FILTER (?from <= ?key && ?key < ?to)"
                    + " FILTER NOT EXISTS { ?provider :suspended :yes }"
                    + " FILTER NOT EXISTS { ?provider :licence ?licence . ?licence :revoked :yes } }";

    enum Use {
        NAME,
        TAG,
        CONCEPT,
        FIXED_VALUE,
        REPEATED_VALUES,
        NEW_VALUES
    }

    static Stream<Long> seeds() {
        return Suites.split(
                10,
                Stream.iterate(Long.getLong("deploys.seed", 0), seed -> seed + 1)
                        .limit(Long.getLong("deploys.seeds", 60)));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void callsAndAnswersFollowTheAcknowledgedHistory(long seed) {
        Run run = new Run(seed);

        run.simulate();

        assertThat(run.violations.stream().limit(3))
                .as("seed %d, %s", seed, run)
                .isEmpty();
        assertThat(run.succeeded).isGreaterThan(run.callTime.toSeconds() > 0 ? 10 : 100);
    }

    private static final class Run {
        final List<String> violations = new ArrayList<>();
        int succeeded;
        private boolean isOver;

        /** Whether the providers stay as they are, and the client knows all of them. */
        private boolean isRestarting;

        private final SteppedTimer timer = new SteppedTimer();
        private final InMemoryNamespace node = new InMemoryNamespace(timer);
        private final Random random;
        private final SimulatedFleet fleet;
        private final Use use;
        private final Form form;
        private final SparqlSelector selector;
        private final MatchQuery concept = MatchQuery.parse(TestShop.NS + "shard0");
        private final Duration timeout;
        private final Duration callTime;
        private final boolean hasSteadyChanges;
        private final boolean hasLimitedToken;
        private final int reasonerMillis;
        private final int catalogMillis;
        private final int watchMillis;

        /** Within this time, the client has heard of a change and has read it. Each step may first finish its previous round. */
        private final long settlingNanos;

        /** For each port, the tags whose last response has listed it, and when that was. */
        private final Map<Integer, Map<String, Long>> listedNanos = new HashMap<>();

        /** When the last open watch that listed each port dropped it. */
        private final Map<Integer, Long> heardLeavingNanos = new HashMap<>();

        Run(long seed) {
            random = new Random(new SplittableRandom(seed).nextLong());
            form = Math.floorMod(seed / Use.values().length, 3) == 2 ? Form.NAMED_OFFER : Form.OWNED;
            fleet = new SimulatedFleet(timer, node, new Random(random.nextLong()), form);
            use = List.of(Use.values()).get(Math.floorMod(seed, Use.values().length));
            String where = WHERE.formatted(form == Form.OWNED ? "" : ":offers ?offer . ?offer");
            selector = TestShop.selector(
                    random.nextBoolean() ? where + " ORDER BY ?fee LIMIT 1" : where.replace("?fee", "[]"));
            callTime = Duration.ofMillis(List.of(10, 10, 10, 500, 30_000).get(random.nextInt(5)));
            timeout = callTime.plusMillis(List.of(190, 1_000, 30_000, 30_000).get(random.nextInt(4)));
            hasSteadyChanges = random.nextInt(3) == 0;
            hasLimitedToken = random.nextInt(3) == 0;
            reasonerMillis = drawLagMillis();
            catalogMillis = drawLagMillis();
            watchMillis = drawLagMillis();
            settlingNanos = Duration.ofMillis(500 + 2L * reasonerMillis + 3L * catalogMillis + 3L * watchMillis)
                    .toNanos();
            fleet.settling = Duration.ofNanos(settlingNanos);
            fleet.readsOnlyPresentRecords = use != Use.TAG;
            fleet.disqualifications = switch (use) {
                case NAME -> List.of();
                case TAG -> List.of(Disqualification.TAGS);
                case CONCEPT -> List.of(Disqualification.TAGS, Disqualification.HIERARCHY);
                case FIXED_VALUE, REPEATED_VALUES, NEW_VALUES -> List.of(Disqualification.values());
            };
            // Such a node gives a limited token no way to tell a host without visible tags from an expired one.
            node.ignoresTargets = !hasLimitedToken && random.nextInt(3) == 0;
            node.catalogLag = () -> draw(catalogMillis);
            node.watchLag = () -> draw(watchMillis);
            node.onWatchResponse = (tags, peers) -> tags.forEach(
                    tag -> hear(tags.hashCode() + tag, peers.instances().getOrDefault(tag, List.of())));
        }

        private int drawLagMillis() {
            return List.of(10, 10, 300, 3_000).get(random.nextInt(4));
        }

        private Duration draw(int millisMax) {
            return Duration.ofMillis(random.nextInt(millisMax));
        }

        /** @param tag includes its watch, because two watches can have the same tag */
        private void hear(String tag, List<Instance> hosts) {
            long nowNanos = timer.getAsLong();
            long pollNanos = Duration.ofMillis(watchMillis + 100L).toNanos();
            listedNanos.forEach((port, tags) -> {
                if (tags.remove(tag) != null
                        && tags.values().stream().allMatch(nanos -> nowNanos - nanos > pollNanos)) {
                    heardLeavingNanos.put(port, nowNanos);
                }
            });
            for (Instance host : hosts) {
                listedNanos
                        .computeIfAbsent(host.port(), first -> new HashMap<>())
                        .put(tag, nowNanos);
                heardLeavingNanos.remove(host.port());
            }
        }

        void simulate() {
            Reasoning reasoning = TestShop.rules(
                            "[(?p rdf:type ?type) (?type rdfs:subClassOf :payment) -> (?p rdf:type :payment)]")
                    .withTags();
            try (VirtualTimeClient simulated = VirtualTimeClient.connect(
                            timer,
                            node,
                            hasLimitedToken ? TokenSource.of(TestShop.NS) : TokenSource.NONE,
                            job -> draw(job == ClientContext.Job.REASONER ? reasonerMillis : 30));
                    SemanticCopy copy = SemanticCopy.of(simulated.client(), reasoning);
                    Caller caller = switch (use) {
                        case NAME -> VirtualTimeCallers.of(timer, simulated.client(), CallTarget.named("pay"));
                        case TAG ->
                            VirtualTimeCallers.of(timer, simulated.client(), CallTarget.tagged(SimulatedFleet.TAG));
                        case CONCEPT -> VirtualTimeCallers.of(timer, copy, concept);
                        case FIXED_VALUE -> VirtualTimeCallers.of(timer, copy, withKey(0));
                        case REPEATED_VALUES, NEW_VALUES -> VirtualTimeCallers.of(timer, copy, selector);
                    }) {
                settle();
                keepCalling(caller, copy);
                keepChanging(0);
                int restartAt = random.nextInt(30);
                for (int step = 0; step < 20 && violations.isEmpty(); step++) {
                    if (step == restartAt) {
                        settle();
                        settle();
                        isRestarting = true;
                        fleet.restartRegistry();
                        timer.run(Duration.ofSeconds(5)); // the longest backoff of a watch
                        settle();
                        isRestarting = false;
                    }
                    fleet.change();
                }
                settle();
                isOver = true;
                timer.run(timeout);
            }
        }

        private void keepChanging(int step) {
            if (hasSteadyChanges && !isOver) {
                fleet.changeUnrelated(step);
                timer.after(Duration.ofMillis(100), () -> keepChanging(step + 1));
            }
        }

        private void settle() {
            timer.run(Duration.ofNanos(settlingNanos));
        }

        private SparqlSelector withKey(double key) {
            return selector.with("key", BigDecimal.valueOf(key));
        }

        private double drawKey() {
            return switch (use) {
                case REPEATED_VALUES -> random.nextInt(SimulatedFleet.KEYS);
                case NEW_VALUES -> random.nextDouble(SimulatedFleet.KEYS);
                default -> 0;
            };
        }

        private void keepCalling(Caller caller, SemanticCopy copy) {
            if (isOver) {
                return;
            }
            call(caller, drawKey());
            if (use.compareTo(Use.REPEATED_VALUES) >= 0 && random.nextInt(20) == 0) {
                call(caller, SimulatedFleet.KEYS + drawKey());
            }
            if (use.compareTo(Use.CONCEPT) >= 0) {
                double key = drawKey();
                (use == Use.CONCEPT ? copy.discoverAsync(concept) : copy.selectAsync(withKey(key)))
                        .thenAccept(answer -> judgeAnswer(key, answer));
            }
            // Long calls are rare enough for the bulkhead.
            timer.after(draw(160 + (int) callTime.toMillis() / 10), () -> keepCalling(caller, copy));
        }

        private void call(Caller caller, double key) {
            long startNanos = timer.getAsLong();
            CompletionStage<Integer> call = use == Use.REPEATED_VALUES || use == Use.NEW_VALUES
                    ? caller.callAsync(withKey(key), timeout, Idempotency.NOT_IDEMPOTENT, host -> attempt(key, host))
                    : caller.callAsync(timeout, Idempotency.NOT_IDEMPOTENT, host -> attempt(key, host));
            call.whenComplete((port, error) -> {
                if (error == null) {
                    succeeded++;
                } else if (!isExcused(key, startNanos)) {
                    violate("the call for " + key + " from " + startNanos / 1_000_000 + " failed: " + error);
                }
            });
        }

        private CompletionStage<Integer> attempt(double key, CalledHost host) {
            int port = host.instance().port();
            Life last = fleet.history.stream()
                    .filter(life -> life.port == port)
                    .reduce((earlier, later) -> later)
                    .orElseThrow();
            long nowNanos = timer.getAsLong();
            if (fleet.history.stream().noneMatch(life -> life.port == port && life.offer.serves(key))) {
                violate("the call for " + key + " went to " + port + ", which has never served that key");
            }
            if (last.isDisqualified
                    && nowNanos - last.untilNanos > settlingNanos + SimulatedFleet.ONTOLOGY_POLL.toNanos()) {
                violate("a call went to " + port + ", which no longer qualifies");
            }
            if (last.covers(nowNanos) || last.isDisqualified) {
                if (isRestarting
                        && use.compareTo(Use.FIXED_VALUE) >= 0
                        && selector.limit() == 1
                        && !last.offer.equals(cheapest(key))) {
                    violate("the call for " + key + " went to " + port + ", although a cheaper provider is alive");
                }
                CompletableFuture<Integer> response = new CompletableFuture<>();

                timer.after(callTime, () -> response.complete(port));
                return response;
            }
            long heardNanos = heardLeavingNanos.getOrDefault(port, nowNanos);
            // The client may have learned from a lookup that a hidden host has returned, and not yet that it has left.
            boolean isOutdated = heardNanos < last.hiddenUntilNanos && last.hiddenUntilNanos <= last.untilNanos;
            if (!last.hasCrashed && !isOutdated && nowNanos - Math.max(last.untilNanos, heardNanos) > SECOND) {
                violate("a call went to " + port + ", which has left");
            }
            return CompletableFuture.failedFuture(new NotSent("refused"));
        }

        private Offer cheapest(double key) {
            return fleet.running().stream()
                    .map(life -> life.offer)
                    .filter(offer -> offer.serves(key))
                    .min(Comparator.comparingInt(Offer::fee))
                    .orElseThrow();
        }

        /** A call may fail only if no host would have taken it within its timeout, as far as the client could know. */
        private boolean isExcused(double key, long startNanos) {
            long nowNanos = timer.getAsLong();
            if (key >= SimulatedFleet.KEYS) {
                // It waits only for the earlier changes, and for the successors of the hosts that have left.
                return nowNanos - startNanos < 3 * settlingNanos;
            }
            // The breaker of a host that returns at once may still be open.
            long recentNanos = startNanos
                    - settlingNanos
                    - BreakerConfig.defaults().openFor().toNanos()
                    - SECOND;
            List<Life> ended = fleet.history.stream()
                    .filter(life ->
                            life.offer.serves(key) && life.untilNanos >= recentNanos && life.untilNanos <= nowNanos)
                    .toList();
            List<Life> steady = fleet.history.stream()
                    .filter(life -> life.offer.serves(key)
                            && life.covers(Math.max(recentNanos, fleet.history.get(0).fromNanos))
                            && life.covers(nowNanos))
                    .toList();
            boolean wasHidden = fleet.history.stream()
                    .anyMatch(life -> life.offer.serves(key) && life.hiddenUntilNanos > Math.max(0, recentNanos));
            if (nowNanos - startNanos >= timeout.toNanos() && !ended.isEmpty()) {
                return true;
            } else if (steady.stream().anyMatch(life -> life.hiddenUntilNanos <= Math.max(0, recentNanos))) {
                return ended.size() > REFUSALS_MAX;
            }
            // A host that the client still lists comes before those that have vanished, and a call waits for no later
            // change.
            return ended.stream()
                            .anyMatch(life -> life.hasCrashed
                                    || heardLeavingNanos.getOrDefault(life.port, nowNanos) >= startNanos)
                    || (steady.isEmpty() && wasHidden)
                    || !fleet.hadHostThroughout(
                            offer -> offer.serves(key),
                            Math.max(recentNanos, fleet.history.get(0).fromNanos),
                            nowNanos);
        }

        /** Under a limit, any provider that serves the key will do. */
        private void judgeAnswer(double key, SemanticAnswer answer) {
            List<Integer> ports = TestShop.ports(answer);
            List<Predicate<Offer>> expected = new ArrayList<>(List.of(offer -> offer.serves(key)));
            if (use == Use.CONCEPT || selector.limit() > 1) {
                fleet.running()
                        .forEach(life -> expected.add(
                                offer -> offer.serves(key) && offer.provider().equals(life.offer.provider())));
            }
            for (Predicate<Offer> provider : expected) {
                if (!answer.degraded()
                        && fleet.history.stream()
                                .noneMatch(life -> provider.test(life.offer)
                                        && life.hiddenUntilNanos > Math.max(0, timer.getAsLong() - settlingNanos))
                        && fleet.hadHostThroughout(provider, timer.getAsLong() - settlingNanos, timer.getAsLong())
                        && fleet.history.stream()
                                .noneMatch(life -> provider.test(life.offer) && ports.contains(life.port))) {
                    violate("the answer for " + key + " has only " + ports + ", and is not stale");
                }
            }
        }

        private void violate(String what) {
            violations.add(timer.getAsLong() / 1_000_000 + " " + what
                    + (violations.isEmpty()
                            ? ", after " + fleet.log.subList(Math.max(0, fleet.log.size() - 10), fleet.log.size())
                            : ""));
        }

        @Override
        public String toString() {
            return "%s, %s, limit %d, calls of %s, timeout %s, steady changes %s, limited token %s, earlier node %s, reasoner %d, catalog %d, watches %d"
                    .formatted(
                            use,
                            form,
                            selector.limit(),
                            callTime,
                            timeout,
                            hasSteadyChanges,
                            hasLimitedToken,
                            node.ignoresTargets,
                            reasonerMillis,
                            catalogMillis,
                            watchMillis);
        }
    }
}
