// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static io.tagbahn.client.calls.Idempotency.IDEMPOTENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonElement;
import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.client.ProviderRow;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SelectorTrial;
import io.tagbahn.client.TestClients;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.NoHosts;
import io.tagbahn.client.calls.NotSent;
import io.tagbahn.client.calls.RetryConfig;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyReader;
import io.tagbahn.semantics.SparqlSelector;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command with files and {@link SelectorTrial} give what a {@link Caller} picks among registered descriptions. */
@Tag("extended")
final class TrialAgreesWithCallerTest {

    private static final long SEED = Long.getLong("trial.seed", 1);
    private static final int MARKETS = Integer.getInteger("trial.markets", 3);
    private static final int PROVIDERS = 6;
    private static final int VALUES_PER_QUERY = 25;

    private static final String PREFIX = "PREFIX : <https://shop.example/ns#>\n";
    private static final Path TAXONOMY = Path.of("../examples/payments/taxonomy.yaml");
    private static final List<String> CURRENCIES = List.of(":EUR", ":USD", ":JPY");
    private static final String OFFERS = "SELECT ?provider ?fee ?d { ?provider :settlementDays ?d ;"
            + " :offers [ :currency ?currency ; :fee ?fee ] FILTER (?d <= ?days) ";
    private static final List<String> QUERIES = List.of(
            OFFERS + "?provider a :payment } ORDER BY ?fee LIMIT 1",
            OFFERS + "FILTER NOT EXISTS { ?provider a :wallet-payment } } ORDER BY DESC(?d) ?fee",
            OFFERS + "OPTIONAL { ?provider :rating ?rating } } ORDER BY DESC(?rating) LIMIT 1");

    private static final CallerConfig ONE_FAILOVER = CallerConfig.unguarded()
            .withTimeout(TestClients.config().call().readTimeout())
            .withRetry(RetryConfig.defaults()
                    .withAttemptsMax(2)
                    .withBackoff(Duration.ofMillis(1), Duration.ofMillis(1))
                    .withBudget(1, 1_000));

    private final Random random = new Random(SEED);
    private final List<Ontology> ontologies =
            List.of(new OntologyReader().read(TAXONOMY).ontology());
    private final Map<Path, Description> market = new LinkedHashMap<>();
    private int empty;
    private int failovers;

    @Test
    void seededSelectionsAgree(@TempDir Path folder) throws IOException {
        try (TestingNode node = TestingNode.start(folder.resolve("node"))) {
            assertThat(TestingRun.at(node, "ontology", "put", TAXONOMY.toString())
                            .exitCode())
                    .isZero();
            for (int round = 0; round < MARKETS; round++) {
                // Closing the client ends its registrations.
                try (RegistryClient client = TestClients.connect(node.address())) {
                    registerMarket(client, folder);
                    for (String query : QUERIES) {
                        compare(client, Files.writeString(folder.resolve("query.rq"), PREFIX + query));
                    }
                }
            }
        }
        assertThat(List.of(empty, failovers)).as("seed %d", SEED).allMatch(count -> count > 0);
    }

    /** Fees often tie, and have several spellings. Some offers are named parts that others describe too. */
    private void registerMarket(RegistryClient client, Path folder) throws IOException {
        market.clear();
        for (int i = 1; i <= PROVIDERS; i++) {
            String provider = ":p" + random.nextInt(10) + i;
            StringBuilder turtle = new StringBuilder("%s a %s ; :settlementDays %d %s .\n"
                    .formatted(
                            provider,
                            oneOf(List.of(":card-payment", ":wallet-payment", ":shipping")),
                            1 + random.nextInt(5),
                            random.nextBoolean() ? "; :rating " + random.nextInt(3) : ""));
            for (String currency : CURRENCIES) {
                if (random.nextInt(4) > 0) {
                    String offer = random.nextBoolean() ? "_" + currency : currency + "-offer";
                    String fee = oneOf(List.of("0.%d", "0.%d0", "%de-1", "\"0.%d\""));
                    turtle.append("%1$s :offers %2$s . %2$s :currency %3$s ; :fee %4$s .\n"
                            .formatted(provider, offer, currency, fee.replace("%d", "" + (1 + random.nextInt(4)))));
                }
            }
            Path file = Files.writeString(folder.resolve(i + ".ttl"), PREFIX + turtle);
            Description description = Description.read(file);
            market.put(file, description);
            client.register(
                    Instance.of(new ServiceName("s" + i), HostPort.parse("127.0.0.1:" + i)), description.tags());
        }
    }

    private String oneOf(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void compare(RegistryClient client, Path query) {
        SparqlSelector unbound = SparqlSelector.read(query);
        try (Caller caller = Caller.of(client, unbound, ONE_FAILOVER)) {
            for (int i = 0; i < VALUES_PER_QUERY; i++) {
                String currency = oneOf(CURRENCIES);
                int days = random.nextInt(7);
                SparqlSelector selector =
                        unbound.withTurtle("currency", currency).with("days", days);
                String what = "seed %d, %s, %d days: %s".formatted(SEED, currency, days, selector.text());

                SelectorTrial trial = SelectorTrial.run(selector, ontologies, market.values());
                Outcome listed = discover(query, currency, days);

                if (trial.selected().isEmpty()) {
                    empty++;
                    assertThatThrownBy(() -> pick(caller, selector, 1), "%s", what)
                            .isInstanceOf(NoHosts.class);
                    assertThat(listed.exitCode()).as("%s", what).isEqualTo(1);
                } else {
                    List<Map<String, String>> expected = Stream.concat(
                                    trial.selected().stream(),
                                    trial.backups().stream().limit(1))
                            .map(ProviderRow::texts)
                            .toList();
                    failovers += expected.size() - 1;
                    assertThat(pick(caller, selector, expected.size()))
                            .as("%s", what)
                            .isEqualTo(expected);
                    assertThat(firstRow(listed)).as("%s", what).isEqualTo(expected.getFirst());
                }
            }
        }
    }

    /** Returns the rows of a call's attempts, of which all but the last fail. */
    private static List<Map<String, String>> pick(Caller caller, SparqlSelector selector, int attempts) {
        List<Map<String, String>> rows = new ArrayList<>();
        return caller.call(selector, IDEMPOTENT, host -> {
            rows.add(host.row().texts());
            if (rows.size() < attempts) {
                throw new NotSent("refused");
            }
            return rows;
        });
    }

    private Outcome discover(Path query, String currency, int days) {
        Stream<String> options = Stream.of(
                "discover",
                "--json",
                "--sparql=" + query,
                "--ontology=" + TAXONOMY,
                "--bind=currency=" + currency,
                "--bind=days=" + days);
        return TestingRun.of(Stream.concat(options, market.keySet().stream().map(file -> "--description=" + file))
                .toArray(String[]::new));
    }

    private static Map<String, String> firstRow(Outcome outcome) {
        JsonElement match =
                outcome.json().getAsJsonObject().getAsJsonArray("matches").get(0);
        Map<String, String> row = new LinkedHashMap<>();
        match.getAsJsonObject()
                .getAsJsonObject("row")
                .asMap()
                .forEach((variable, value) -> row.put(variable, value.getAsString()));
        return row;
    }
}
