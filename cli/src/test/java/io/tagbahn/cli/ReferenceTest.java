// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.cli.reference.AlertsPage;
import io.tagbahn.cli.reference.CommandsPage;
import io.tagbahn.cli.reference.MetricsPage;
import io.tagbahn.cli.reference.RoutesPage;
import io.tagbahn.cli.reference.SettingsPage;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the generated pages of docs/reference with the code. With {@code -Dreference.write}, it writes them first. */
@Tag("extended")
final class ReferenceTest {

    private static final Path REFERENCE = Path.of("..", "docs", "reference");
    private static final String REGENERATE =
            "./mvnw test -pl cli -am -Dtest=ReferenceTest -Dsurefire.failIfNoSpecifiedTests=false -Dreference.write";

    private static TestingNode node;

    @BeforeAll
    static void start(@TempDir Path data) {
        node = TestingNode.start(data);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void commandsAreUpToDate() throws IOException {
        verify("commands.md", CommandsPage.of(CommandSyntaxTest.grammar()));
        verify("bench-commands.md", CommandsPage.ofBenchmarks(CommandSyntaxTest.grammar()));
    }

    @Test
    void settingsAreUpToDate() throws IOException {
        verify("settings.md", SettingsPage.text());
    }

    @Test
    void routesAreUpToDate() throws IOException {
        verify("http-routes.md", RoutesPage.of(get("/v1/openapi.json")));
    }

    @Test
    void metricsAreUpToDate() throws IOException {
        verify("metrics.md", MetricsPage.of(get("/metrics")));
    }

    @Test
    void everyAlertLinksToItsRunbookEntry() throws IOException {
        verify("alerts.md", AlertsPage.of(Files.readString(Path.of("../deploy/helm/tagbahn/files/alerts.yaml"))));
    }

    private static String get(String path) throws IOException {
        try (InputStream body =
                URI.create("http://127.0.0.1:" + node.httpPort() + path).toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static void verify(String name, String content) throws IOException {
        String page = "<!-- Generated from the code. Do not edit; run: " + REGENERATE + " -->\n\n" + content;
        Path file = REFERENCE.resolve(name);
        if (Boolean.getBoolean("reference.write")) {
            Files.writeString(file, page);
        }
        assertThat(file)
                .as("docs/reference/%s is out of date. To regenerate it, run:%n%s%n", name, REGENERATE)
                .usingCharset(StandardCharsets.UTF_8)
                .hasContent(page);
    }
}
