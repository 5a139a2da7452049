// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.selectors;

import static io.tagbahn.client.TestShop.NS;
import static io.tagbahn.client.TestShop.ports;
import static io.tagbahn.client.TestShop.selector;
import static io.tagbahn.client.TestShop.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.TestShop;
import io.tagbahn.client.internal.inference.copy.LiveQuery;
import io.tagbahn.client.internal.inference.copy.SimulatedInference;
import io.tagbahn.model.Unreachable;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import java.io.ByteArrayInputStream;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToIntFunction;
import org.apache.jena.query.Query;
import org.apache.jena.query.QueryFactory;
import org.apache.jena.rdf.model.Model;
import org.apache.jena.rdf.model.ModelFactory;
import org.apache.jena.sparql.exec.QueryExec;
import org.apache.jena.sparql.expr.NodeValue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares a copy with bare ARQ in virtual time, for values that never repeat, while descriptions change in place and the registry
 * fails. Each tag reaches the catalog and the watches at a time of its own. Run other seeds with {@code -Ddescriptions.seed=N}, and several
 * with {@code -Ddescriptions.seeds=N}. After each round, some results are too large for a while.
 */
@Tag("extended")
class ChangingProvidersSimulationTest {

    private static final long SEED = Long.getLong("descriptions.seed", 1);
    private static final int AMOUNT_MAX = 1_000;
    private static final int TAG_DELAY_MILLIS_MAX = 300;

    /** A former description may be served for this long. It covers the backoff after an outage. */
    private static final Duration SETTLING = Duration.ofSeconds(8);

    private static final String LOCAL_RULE = "[(?p rdf:type :card) -> (?p rdf:type :payment)]";
    private static final String OTHER_RULE = "[(?a :bank ?bank) (?b :bank ?bank) -> (?a :peer ?b)]";
    private static final String WHERE = """
            { ?provider a :payment ; :offers [ :from ?from ; :to ?to ; :fee ?fee ]
              FILTER (?from <= ?amount && ?amount < ?to) } ORDER BY ?fee""";
    private static final SparqlSelector CHEAPEST = selector(WHERE + " LIMIT 1");
    private static final Query REFERENCE = QueryFactory.create(selector(WHERE).text());

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void answersAgreeWithArq(boolean isLocal) {
        for (long seed = SEED; seed < SEED + Long.getLong("descriptions.seeds", 1); seed++) {
            new History(seed, isLocal, false).run(3);
        }
    }

    @ParameterizedTest
    @CsvSource({"true, false, 12", "false, false, 12", "true, true, 6", "false, true, 3"})
    void answersAgreeWithArqInLongerAndLargerHistories(boolean isLocal, boolean isAboveLimit, int rounds) {
        new History(SEED + 1, isLocal, isAboveLimit).run(rounds);
    }

    /** Each provider has two replicas, which change at different times. No two descriptions have the same fee. */
    private static final class History {

        private final Random random;
        private final String name;
        private final boolean isLocal;
        private final boolean isAboveLimit;
        private final int providers;
        private final SimulatedInference client;
        private final List<String> descriptions = new ArrayList<>();

        /** For each port, the numbers of its descriptions in this round. */
        private final Map<Integer, List<Integer>> versions = new TreeMap<>();

        private final Map<BigDecimal, AtomicReference<LiveQuery.Update>> followed = new TreeMap<>();
        private final Model reference = ModelFactory.createDefaultModel();
        private int values;
        private int steadyHosts;

        History(long seed, boolean isLocal, boolean isAboveLimit) {
            this.random = new Random(seed);
            this.name = "seed " + seed;
            this.isLocal = isLocal;
            this.isAboveLimit = isAboveLimit;
            this.providers = isAboveLimit ? 100 : 20;
            this.client = new SimulatedInference(
                    Reasoning.rules("shop.rules", utf8(LOCAL_RULE + (isLocal ? "" : OTHER_RULE))));
        }

