// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingCaller.instance;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Queries a node with BIND's dig. It is an extended test because the default build needs only a JDK. */
@Tag("extended")
class DigTest {

    private static final String NS = "http://example.org/works#";

    @RegisterExtension
    private final TestingDnsNode at = new TestingDnsNode(Map.of("dns.concepts", "works=" + NS + "Work"));

    private static String run(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (InputStream printed = process.getInputStream()) {
            String output = new String(printed.readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor()).as("%s: %s", command, output).isZero();
            return output.strip();
        }
    }

    /** Relies on dig's own timeout if there is no response. */
    private String dig(String... question) throws IOException, InterruptedException {
        String port = String.valueOf(at.node().dnsAddress().orElseThrow().getPort());
        List<String> command = new ArrayList<>(List.of("dig", "@127.0.0.1", "-p", port));
        command.addAll(List.of(question));
        return run(command);
    }

    @Test
    void digResolvesServicesConceptsAndUnknownNames() throws IOException, InterruptedException {
        at.caller().putOntology("urn:works", AccessFixture.ONTOLOGY);
        at.caller().register(instance("i1", "books", "10.0.0.1", 8_080), NS + "Novel");

        assertThat(dig("+short", "books.service.tagbahn.", "A")).isEqualTo("10.0.0.1");
        assertThat(dig("+short", "books.service.tagbahn.", "SRV")).isEqualTo("0 100 8080 0a000001.addr.tagbahn.");
        assertThat(dig("+short", "works.concept.tagbahn.", "A")).isEqualTo("10.0.0.1");
        await().untilAsserted(() -> assertThat(dig("nothing.service.tagbahn.", "A"))
                .contains("status: NXDOMAIN")
                .containsPattern("AUTHORITY SECTION:\\s+tagbahn\\.\\s+\\d+\\s+IN\\s+SOA"));
    }

    @Test
    void digFallsBackToTcpForLargeResponses() throws IOException, InterruptedException {
        for (int i = 1; i <= 20; i++) {
            at.caller().register(instance("i" + i, "books", "10.0.0." + i, 80));
        }

        assertThat(dig("+noedns", "books.service.tagbahn.", "SRV"))
                .contains("Truncated, retrying in TCP mode", "ANSWER: 20,");
    }
}
