// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows the manual's guides as a reader would. {@link PageExamples} describes how to write a page for this test. */
@Tag("slow")
final class GuidesIT {

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "docs/guides/replace-a-node.md",
                "docs/guides/teams.md",
                "docs/guides/secure-cluster.md",
                "docs/guides/backup.md",
                "docs/guides/registration.md",
                "docs/guides/ontologies.md",
                "docs/guides/taxonomy.md",
                "docs/guides/shapes.md",
                "docs/guides/router.md",
                "docs/guides/release-gradually.md",
                "docs/guides/find-out-why.md",
                "docs/guides/retire-a-service.md",
                "docs/guides/patch-hosts.md",
            })
    void examplesPrintWhatThePageShows(String page) throws IOException {
        PageExamples.read(Path.of("..", page)).verify(folder);
    }

    /** These guides change a taxonomy, a provider or a node. {@link WrappedProvidersIT} follows the guide to Jena. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "docs/guides/taxonomy.md",
                "docs/guides/ontologies.md",
                "docs/guides/registration.md",
                "docs/guides/patch-hosts.md",
                "docs/guides/release-gradually.md",
                "docs/guides/retire-a-service.md",
                "docs/guides/teams.md",
                "docs/guides/replace-a-node.md",
                "docs/guides/backup.md",
            })
    void checkoutLosesNoCall(String page) throws IOException {
        GuideTraffic.verify(Path.of("..", page), folder);
    }

    @Test
    void lostCallsAreReported() throws IOException {
        Path page = Files.writeString(folder.resolve("page.md"), """
                ```sh
                source examples/shop/start-node.sh
                ```
                ```sh
                tagbahn set-status --service cards draining
                ```
                """);

        assertThatThrownBy(() -> GuideTraffic.verify(page, folder)).hasMessageContainingAll("lost", "NoHosts");
    }

    @Test
    void differentOutputAndFailedCommandAreReported() throws IOException {
        PageExamples page = PageExamples.read(Files.writeString(folder.resolve("page.md"), """
                ```console
                $ echo cards
                wallet
                ```
                ```sh
                false
                true
                ```
                """));

        assertThatThrownBy(() -> page.verify(folder))
                .hasMessageContainingAll("page.md:2 printed other output", "page.md:6 failed");
    }
}
