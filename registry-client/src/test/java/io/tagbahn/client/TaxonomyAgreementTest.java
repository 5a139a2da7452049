// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.client.TestShop.NS;
import static io.tagbahn.client.TestShop.ports;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.CallerRow;
import io.tagbahn.model.CallersQuery;
import io.tagbahn.model.ChangeOptions;
import io.tagbahn.model.Iri;
import io.tagbahn.model.OntologyReceipt;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.OntologyReader;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A random taxonomy means the same to the registry and to a selector under RDFS, and no change that {@code ifSafe} accepts takes the
 * last host from a running selector. Run other seeds with {@code -Dtaxonomies.seed=N}.
 */
@Tag("extended")
final class TaxonomyAgreementTest {

    private static final long SEED = Long.getLong("taxonomies.seed", 1);
    private static final Iri SHOP = new Iri("https://shop.example/ns");
    private static final Reasoning DEFAULT = Reasoning.rdfs().withTags();

    /** More than a copy remembers. */
    private static final int VALUES = 1_400;

    private static final SparqlSelector OF_TYPE = TestShop.selector("{ ?provider a ?name }");

    /** Under these queries, a bound name needs a provider that has a narrower type, or one that accepts a broader format. */
    private static final List<SparqlSelector> SIZED = List.of(
            TestShop.selector("{ ?provider a ?name ; :limit ?limit FILTER (?size <= ?limit) }"),
            TestShop.selector("{ ?provider :accepts ?broader ; :limit ?limit ."
                    + " ?name <http://www.w3.org/2000/01/rdf-schema#subClassOf> ?broader FILTER (?size <= ?limit) }"));

    private static final ChangeOptions IF_SAFE = new ChangeOptions(false, true, Optional.empty(), Set.of(), true);

    private TestCluster cluster;
    private RegistryClient operator;
    private RegistryClient client;
    private int lastPort;

    static LongStream seeds() {
        return LongStream.range(SEED, SEED + 3);
    }

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        cluster = new TestCluster(folder, 1, Map.of());
        operator = RegistryClient.connect(cluster.direct());
        client = RegistryClient.connect(cluster.direct().withCaller("checkout"));
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        operator.close();
        cluster.close();
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void selectorFindsWhatTheRegistryFindsInBothStoredForms(long seed) {
        Random random = new Random(seed);
        for (int round = 0; round < 4; round++) {
            DrawnTaxonomy taxonomy = DrawnTaxonomy.draw(random);
            List<Registration> hosts = taxonomy.terms().stream()
                    .map(term -> deploy("a <" + term + ">"))
                    .toList();

            assertThat(operator.ontologies()
                            .withForce()
                            .put(OntologyFile.taxonomy(SHOP, taxonomy.yaml()))
                            .warnings())
                    .isEmpty();
            List<String> ranking = assertAgreement(taxonomy);
            operator.ontologies().withForce().put(new OntologyFile(SHOP, RdfFormat.TURTLE, taxonomy.releasedTurtle()));

            assertThat(assertAgreement(taxonomy)).as("%s", taxonomy).isEqualTo(ranking);
            hosts.forEach(Registration::close);
        }
    }

