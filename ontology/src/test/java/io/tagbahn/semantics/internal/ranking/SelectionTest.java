// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.ranking;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Literal;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Term;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.OntologyScope;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.reasoning.TagReasoner;
import io.tagbahn.semantics.internal.reasoning.TestOntologies;
import io.tagbahn.semantics.internal.rules.PredicateSet;
import io.tagbahn.semantics.internal.sparql.Budget;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Selects from plain ontologies and tagged hosts, with no client and no registry. */
class SelectionTest {

    private static final String NS = "https://shop.example/ns#";
    private static final String PREFIX = "PREFIX : <" + NS + ">\n";
    private static final String CHEAPEST =
            "SELECT ?provider ?fee { ?provider a :Payment ; :fee ?fee FILTER (?fee <= $max) } ORDER BY ?fee";

    private static final TagReasoner REASONER = new TagReasoner(
                    Reasoning.rdfs().setup(),
                    List.of(TestOntologies.turtle(
                            "<%1$sCard> <%2$ssubClassOf> <%1$sPayment> .".formatted(NS, Vocabulary.RDFS))),
                    OntologyScope.EVERYTHING)
            .querying(PredicateSet.ALL);

    private final Map<Instance, List<Tag>> hosts = new HashMap<>();

    /** What the test knows about one version of a provider. */
    private record Version(String name, int fee, List<Instance> hosts) {}

    @Test
    void selectionAgreesWithSortingTheProvidersByHand() {
        for (int seed = 0; seed < Integer.getInteger("seeds", 12); seed++) {
            Random random = new Random(seed);
            List<Version> payments = addRandomProviders(random);
            HostSnapshot snapshot = HostSnapshot.of(REASONER, hosts, MemoryBudget.UNLIMITED);
            for (int trial = 0; trial < 10; trial++) {
                int max = random.nextInt(250);
                int limit = 1 + random.nextInt(3);
                List<Version> expected = payments.stream()
                        .filter(version -> version.fee() <= max)
                        .filter(version -> version.hosts().stream().anyMatch(Instance::canTakeCalls))
                        .sorted(Comparator.comparingInt(Version::fee))
                        .toList();

                ProviderRanking ranking =
                        select(snapshot, selector(CHEAPEST + " LIMIT " + limit).with("max", max));

                assertThat(versionsOf(ranking.selected()))
                        .as("selected, seed %d", seed)
                        .isEqualTo(expected.stream().limit(limit).toList());
                assertThat(versionsOf(ranking.backups()))
                        .as("backups, seed %d", seed)
                        .isEqualTo(expected.stream()
                                .skip(limit)
                                .limit(ProviderRanking.BACKUPS_MAX)
                                .toList());
            }
        }
    }

    /** Most hosts are drained, so that a ranking has to look beyond the first providers. No fees tie. */
    private List<Version> addRandomProviders(Random random) {
        hosts.clear();
        List<Version> payments = new ArrayList<>();
        for (int fee :
                random.ints(0, 200).distinct().limit(1 + random.nextInt(80)).toArray()) {
            String name = "p" + random.nextInt(40);
            String type = List.of("Payment", "Card", "Shipping").get(random.nextInt(3));
            List<Instance> replicas = new ArrayList<>();
            for (int i = random.nextInt(2); i >= 0; i--) {
                replicas.add(add(
                        random.nextInt(3) == 0 ? InstanceStatus.UP : InstanceStatus.OUT_OF_SERVICE,
                        describe(":%s a :%s ; :fee %d .".formatted(name, type, fee))));
            }
            if (!type.equals("Shipping")) {
                payments.add(new Version(NS + name, fee, replicas));
            }
        }
        return payments;
    }

    @Test
    void hostsThatDisagreeAreRankedByTheirOwnStatements() {
        Instance dear = add(InstanceStatus.UP, statements("acme", 9));
        Instance cheap = add(InstanceStatus.UP, statements("acme", 1));
        Instance middle = add(InstanceStatus.UP, statements("globex", 5));

        ProviderRanking ranking = select(selector(CHEAPEST + " LIMIT 1").with("max", 10));

        assertThat(versionsOf(ranking.selected())).containsExactly(new Version(NS + "acme", 1, List.of(cheap)));
        assertThat(versionsOf(ranking.backups()))
                .containsExactly(
                        new Version(NS + "globex", 5, List.of(middle)), new Version(NS + "acme", 9, List.of(dear)));
    }

    @Test
    void eachDescriptionCountsWithItsOwnCopyOfANamedPart() {
        add(InstanceStatus.UP, describe(":acme a :Card ; :offers :basic . :basic :fee 7 ."));
        Instance cheap = add(InstanceStatus.UP, describe(":globex a :Card ; :offers :basic . :basic :fee 2 ."));

        ProviderRanking ranking =
                select(selector("SELECT ?provider ?fee { ?provider :offers/:fee ?fee FILTER (?fee < 5) }"));

        assertThat(versionsOf(ranking.selected())).containsExactly(new Version(NS + "globex", 2, List.of(cheap)));
    }

    @Test
    void providersThatTieAreSelectedTogetherOnlyIfTheSelectorAsksForIt() {
        List.of(":a :fee 1", ":b :fee 1", ":c :fee 2")
                .forEach(fee -> add(InstanceStatus.UP, describe(fee + " ; a :Card .")));
        SparqlSelector one = selector(CHEAPEST + " LIMIT 1").with("max", 10);

        assertThat(select(one).tiers()).extracting(List::size).containsExactly(1, 1, 1);
        assertThat(select(one.withTies()).tiers()).extracting(List::size).containsExactly(2, 1);
    }

    private Instance add(InstanceStatus status, Collection<? extends Tag> tags) {
        Instance host = Instance.of(new ServiceName("payments"), HostPort.parse("127.0.0.1:" + (1000 + hosts.size())))
                .withStatus(status);
        hosts.put(host, List.copyOf(tags));
        return host;
    }

    private static Collection<? extends Tag> describe(String turtle) {
        return Description.read("provider.ttl", (PREFIX + turtle).getBytes(StandardCharsets.UTF_8))
                .tags();
    }

    private static List<Tag> statements(String provider, int fee) {
        return List.of(
                Tag.parse("<%1$s%2$s> <%3$stype> <%1$sCard>".formatted(NS, provider, Vocabulary.RDF)),
                Tag.parse("<%1$s%2$s> <%1$sfee> \"%3$d\"^^<%4$sinteger>".formatted(NS, provider, fee, Vocabulary.XSD)));
    }

    private static SparqlSelector selector(String query) {
        return SparqlSelector.parse(PREFIX + query);
    }

    private ProviderRanking select(SparqlSelector selector) {
        return select(HostSnapshot.of(REASONER, hosts, MemoryBudget.UNLIMITED), selector);
    }

    private static ProviderRanking select(HostSnapshot snapshot, SparqlSelector selector) {
        Budget budget = new Budget(100_000, () -> 0, Duration.ofSeconds(1), () -> new InvalidArgument("query", "slow"));
        return Selection.select(snapshot, selector, budget);
    }

    private static List<Version> versionsOf(List<RankedProvider> providers) {
        return providers.stream()
                .map(provider -> new Version(provider.name(), feeOf(provider), provider.hosts()))
                .toList();
    }

    private static int feeOf(RankedProvider provider) {
        Term fee =
                Objects.requireNonNull(provider.offers().getFirst().row().get().get("fee"));
        return Integer.parseInt(((Literal) fee).lexical());
    }
}
