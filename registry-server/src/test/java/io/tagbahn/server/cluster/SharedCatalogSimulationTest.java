// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static io.tagbahn.server.cluster.SimulatedShop.BLUE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.CatalogPage;
import io.tagbahn.model.CatalogResponse;
import io.tagbahn.server.listing.SharedCatalog;
import io.tagbahn.server.sim.SwimCluster;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What readers of the catalog cost a simulated cluster, and what they get while it lacks nodes or memory. */
@Tag("extended")
class SharedCatalogSimulationTest {

    private static final int TAGS = 2_500;
    private static final Duration SECOND = Duration.ofSeconds(1);

    private static SimulatedShop shop(int nodes, long cacheBytesMax) {
        SimulatedCluster cluster = new SimulatedCluster(1, 2);
        cluster.catalogBytesMax = cacheBytesMax;
        SimulatedShop shop = new SimulatedShop(cluster, nodes);
        shop.await(shop.register("n0", BLUE, "prices", tags("urn:price:", TAGS)));
        return shop;
    }

    private static SimulatedShop shop(int nodes) {
        return shop(nodes, Long.MAX_VALUE);
    }

    private static List<String> tags(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }

    private static SharedCatalog catalog(SimulatedShop shop) {
        return shop.cluster.node("n0").services.orElseThrow().catalog();
    }

    private static SimulatedCatalogReader loaded(SimulatedShop shop, String limits) {
        SimulatedCatalogReader reader = new SimulatedCatalogReader(shop, BLUE, limits);
        reader.catchUp("n0");
        reader.entriesReceived = 0;
        return reader;
    }

    @Test
    void readersThatStartTogetherShareOneReadWhichIsFreedLater() {
        SimulatedShop shop = shop(3);
        List<SimulatedCatalogReader> readers = IntStream.range(0, 20)
                .mapToObj(i -> new SimulatedCatalogReader(shop, BLUE, i < 10 ? "" : "tag-prefix=urn:price:" + i))
                .toList();
        List<String> sent = new ArrayList<>();
        shop.cluster.traffic.onEntrySent = sent::add;

        shop.await(Futures.all(
                readers.stream().map(reader -> reader.read("n0", Duration.ZERO)).toList()));

        assertThat(sent.size()).isBetween(1, TAGS);
        readers.forEach(
                reader -> assertThat(List.copyOf(reader.entries)).isNotEmpty().isEqualTo(reader.listing("n0")));
        assertThat(catalog(shop).downloads()).isEqualTo(20);
        assertThat(catalog(shop).bytes()).isPositive();
        shop.cluster.run(Duration.ofSeconds(70));
        assertThat(catalog(shop).bytes()).isZero();
    }