        void run(int rounds) {
            for (int i = 0; isAboveLimit && i < StatePublisher.CANDIDATES_MAX; i++) {
                client.node.register(10_000 + i, TestShop.describe(":other" + i + " a :card ; :offers :nothing ."));
            }
            for (int provider = 1; provider <= providers; provider++) {
                int description = describe(provider);
                register(2 * provider, description);
                register(2 * provider + 1, description);
            }
            for (int i = 0; i < 3; i++) {
                BigDecimal amount = newAmount(1 + random.nextInt(providers));
                followed.put(amount, client.watch(CHEAPEST.with("amount", amount)));
            }
            client.node.tagDelays =
                    () -> Duration.ofMillis(random.nextInt(3) == 0 ? 0 : random.nextInt(TAG_DELAY_MILLIS_MAX));
            for (int round = 0; round < rounds; round++) {
                runRound(round % 3 == 1);
                oversizeResults();
            }
            assertThat(steadyHosts).isPositive();
            assertThat(client.tags.runs().wholeRuns() == 1).isEqualTo(isLocal);
        }

        private void runRound(boolean hasOutage) {
            client.runTime = Duration.ofMillis(1 + random.nextInt(isLocal ? 50 : 700));
            client.queryTime = Duration.ofMillis(random.nextInt(30));
            int provider = 1;
            for (int step = 0; step < 80; step++) {
                if (step % 10 == 0) {
                    provider = random.nextInt(3) == 0 ? provider : 1 + random.nextInt(providers);
                    change(provider);
                }
                boolean isDown = hasOutage && step >= 23 && step < 55;
                client.node.rejection = isDown ? Optional.of(new Unreachable("refused")) : Optional.empty();
                client.timer.run(Duration.ofMillis(random.nextInt(80)));
                followed.forEach((amount, last) -> check(amount, Objects.requireNonNull(last.get())));
                BigDecimal amount = newAmount(random.nextBoolean() ? provider : 1 + random.nextInt(providers));
                Optional<LiveQuery.Update> update = select(amount);
                // Beyond the limit, an outage or a slow reasoner may leave hosts unknown, but the answer must then say
                // so.
                boolean mayLackHosts = isAboveLimit && (hasOutage || !isLocal);
                if (!mayLackHosts || update.map(found -> !isMarked(found)).orElse(!hasOutage)) {
                    check(amount, update.orElseThrow());
                }
            }
            client.timer.run(hasOutage ? SETTLING.plus(client.config().kept().refillTime()) : SETTLING);
            versions.values()
                    .forEach(numbers -> numbers.subList(0, numbers.size() - 1).clear());
            followed.forEach((amount, last) -> {
                LiveQuery.Update update = Objects.requireNonNull(last.get());
                check(amount, update);
                assertThat(isMarked(update)).as(name).isFalse();
                assertThat(select(amount.add(BigDecimal.valueOf(1, 9))))
                        .as(name)
                        .contains(new LiveQuery.Update(update.answer(), update.ranking(), Set.of()));
            });
        }

        /** The answers keep their hosts and are stale, and the next round shows that they follow changes again. */
        private void oversizeResults() {
            int parts = 1 + random.nextInt(4);
            client.node.isOversized = tag -> tag.hashCode() % parts == 0;
            client.timer.run(Duration.ofMillis(500 + random.nextInt(5_000)));
            followed.forEach((amount, last) -> {
                LiveQuery.Update update = Objects.requireNonNull(last.get());
                check(amount, update);
                if (parts == 1 && !update.answer().matches().isEmpty()) {
                    assertThat(update.answer().freshness().stale()).as(name).isTrue();
                }
            });
            client.node.isOversized = tag -> false;
            client.timer.run(SETTLING);
            followed.values()
                    .forEach(last -> assertThat(isMarked(Objects.requireNonNull(last.get())))
                            .as(name)
                            .isFalse());
        }

        private static boolean isMarked(LiveQuery.Update update) {
            return update.answer().degraded();
        }

