// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticMatch;
import io.tagbahn.client.ServicePeers;
import io.tagbahn.client.SimulatedClient;
import io.tagbahn.client.internal.cache.DiscoveryCache.CachedResult;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Degree;
import io.tagbahn.model.Freshness;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.Locality;
import io.tagbahn.model.MatchMode;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.RankedInstance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.TagPattern;
import io.tagbahn.model.TagPeers;
import io.tagbahn.model.TermMatch;
import io.tagbahn.semantics.MatchQuery;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiscoveryCacheFileTest {

    private static final long BYTES_MAX = 1 << 20;
    private static final Locality PLACE =
            new Locality(Optional.of("node7"), Optional.of("zone-a"), Optional.of("north"));

    @TempDir
    private Path folder;

    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private Path path;
    private DiscoveryCacheFile file;

    @BeforeEach
    void open() {
        path = folder.resolve("answers");
        file = new DiscoveryCacheFile(path, BYTES_MAX, () -> now, RegistryClientConfig.defaults());
    }

    private static Instance instance(int port) {
        return SimulatedClient.instance("books", port)
                .withLocality(PLACE)
                .withNamedPorts(Map.of("admin", 9090))
                .withMetadata(Map.of("version", "1.4"))
                .withWeight(50);
    }

    private static List<CachedResult<?>> answers() {
        String tag = "http://example.org/obras#Livro";
        MatchQuery query = MatchQuery.of(TagPattern.parse("http://example.org/obras#Obra"))
                .inMode(MatchMode.ANY)
                .explained()
                .limitedTo(5);
        SemanticMatch match =
                new SemanticMatch(tag, Degree.SPECIALISES, 1, List.of("<a> <b> <c>"), List.of(instance(2)));
        return List.of(
                new CachedResult<>(
                        new LookupQuery.Named(new ServiceName("books")),
                        new ServicePeers(List.of(instance(1), instance(2)), false),
                        Duration.ofSeconds(3)),
                new CachedResult<>(
                        new LookupQuery.Tagged(List.of(tag, "films")),
                        new TagPeers(Map.of(tag, List.of(instance(1))), true),
                        Duration.ofSeconds(2)),
                new CachedResult<>(
                        new LookupQuery.Semantic(query, Optional.of(PLACE)),
                        new SemanticAnswer(List.of(match), "v1", false, List.of("no such term: x")),
                        Duration.ofSeconds(1)));
    }

    @Test
    void entriesRoundTripAndAgeOnDisk() throws Exception {
        file.write(answers());
        now = now.plusSeconds(60);
        List<CachedResult<?>> read = file.read();
        assertThat(read).hasSize(3);
        for (int i = 0; i < 3; i++) {
            assertThat(read.get(i).query()).isEqualTo(answers().get(i).query());
            assertThat(read.get(i).result()).isEqualTo(answers().get(i).result());
            assertThat(read.get(i).age()).isEqualTo(answers().get(i).age().plusSeconds(60));
        }
    }

    @Test
    void rankedResultRoundTrips() throws Exception {
        InstanceQuery query = InstanceQuery.builder()
                .all("a")
                .not("b")
                .where("zone", "z")
                .near(PLACE)
                .build();
        TermMatch match = new TermMatch(
                "a", "c", Degree.OVERLAP, 2, List.of("<a> <b> <c>"), Optional.of("urn:up"), OptionalDouble.empty());
        List<RankedInstance> found =
                List.of(new RankedInstance(instance(1), List.of(match), 1, OptionalDouble.empty()));
        QueryResult result = new QueryResult(found, 7, "v1", List.of("hint"), DegradedReason.NONE, Freshness.NOW);
        List<CachedResult<?>> cached =
                List.of(new CachedResult<>(new LookupQuery.Ranked(query), result, Duration.ZERO));
        file.write(cached);
        assertThat(file.read()).isEqualTo(cached);
    }

    @Test
    void clockSetBackGivesNoNegativeAge() throws Exception {
        file.write(answers());
        now = now.minusSeconds(3_600);
        assertThat(file.read()).allSatisfy(good -> assertThat(good.age()).isZero());
    }

    @Test
    void missingFileGivesAnEmptyCache() {
        assertThat(file.read()).isEmpty();
    }

    @Test
    void corruptFileIsIgnored() throws Exception {
        file.write(answers());
        byte[] whole = Files.readAllBytes(path);
        SplittableRandom random = new SplittableRandom(9);
        for (int trial = 0; trial < 300; trial++) {
            byte[] damaged = whole.clone();
            damaged[random.nextInt(damaged.length)] ^= (byte) (1 + random.nextInt(255));
            Files.write(path, damaged);
            assertThat(file.read()).as("trial " + trial).isEmpty();
        }
        for (int length = 0; length < whole.length; length += 7) {
            Files.write(path, Arrays.copyOf(whole, length));
            assertThat(file.read()).as("of " + length + " bytes").isEmpty();
        }
        Files.write(path, whole);
        assertThat(file.read()).hasSize(3);
    }

    @Test
    void otherVersionsAndFormatsAreIgnored() throws Exception {
        file.write(answers());
        byte[] whole = Files.readAllBytes(path);
        whole[7] = 3; // the version, which the checksum doesn't cover
        Files.write(path, whole);
        assertThat(file.read()).isEmpty();
        Files.writeString(path, "these are the notes of somebody else");
        assertThat(file.read()).isEmpty();
    }

    @Test
    void oversizedFilesAreNeitherReadNorWritten() throws Exception {
        file.write(answers());
        byte[] before = Files.readAllBytes(path);
        DiscoveryCacheFile small =
                new DiscoveryCacheFile(path, before.length - 1, () -> now, RegistryClientConfig.defaults());
        assertThat(small.read()).isEmpty();
        assertThatThrownBy(() -> small.write(answers())).isInstanceOf(IOException.class);
        assertThat(Files.readAllBytes(path)).isEqualTo(before);
    }

    @Test
    void writingLeavesNoTemporaryFiles() throws Exception {
        file.write(answers());
        file.write(answers());
        try (Stream<Path> files = Files.list(folder)) {
            assertThat(files).containsExactly(path);
        }
        DiscoveryCacheFile nowhere = new DiscoveryCacheFile(
                folder.resolve("missing").resolve("answers"), BYTES_MAX, () -> now, RegistryClientConfig.defaults());
        assertThatThrownBy(() -> nowhere.write(answers())).isInstanceOf(IOException.class);
    }

    @Test
    void onlyResultsOfTheDefaultNamespaceAreWrittenInTheReleasedFormat() throws Exception {
        file.write(answers());
        assertThat(ByteBuffer.wrap(Files.readAllBytes(path)).getInt(Integer.BYTES))
                .isEqualTo(1);

        List<CachedResult<?>> scoped = answers().stream()
                .<CachedResult<?>>map(each -> each.scoped(Optional.of(new Namespace("staging")), false))
                .toList();
        file.write(scoped);
        assertThat(ByteBuffer.wrap(Files.readAllBytes(path)).getInt(Integer.BYTES))
                .isEqualTo(2);
        assertThat(file.read()).isEqualTo(scoped);
    }

    @Test
    void resultInTheNamespaceOfATokenIsReadOnlyWithThatToken() throws Exception {
        List<CachedResult<?>> results = List.of(new CachedResult<>(
                new LookupQuery.Named(new ServiceName("books")),
                new ServicePeers(List.of(instance(1).withNamespace(new Namespace("staging"))), false),
                Duration.ZERO));
        withToken("staging-secret").write(results);

        assertThat(ByteBuffer.wrap(Files.readAllBytes(path)).getInt(Integer.BYTES))
                .isEqualTo(2);
        assertThat(withToken("staging-secret").read()).isEqualTo(results);
        assertThat(withToken("production-secret").read()).isEmpty();
        assertThat(file.read()).isEmpty();
    }

    private DiscoveryCacheFile withToken(String token) {
        return new DiscoveryCacheFile(
                path, BYTES_MAX, () -> now, RegistryClientConfig.defaults().withToken(token));
    }
}
