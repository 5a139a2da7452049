// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.selectors;

import static io.tagbahn.client.internal.inference.copy.SimulatedInference.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.SelectorOracle;
import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticMatch;
import io.tagbahn.client.SimulatedClient;
import io.tagbahn.client.TestShop;
import io.tagbahn.client.internal.inference.copy.SimulatedInference;
import io.tagbahn.client.internal.inference.index.RegistryIndex;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Unreachable;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Selectors choose the hosts that the {@link SelectorOracle} does, with new, repeated and stored values, while providers start, change,
 * drain and leave, and during an outage. Run other seeds with {@code -Doracle.seed=N -Doracle.markets=N}.
 */
@Tag("extended")
final class OracleSimulationTest {

    private static final long SEED = Long.getLong("oracle.seed", 1);
    private static final int MARKETS = Integer.getInteger("oracle.markets", 8);
    private static final int QUERIES = 6;
    private static final int STEPS = 8;

    /** A comment in place of the limit that calls and watches imply. */
    private static final String IMPLIED_LIMIT = " # LIMIT 1";

    private static final Map<String, SparqlSelector> PARSED = new HashMap<>();

    /** A query with values. */
    private record Asked(String where, String currency, String other, String amount, String limit) {

        SparqlSelector selector() {
            SparqlSelector parsed = PARSED.computeIfAbsent(where + " ORDER BY ?fee" + limit, TestShop::selector);
            parsed = limit.equals(IMPLIED_LIMIT) ? parsed.forCalls() : parsed;
            return where.contains("?amount")
                    ? parsed.withTurtle("amount", amount)
                    : parsed.withTurtle("currency", currency).withTurtle("other", other);
        }

        String withValues() {
            return DrawnDoubts.spellOut(where)
                    .replace("?currency", currency)
                    .replace("?other", other)
                    .replace("?amount", amount);
        }
    }

    private final Map<Integer, DrawnMarket.Host> hosts = new TreeMap<>();
    private final Set<Integer> drained = new HashSet<>();
    private final Map<Asked, Supplier<SemanticAnswer>> followed = new LinkedHashMap<>();
    private final Random random = new Random();

    @SuppressWarnings("NullAway.Init") // set once the seed is known
    private DrawnMarket market;

    @SuppressWarnings("NullAway.Init") // set once the seed is known
    private SimulatedInference inference;

    @SuppressWarnings("NullAway.Init") // set once the seed is known
    private SelectorOracle.Verdicts verdicts;

    private int lastPort;

    static LongStream seeds() {
        return LongStream.range(SEED, SEED + MARKETS);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void everyAnswerEqualsTheOracles(long seed) {
        random.setSeed(seed * 7919);
        market = new DrawnMarket(random);
        inference = new SimulatedInference(Reasoning.rdfs(), market.ontologies());
        inference.runTime = Duration.ofMillis(20);
        inference.queryTime = Duration.ofMillis(1);
        for (int i = 0; i < 5; i++) {
            start(market.host(++lastPort));
        }
        // A plain tag about another provider counts as a statement about it only if some query reads its predicate.
        inference.follow(TestShop.selector("{ ?provider :suspended true }"));
        for (int i = 0; i < QUERIES; i++) {
            String where = switch (QUERIES - i) {
                case 1 -> market.whereWithCalculation();
                case 2 -> market.whereAboutVersions();
                default -> market.where();
            };
            Asked asked = new Asked(
                    where,
                    market.currency(),
                    ":p9",
                    market.amount(),
                    List.of("", " LIMIT 1", "", IMPLIED_LIMIT).get(i % 4));
            followed.put(asked, inference.follow(asked.selector()));
        }
        inference.node.tagDelays = () -> Duration.ofMillis(random.nextInt(100));
        RegistryIndex index = inference.newIndex();
        for (int step = 0; step < STEPS; step++) {
            verdicts = market.oracle()
                    .judge(
                            hosts.values().stream()
                                    .map(DrawnMarket.Host::written)
                                    .toList(),
                            drained);
            checkCopy();
            for (Asked asked : followed.keySet()) {
                check(
                        "the index",
                        asked,
                        inference.await(index.answer(asked.selector())).matches());
            }
            if (step == STEPS / 2) {
                inference.node.rejection = Optional.of(new Unreachable("down"));
                inference.timer.run(Duration.ofSeconds(5));
                checkCopy();
                inference.node.rejection = Optional.empty();
                inference.timer.run(Duration.ofSeconds(35));
            }
            change();
            inference.timer.run(Duration.ofSeconds(3));
        }
    }

    private void start(DrawnMarket.Host host) {
        int port = host.written().port();
        hosts.put(port, host);
        drained.remove(port);
        inference.node.withdrawn.remove(port);
        inference.node.register(host.written().service(), port, host.tags().toArray(String[]::new));
    }

    private void change() {
        int port = List.copyOf(hosts.keySet()).get(random.nextInt(hosts.size()));
        DrawnMarket.Host host = Objects.requireNonNull(hosts.get(port));
        switch (random.nextInt(hosts.size() > 2 ? 6 : 4)) {
            case 0, 1 -> start(market.host(++lastPort));
            case 2 -> start(DrawnMarket.replica(host, ++lastPort));
            case 3 -> start(market.host(port));
            case 4 -> {
                drained.add(port);
                inference.node.withdrawn.add(port);
                inference.node.register(
                        SimulatedClient.instance(host.written().service(), port).withStatus(InstanceStatus.DRAINING),
                        host.tags().toArray(String[]::new));
            }
            default -> {
                hosts.remove(port);
                inference.node.withdrawn.add(port);
                inference.node.remove(port);
            }
        }
    }

    /** Rows are stored after four runs, so the later values are answered from them. The last ones also vary the currency. */
    private void checkCopy() {
        followed.forEach((asked, live) -> {
            check("a repeated value", asked, answer(live).matches());
            String currency = market.currency();
            for (int other = 0; other < 12; other++) {
                Asked next = new Asked(
                        asked.where(),
                        other < 7 ? currency : market.currency(),
                        ":p" + other % 5,
                        market.amount(),
                        asked.limit());
                // In an outage, a query without a known host has no answer.
                check(
                        "a new value",
                        next,
                        inference
                                .await(inference.selectOnce(next.selector()))
                                .map(update -> update.answer().matches())
                                .orElse(List.of()));
                inference.timer.run(Duration.ofMillis(2));
            }
        });
    }

    private void check(String source, Asked asked, List<SemanticMatch> matches) {
        Map<Integer, Double> fees = verdicts.fees(asked.withValues());
        fees.keySet().removeAll(drained);
        List<String> state = new ArrayList<>(List.of(source + " for " + asked, market.toString(), "oracle: " + fees));
        hosts.forEach((port, host) -> state.add(port + (drained.contains(port) ? " drained " : " ") + host.text()));
        String text = String.join("\n", state) + "\n";
        List<Integer> ports = matches.stream()
                .flatMap(match -> match.instances().stream())
                .map(host -> host.port())
                .distinct()
                .toList();
        if (asked.limit().isEmpty() || fees.isEmpty()) {
            assertThat(ports).as(text).containsExactlyInAnyOrderElementsOf(fees.keySet());
            assertThat(ports.stream().map(fees::get).toList()).as(text).isSorted();
        } else {
            double lowest = Collections.min(fees.values());
            assertThat(ports)
                    .as(text)
                    .isNotEmpty()
                    .allMatch(port -> Double.valueOf(lowest).equals(fees.get(port)));
        }
    }
}
