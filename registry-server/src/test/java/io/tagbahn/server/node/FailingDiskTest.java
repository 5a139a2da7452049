// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingCaller.instance;
import static io.tagbahn.server.node.TestingCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.node.disk.DataDirectory;
import io.tagbahn.server.node.disk.DiskWriter;
import io.tagbahn.server.node.disk.MemberFiles;
import io.tagbahn.server.node.disk.TokenInbox;
import io.tagbahn.thrift.Scope;
import io.tagbahn.thrift.SemanticResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that cannot write. A file in place of a directory, or the reverse, makes writes fail for root too. */
@Tag("extended")
class FailingDiskTest {

    private static final String SHOP = "urn:shop";
    private static final String BOOK_IS_A_PRODUCT =
            "<urn:Book> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <urn:Product> .";

    @TempDir
    private Path folder;

    private void breakDisk(String node) throws IOException {
        Files.createFile(folder.resolve(node).resolve("ontologies"));
        Files.createDirectory(folder.resolve(node).resolve("access/tokens.new"));
        Files.createDirectory(folder.resolve(node).resolve("audit.log"));
    }

    private void repairDisk(String node) throws IOException {
        for (String obstacle : List.of("ontologies", "access/tokens.new", "audit.log")) {
            Files.delete(folder.resolve(node).resolve(obstacle));
        }
    }

    private static double metric(Node node, String series) {
        return new TestingWeb(node.httpAddress().orElseThrow())
                .get("/metrics")
                .response()
                .body()
                .lines()
                .filter(line -> line.startsWith(series))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    @Test
    void changesAreUsedFromMemoryAndSavedOnceTheDiskWorks() throws IOException {
        try (TestingCluster cluster = new TestingCluster(folder, 2, Map.of())) {
            cluster.start("a", "b");
            cluster.at("a").register(instance("i1", "books", "10.0.0.1", 80), "urn:Book");
            breakDisk("b");
            String warning = "in effect, but not yet on the disk of b; the write will be retried";
            for (String node : cluster.ids()) {
                assertThat(cluster.at(node).putOntology(SHOP, BOOK_IS_A_PRODUCT).getWarnings())
                        .contains(warning);
                SemanticResult products = cluster.at("b").semanticDiscover("urn:Product");
                assertThat(products.getMatches()).hasSize(1);
                assertThat(products.isDegraded()).isFalse();
                try (AccessCaller caller = new AccessCaller(cluster.node(node), null)) {
                    var created = caller.create(Scope.READ);
                    assertThat(created.getWarnings()).containsExactly(warning);
                    assertThat(caller.revoke(created.getInfo().getId())).isEmpty();
                }
            }
            Node broken = cluster.node("b");
            eventually(() -> metric(broken, "tagbahn_disk_unsaved_files") == 3);
            assertThat(metric(broken, "tagbahn_disk_write_failures_total")).isGreaterThanOrEqualTo(3);

            repairDisk("b");
            eventually(() -> metric(broken, "tagbahn_disk_unsaved_files") == 0);
            assertThat(folder.resolve("b/access/tokens")).hasSameTextualContentAs(folder.resolve("a/access/tokens"));
            assertThat(Files.readAllLines(folder.resolve("b/audit.log")))
                    .hasSize(3)
                    .allMatch(line -> line.contains("\"notSavedOn\":\"b\""));
            cluster.kill("a");
            cluster.kill("b");
            cluster.start("b");
            assertThat(cluster.at("b").listOntologies()).hasSize(1);
        }
    }

    @Tag("slow")
    @Test
    void changeThatNoNodeCanSaveIsNotAcknowledgedAndTheErrorSaysWhatIsInEffect() throws IOException {
        try (TestingCluster cluster = new TestingCluster(folder, 2, Map.of())) {
            cluster.start("a");
            breakDisk("a");
            TestingCaller caller = cluster.at("a");
            assertThatThrownBy(() -> caller.putOntology(SHOP, BOOK_IS_A_PRODUCT))
                    .isInstanceOf(NotReady.class)
                    .hasMessageContaining("nothing was changed");
            assertThat(caller.listOntologies()).isEmpty();

            Token token = Token.bootstrap(Optional.empty(), Instant.now(), new SecureRandom())
                    .token();
            TokenInbox.of(folder.resolve("a")).put(token);
            TestingWeb web = new TestingWeb(cluster.node("a").httpAddress().orElseThrow());
            eventually(() -> web.get("/v1/tokens").json().path("tokens").size() == 1);
            for (int attempt = 0; attempt < 2; attempt++) {
                TestingWeb.Answer revoked = web.delete("/v1/tokens/" + token.id());
                assertThat(revoked.status()).isEqualTo(503);
                assertThat(revoked.response().body()).contains("in effect on a, but no node could write it");
            }
            assertThat(folder.resolve("a/access/inbox"))
                    .as("the only copy on disk")
                    .isNotEmptyDirectory();

            cluster.start("b");
            breakDisk("b");
            assertThatThrownBy(() -> caller.putOntology(SHOP, BOOK_IS_A_PRODUCT))
                    .isInstanceOf(NotReady.class)
                    .hasMessageContaining("in effect on a, b, but no node could write it");
        }
    }

    @Test
    void latestMemberListIsSavedOnceTheDiskWorks() throws IOException {
        try (DataDirectory directory = DataDirectory.open(folder)) {
            Path obstacle = Files.createDirectory(folder.resolve("peers.new"));
            MemberFiles files = new MemberFiles(directory);
            List<HostPort> latest = List.of(HostPort.parse("10.0.0.2:21301"));
            files.savePeers(List.of(HostPort.parse("10.0.0.1:21301")));
            files.savePeers(latest);
            assertThat(directory.writer().unsaved(DiskWriter.Content.MEMBERS)).isEqualTo(1);

            Files.delete(obstacle);
            eventually(() -> files.peers().equals(latest));
        }
    }

    @Tag("slow")
    @Test
    void nodeThatCannotActivateItsFirstOntologyRefusesConceptsAndStaysReady() {
        try (TestingCluster cluster = new TestingCluster(folder, 2, Map.of())) {
            cluster.start("a");
            cluster.begin("b", Map.of("ontology.document-bytes", "1024"));
            cluster.awaitReady();
            cluster.at("a").register(instance("i1", "books", "10.0.0.1", 80), "urn:Book");
            assertThat(cluster.at("a")
                            .putOntology(SHOP, BOOK_IS_A_PRODUCT + " ".repeat(2_000))
                            .getWarnings())
                    .anyMatch(warning -> warning.startsWith("not yet in effect on b"));
            TestingWeb web = new TestingWeb(cluster.node("b").httpAddress().orElseThrow());
            String query = "/v1/matches?concept=urn:Product";
            assertThat(web.get(query).problem()).isEqualTo("not-ready");
            assertThat(web.get("/health/ready").status()).isEqualTo(200);
            assertThat(web.get("/metrics").response().body()).contains("tagbahn_degraded{cause=\"late_ontology\"} 1");
            assertThat(web.get("/v1/services/books/instances").status()).isEqualTo(200);

            cluster.at("a").putOntology(SHOP, BOOK_IS_A_PRODUCT);
            SemanticResult products = cluster.at("b").semanticDiscover("urn:Product");
            assertThat(products.getMatches()).hasSize(1);
            assertThat(products.isDegraded()).isFalse();
        }
    }
}