        private Optional<LiveQuery.Update> select(BigDecimal amount) {
            SparqlSelector selector = CHEAPEST.with("amount", amount);
            long beganNanos = client.timer.getAsLong();
            Optional<LiveQuery.Update> once = client.await(client.selectOnce(selector));
            boolean tookOneQuery = client.timer.getAsLong() - beganNanos <= client.queryTime.toNanos();
            assertThat((once.isPresent() && tookOneQuery) || isAboveLimit)
                    .as("%s: a new value needs no registry", name)
                    .isTrue();
            return once;
        }

        /** Returns an amount that a provider usually takes. */
        private BigDecimal newAmount(int provider) {
            return BigDecimal.valueOf((long) provider * AMOUNT_MAX / providers).add(BigDecimal.valueOf(++values, 6));
        }

        private void change(int provider) {
            int description = describe(provider);
            register(2 * provider, description);
            client.timer.after(
                    Duration.ofMillis(random.nextInt(2) * 150L), () -> register(2 * provider + 1, description));
        }

        private int describe(int provider) {
            int step = AMOUNT_MAX / providers;
            int number = descriptions.size();
            String turtle = "a :card ; :offers [ :from %s ; :to %s ; :fee %s ] ."
                    .formatted(
                            (provider - random.nextInt(3)) * step,
                            (provider + random.nextInt(4)) * step + 1,
                            1_000 * random.nextInt(100) + number);
            descriptions.add(":p" + provider + " " + turtle);
            reference.read(new ByteArrayInputStream(utf8(":v" + number + " a :payment ; " + turtle)), NS, "TTL");
            return number;
        }

        private void register(int port, int description) {
            versions.computeIfAbsent(port, first -> new ArrayList<>()).add(description);
            client.node.register(port, TestShop.describe(descriptions.get(description)));
        }

        /** Each host may have any of its descriptions of this round. With one description each, only ARQ's order passes. */
        private void check(BigDecimal amount, LiveQuery.Update update) {
            List<Integer> order = selectWithArq(amount);
            List<Integer> ranked = new ArrayList<>(ports(update.answer()));
            update.ranking().backups().forEach(tier -> tier.forEach(host -> ranked.add(host.port())));
            String context = "%s, amount %s: %s".formatted(name, amount, ranked);
            Map<Integer, IntSummaryStatistics> positions = new TreeMap<>();
            versions.forEach((port, numbers) -> positions.put(
                    port,
                    numbers.stream()
                            .mapToInt(number -> order.contains(number) ? order.indexOf(number) : Integer.MAX_VALUE)
                            .summaryStatistics()));
            ToIntFunction<Integer> best =
                    port -> Objects.requireNonNull(positions.get(port)).getMin();
            assertThat(ranked)
                    .as(context)
                    .doesNotHaveDuplicates()
                    .allMatch(port -> best.applyAsInt(port) < Integer.MAX_VALUE);
            positions.forEach((port, position) -> {
                if (position.getMax() < Integer.MAX_VALUE) {
                    steadyHosts++;
                    assertThat(ranked.stream().map(each -> each / 2))
                            .as("%s has the provider of %s", context, port)
                            .contains(port / 2);
                    if (!isAboveLimit) {
                        assertThat(ranked).as(context).contains(port);
                    }
                    assertThat(ranked.subList(0, Math.max(0, ranked.indexOf(port))))
                            .as("%s passes over %s", context, port)
                            .allMatch(before -> best.applyAsInt(before) <= position.getMax());
                }
            });
        }

        /** Returns the numbers of all descriptions that qualify, best first. */
        private List<Integer> selectWithArq(BigDecimal amount) {
            try (QueryExec execution = QueryExec.graph(reference.getGraph())
                    .query(REFERENCE)
                    .substitution("amount", NodeValue.makeDecimal(amount).asNode())
                    .build()) {
                return execution.select().stream()
                        .map(row -> Integer.valueOf(row.get("provider").getURI().substring(NS.length() + 1)))
                        .toList();
            }
        }
    }
}