    @Test
    void readersShareTheChangesEvenIfTheyComeLate() {
        SimulatedShop shop = shop(3);
        List<SimulatedCatalogReader> readers =
                Stream.generate(() -> loaded(shop, "")).limit(10).toList();
        List<String> sent = new ArrayList<>();
        shop.cluster.traffic.onEntrySent = sent::add;

        for (int i = 0; i < 70; i++) {
            shop.await(shop.register("n0", BLUE, "new-" + i, List.of("urn:new:" + i)));
            readers.get(0).catchUp("n0");
        }
        shop.await(shop.register("n0", BLUE, "last", List.of()));
        readers.forEach(reader -> reader.catchUp("n0"));

        assertThat(sent)
                .filteredOn(key -> key.contains("urn:new:"))
                .isNotEmpty()
                .doesNotHaveDuplicates();
        readers.forEach(reader -> assertThat(reader.entriesReceived).isEqualTo(141));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void catalogIsCompleteThroughoutAStateTransfer(boolean isGraceful) {
        SimulatedShop shop = shop(5);
        SimulatedCatalogReader reader = loaded(shop, "");
        int size = reader.entries.size();

        if (isGraceful) {
            shop.cluster.leave("n1");
        } else {
            shop.cluster.kill("n1");
        }
        for (int step = 0; step < 500; step++) {
            reader.catchUp("n0");
            assertThat(reader.incomplete).isFalse();
            assertThat(reader.entries.size()).isEqualTo(size);
            shop.cluster.run(Duration.ofMillis(20));
        }

        assertThat(shop.cluster.node("n0").cluster.view().reachable()).hasSize(4);
        assertThat(reader.entriesReceived).isZero();
        assertThat(catalog(shop).resumptions()).isPositive().isEqualTo(reader.resumptions);
    }

    @Test
    void crashAndReturnOfANodeCostAtMostOneResumption() {
        SimulatedShop shop = new SimulatedShop(new SimulatedCluster(1, 2), 3);
        SimulatedCatalogReader reader = loaded(shop, "");
        shop.cluster.kill("n1");
        shop.cluster.at(Duration.ofSeconds(15), () -> shop.cluster.start(1));

        for (int step = 0; step < 300; step++) {
            reader.catchUp("n0");
            shop.cluster.run(Duration.ofMillis(100));
        }
        reader.catchUp("n1");

        assertThat(reader.resumptions).isLessThanOrEqualTo(1);
    }

    @Test
    void pollEndsWhenANodeOfItsPositionStopsResponding() {
        SimulatedShop shop = shop(3);
        SimulatedCatalogReader reader = loaded(shop, "");
        CompletableFuture<CatalogResponse> poll =
                reader.read("n1", Duration.ofSeconds(30)).toCompletableFuture();
        shop.cluster.run(SECOND);
        assertThat(poll).isNotDone();

        shop.cluster.crash("n0");
        shop.register("n1", BLUE, "prices", tags("urn:price:", TAGS)); // changes no entry, but its calls time out

        assertThat(shop.await(poll).expired()).isTrue();
    }

    @Test
    void readerFollowsAMarkedCatalogWhileAllOwnersOfSomeEntriesAreDown() {
        SimulatedShop shop = shop(5);
        SimulatedCatalogReader reader = loaded(shop, "");
        int size = reader.entries.size();
        shop.cluster.kill("n1");
        shop.cluster.kill("n2");

        reader.catchUp("n0");
        assertThat(reader.incomplete).isTrue();
        assertThat(List.copyOf(reader.entries)).hasSizeLessThan(size).isEqualTo(reader.listing("n0"));
        reader.catchUp("n3");
        assertThat(reader.resumptions).isOne();

        shop.cluster.run(Duration.ofSeconds(60));
        reader.catchUp("n0");
        assertThat(reader.incomplete).isFalse();
        assertThat(reader.entries).hasSize(size);
        assertThat(reader.waste).isEmpty();
    }

    @Test
    void readerThatWaitsForALongLoadGetsAnEntryThatFollowsMoreThanAPageOfOthers() {
        SimulatedCluster cluster = new SimulatedCluster(1, 2);
        cluster.changesKept = 10_000;
        SimulatedShop shop = new SimulatedShop(cluster, 3);
        shop.await(shop.register("n0", BLUE, "vault", tags("urn:vault:", 50_000)));
        SimulatedCatalogReader reader = loaded(shop, "tag-prefix=urn:price:");
        reader.forgetPosition();
        reader.limit = 2_000;
        shop.cluster.catalogTaskDelay = Duration.ofMillis(200);
        CompletionStage<CatalogResponse> first = reader.read("n1", Duration.ofSeconds(3));
        shop.cluster.run(Duration.ofMillis(700));
        shop.await(shop.register("n0", BLUE, "many", tags("urn:price:many:", 2_500)));
        shop.cluster.run(Duration.ofMillis(400));

        shop.await(shop.register("n0", BLUE, "late", List.of("urn:price:late")));
        CatalogResponse response = shop.await(first);

        assertThat(response.expired()).isTrue();
        assertThat(response.page().added()).contains("urn:price:late");
    }

    @Test
    void readerThatWaitsForALongLoadGetsTheNewEntriesThatItMaySee() {
        SimulatedShop shop = shop(3);
        shop.await(shop.register("n0", BLUE, "vault", tags("urn:vault:", 50_000)));
        SimulatedCatalogReader reader = loaded(shop, "tag-prefix=urn:price:");
        reader.forgetPosition();
        shop.cluster.catalogTaskDelay = Duration.ofMillis(200);

        CompletionStage<CatalogResponse> waiting = reader.read("n1", Duration.ofSeconds(3));
        shop.cluster.run(Duration.ofMillis(700));
        shop.await(shop.register("n0", BLUE, "late", List.of("urn:price:late", "urn:hidden:late")));
        shop.await(shop.register("n0", BLUE, "prices", tags("urn:price:", TAGS - 1)));

        assertThat(shop.await(waiting)).isEqualTo(CatalogResponse.expiredWith(List.of("urn:price:late")));
        shop.cluster.catalogTaskDelay = Duration.ZERO;
        reader.catchUp("n1");
        assertThat(List.copyOf(reader.entries)).hasSize(TAGS).isEqualTo(reader.listing("n1"));
        assertThat(reader.waste).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void positionFromBeforeAPartitionDoesNotRelyOnTheReturningMember(int cutOff) {
        SimulatedShop shop = new SimulatedShop(new SimulatedCluster(1, 2), 3);
        SimulatedCatalogReader reader = loaded(shop, "");
        shop.cluster.members.network().side(SwimCluster.address(cutOff), 1);
        shop.cluster.run(Duration.ofSeconds(30));
        shop.await(shop.register("n0", BLUE, "late", tags("urn:late:", 20)));

        shop.cluster.members.network().heal();
        assertThat(shop.cluster.runUntil(
                        () -> !shop.cluster
                                .node("n0")
                                .cluster
                                .view()
                                .returning()
                                .isEmpty(),
                        Duration.ofSeconds(30)))
                .isTrue();
        reader.catchUp("n0");

        assertThat(reader.entries).containsAll(tags("urn:late:", 20));
    }

    @Test
    void resumptionWaitsOutABriefGap() {
        SimulatedShop shop = shop(5);
        SimulatedCatalogReader reader = loaded(shop, "");
        reader.forgetPosition();
        shop.cluster.refused.addAll(List.of("n1", "n2"));
        shop.cluster.at(Duration.ofMillis(500), shop.cluster.refused::clear);

        CompletableFuture<CatalogResponse> resumed =
                reader.read("n0", Duration.ofSeconds(2)).toCompletableFuture();
        shop.cluster.run(Duration.ofMillis(400));

        assertThat(resumed).isNotDone();
        assertThat(shop.await(resumed).page().incomplete()).isFalse();
        assertThat(reader.entriesReceived).isZero();
    }

    @Test
    void limitedReadersResumeAfterTheOntologyOrTheirTokenHasChanged() {
        SimulatedShop shop = shop(3);
        shop.await(shop.placeWallet("n0", "shipping"));
        shop.await(shop.register("n0", BLUE, "purse", List.of("urn:x:wallet")));
        SimulatedCatalogReader byName = loaded(shop, "name=prices");
        SimulatedCatalogReader byConcept = loaded(shop, "concept=urn:x:payment tag-prefix=urn:price:");
        assertThat(byConcept.entries).doesNotContain("urn:x:wallet");

        shop.await(shop.placeWallet("n0", "payment"));
        byName.catchUp("n1");
        byConcept.catchUp("n1");
        assertThat(byName.resumptions + byName.entriesReceived).isZero();
        assertThat(byConcept.entries).contains("urn:x:wallet");

        byConcept.useToken("tag-prefix=urn:price:");
        byConcept.catchUp("n2");
        assertThat(byConcept.entries).hasSize(TAGS);
        assertThat(byConcept.entriesReceived).isLessThan(TAGS / 20);
    }

    @Test
    void hiddenEntriesMakeNoBucketDiffer() {
        SimulatedShop shop = shop(3);
        SimulatedCatalogReader reader = loaded(shop, "tag-prefix=urn:price:");
        shop.await(shop.register("n0", BLUE, "vault", tags("urn:hidden:", 100)));
        reader.forgetPosition();

        CatalogResponse response = shop.await(reader.read("n0", Duration.ZERO));

        assertThat(response.buckets().orElseThrow().selected().cardinality()).isZero();
    }

    @Test
    void cacheKeepsTheEntriesOf256Filters() {
        SimulatedShop shop = shop(1);
        List<Long> bytes = new ArrayList<>();
        for (int i = 0; i < 258; i++) {
            assertThat(loaded(shop, "name=prices name=other" + i).entries).containsExactly("prices");
            bytes.add(catalog(shop).bytes());
        }
        assertThat(Set.copyOf(bytes)).hasSize(256);
    }

    @Test
    void catalogThatDoesNotFitIsDownloadedFromItsOwners() {
        SimulatedShop shop = shop(3, 10_000);
        SimulatedCatalogReader reader = loaded(shop, "");
        shop.await(shop.register("n0", BLUE, "late", List.of()));

        reader.forgetPosition();
        reader.catchUp("n0");

        assertThat(List.copyOf(reader.entries)).contains("late").isEqualTo(reader.listing("n0"));
        assertThat(catalog(shop).downloads()).isEqualTo(2);
        assertThat(catalog(shop).bytes()).isZero();
    }

    /** One request must not have to pass all hidden entries, because enough of them would outlast any deadline. */
    @Test
    void withoutTheCacheALimitedReaderPassesManyHiddenEntriesInSeveralRequests() {
        SimulatedShop shop = shop(1, 0);
        shop.await(shop.register("n0", BLUE, "vault", tags("urn:hidden:", 21_000)));
        shop.await(shop.register("n0", BLUE, "shown", List.of("urn:z:1")));
        SimulatedCatalogReader reader = new SimulatedCatalogReader(shop, BLUE, "tag-prefix=urn:a: tag-prefix=urn:z:");

        for (int request = 0; request < 2; request++) {
            CatalogPage page = shop.await(reader.read("n0", Duration.ZERO)).page();
            assertThat(page.added()).isEmpty();
            assertThat(page.more()).isTrue();
            assertThat(new String(Base64.getUrlDecoder().decode(page.token()), StandardCharsets.ISO_8859_1))
                    .doesNotContain("hidden");
        }
        shop.await(shop.register("n0", BLUE, "late", List.of("urn:a:1")));

        assertThat(shop.await(reader.read("n0", Duration.ZERO)).page().added()).containsExactly("urn:z:1");
        assertThat(shop.await(reader.read("n0", SECOND)).page().added()).containsExactly("urn:a:1");
    }
}
