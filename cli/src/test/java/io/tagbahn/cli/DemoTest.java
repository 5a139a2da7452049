// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.cli.TestingRun.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DemoTest {

    private static final Path EXAMPLE = Path.of("../examples/payments");

    @Test
    void paysTheCheapestProviderThenItsBackupAndRunsTheCaseStudy() throws IOException {
        Outcome demo = TestingRun.of("demo");

        assertThat(demo.exitCode()).as(demo.err()).isZero();
        assertThat(demo.out())
                .containsSubsequence(
                        excerpt("taxonomy.yaml", "ontology:"),
                        excerpt("acme.ttl", ":acme-pay"),
                        excerpt("globex.ttl", ":globex-pay"),
                        "shapes refuse a new version",
                        "A fee is one number from 0 to 5, not in cents",
                        excerpt("cheapest.rq", "SELECT"),
                        "EUR  :acme-pay    fee 0.25",
                        "paid acme in EUR",
                        "USD  :globex-pay  fee 0.35",
                        "paid globex in USD",
                        "kills acme",
                        "EUR  :globex-pay  fee 0.30",
                        "paid globex in EUR",
                        "Which services offer horror works?",
                        "172.17.0.11:8080",
                        "because :Livro rdfs:subClassOf :Obra",
                        "ran Jena's RDFS reasoner, and found the same hosts.");
        List<String> lines = demo.out().lines().toList();
        assertThat(lines).hasSizeLessThanOrEqualTo(70);
        assertThat(lines)
                .filteredOn(line -> line.matches("  .*  node-\\d, node-\\d"))
                .hasSize(8);
        assertThat(ProcessHandle.current().children())
                .noneMatch(child -> child.info().commandLine().orElse("").contains("DemoProvider"));
    }

    private static String excerpt(String file, String start) throws IOException {
        String text = Files.readString(EXAMPLE.resolve(file));
        return text.substring(text.indexOf(start)).indent(2);
    }
}