    /** Returns the degrees and distances of the registry's matches. */
    private List<String> assertAgreement(DrawnTaxonomy taxonomy) {
        SemanticIndex index = SemanticIndex.over(client, DEFAULT);
        List<String> ranking = new ArrayList<>();
        for (String term : taxonomy.terms()) {
            SemanticAnswer found = operator.semanticDiscover(MatchQuery.parse("<" + term + ">"));
            assertThat(ports(index.select(OF_TYPE.with("name", new Iri(term)))))
                    .as("%s in %s", term, taxonomy)
                    .isNotEmpty()
                    .isEqualTo(ports(found));
            found.matches().forEach(match -> ranking.add(match.tag() + " " + match.degree() + " " + match.distance()));
        }
        return ranking;
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void acceptedChangeTakesTheLastHostFromNoSelector(long seed) {
        Random random = new Random(seed);
        DrawnTaxonomy taxonomy = DrawnTaxonomy.draw(random);
        operator.ontologies().put(OntologyFile.taxonomy(SHOP, taxonomy.yaml()));
        List<String> names = taxonomy.names();
        // One provider is left to chance, and one gives the broadest concept a host under both queries.
        for (String name : List.of(names.get(0), names.get(random.nextInt(names.size())))) {
            deploy("a :" + name + " ; :accepts :" + name + " ; :limit 1000000");
        }
        try (SemanticCopy copy = SemanticCopy.of(client, DEFAULT)) {
            List<SparqlSelector> running = new ArrayList<>();
            for (SparqlSelector query : SIZED) {
                running.addAll(bindAmongManyValues(copy, query, names, random));
                forgetOldValues(copy, query);
            }
            assertThat(callers()).hasSizeLessThanOrEqualTo(SIZED.size() * 102);

            List<Boolean> refusals = new ArrayList<>();
            for (String name : names) {
                for (DrawnTaxonomy changed : List.of(taxonomy.without(name), taxonomy.renaming(name))) {
                    OntologyReceipt receipt =
                            operator.ontologies().put(OntologyFile.taxonomy(SHOP, changed.yaml()), IF_SAFE);
                    refusals.add(receipt.refused());
                    if (!receipt.refused()) {
                        assertAllHaveHosts(running, changed);
                        operator.ontologies().withForce().put(OntologyFile.taxonomy(SHOP, taxonomy.yaml()));
                    }
                }
            }
            assertThat(refusals).contains(true, false);
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void changeIsRefusedByDefaultExactlyIfASelectorLosesItsLastHost(long seed) {
        Random random = new Random(seed);
        DrawnTaxonomy taxonomy = DrawnTaxonomy.draw(random);
        operator.ontologies().put(OntologyFile.taxonomy(SHOP, taxonomy.yaml()));
        List<DrawnTaxonomy.Concept> narrower = taxonomy.concepts().stream()
                .filter(each -> !each.parents().isEmpty())
                .toList();
        List<Boolean> refusals = new ArrayList<>();
        for (int provider = 0; provider < 2; provider++) {
            deploy("a :" + narrower.get(random.nextInt(narrower.size())).name());
            refusals.addAll(assertExactRefusals(taxonomy));
        }
        assertThat(refusals).contains(true, false);
    }

    /** Selects by each name, and then tries to detach and to rename each concept. Returns which changes were refused. */
    private List<Boolean> assertExactRefusals(DrawnTaxonomy taxonomy) {
        OntologyFile original = OntologyFile.taxonomy(SHOP, taxonomy.yaml());
        List<String> names = taxonomy.names();
        List<SparqlSelector> running;
        // Closing a client waits for its reports.
        try (RegistryClient caller = RegistryClient.connect(cluster.direct().withCaller("checkout"))) {
            SemanticIndex index = SemanticIndex.over(caller, DEFAULT);
            running = names.stream()
                    .map(name -> TestShop.selector("{ ?provider a :" + name + " }"))
                    .filter(selector -> !index.select(selector).matches().isEmpty())
                    .toList();
        }

        List<Boolean> refusals = new ArrayList<>();
        for (String name : names) {
            for (DrawnTaxonomy changed : List.of(taxonomy.detaching(name), taxonomy.renaming(name))) {
                SemanticIndex oracle = indexOf(changed);
                boolean cutsOff = running.stream()
                        .anyMatch(selector -> oracle.select(selector).matches().isEmpty());
                Throwable refusal =
                        catchThrowable(() -> operator.ontologies().put(OntologyFile.taxonomy(SHOP, changed.yaml())));
                assertThat(refusal != null)
                        .as("%s for %s in %s", refusal, name, changed)
                        .isEqualTo(cutsOff);
                refusals.add(cutsOff);
                operator.ontologies().withForce().put(original);
            }
        }
        return refusals;
    }

    /** Binds some names once each, before or after the values that get rows of their own. Returns those that have found a host. */
    private static List<SparqlSelector> bindAmongManyValues(
            SemanticCopy copy, SparqlSelector query, List<String> names, Random random) {
        List<SparqlSelector> running = new ArrayList<>();
        SparqlSelector usual = query.with("name", new Iri(NS + names.get(0)));
        for (int size = 0; size < VALUES; size++) {
            copy.select(usual.with("size", size));
            if (size == 0 || size == 120) {
                for (String name : names) {
                    SparqlSelector rare = query.with("name", new Iri(NS + name)).with("size", size);
                    if (random.nextInt(3) == 0 && !copy.select(rare).matches().isEmpty()) {
                        running.add(rare);
                    }
                }
            }
        }
        return running;
    }

    /** After the facts have changed, a copy outdates the selections of the values that it no longer remembers. */
    private void forgetOldValues(SemanticCopy copy, SparqlSelector query) {
        deploy("a :bystander ; :limit 1");
        await().until(() -> {
            copy.runtime().review().toCompletableFuture().join();
            return callers().stream().anyMatch(row -> row.query().contains(query.name() + " (only the last"));
        });
    }

    /** Returns an index with a copy of the taxonomy, because such a reasoning reports no terms that could block the next change. */
    private SemanticIndex indexOf(DrawnTaxonomy taxonomy) {
        return SemanticIndex.over(
                operator, List.of(new OntologyReader().read(taxonomy.yaml()).ontology()), DEFAULT);
    }

    private void assertAllHaveHosts(List<SparqlSelector> running, DrawnTaxonomy changed) {
        SemanticIndex index = indexOf(changed);
        assertThat(running)
                .allSatisfy(selector -> assertThat(index.select(selector).matches())
                        .as("%s in %s", selector, changed)
                        .isNotEmpty());
    }

    private List<CallerRow> callers() {
        return operator.inventory().callers(CallersQuery.ALL).callers().stream()
                .filter(row -> row.caller().equals("checkout"))
                .toList();
    }

    private Registration deploy(String facts) {
        String name = "provider-" + ++lastPort;
        return operator.register(name, "10.0.0.1:" + lastPort, TestShop.describe(":" + name + " " + facts + " ."));
    }
}
