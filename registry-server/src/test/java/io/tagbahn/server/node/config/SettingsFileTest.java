// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.text.BadTextFile;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SettingsFileTest {

    @TempDir
    private Path folder;

    private Path file() {
        return folder.resolve("node.conf");
    }

    private NodeConfig load(String text) throws IOException {
        return NodeConfig.load(Files.writeString(file(), text), Map.of());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\uFEFF# a comment\r\nnode.zone=north\r\n",
                "! a comment\r; another\r[tagbahn]\rnode.zone=north",
                "  Node.Zone = north \u00A0",
                "node.zone: north",
                "node.zone\tnorth",
                "node.zone=north # it's the \"new\" hall \\\nnode.region=eu",
                "node.zone=north\t#hall",
                "node.zone = \"north\" # hall",
                "node.zone='north'",
                "node.zone=“north”",
                "node.zone=no\\\n  # skipped\n  rth",
                "node.zone=n\\u006Frth",
                "node.zone=south\nnode.zone=north"
            })
    void everySpellingGivesTheSameValue(String text) throws IOException {
        assertThat(load(text).locality().zone()).contains("north");
    }

    @ParameterizedTest
    @CsvSource(
            value = {"a#b | a#b", "#a | #a", "rack #4 | rack #4", "a \\# b | a # b", "\"a # b\" | a # b", "it's | it's"
            },
            delimiter = '|',
            quoteCharacter = '`')
    void hashOrQuoteInsideAValueIsKept(String written, String value) throws IOException {
        assertThat(load("node.zone=" + written).locality().zone()).contains(value);
    }

    @Test
    void commentInPlaceOfAValueLeavesItEmpty() throws IOException {
        assertThat(load("node.zone= # later").locality().zone()).isEmpty();
    }

    @Test
    void utf16IsRead() throws IOException {
        Files.writeString(file(), "\uFEFFnode.zone=Zürich\r\nsparql.enabled=FALSE\r\n", StandardCharsets.UTF_16LE);
        NodeConfig config = NodeConfig.load(file(), Map.of());
        assertThat(config.locality().zone()).contains("Zürich");
        assertThat(config.sparql()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            value = {
                "cluster.plain-true | expected KEY=VALUE, got 'cluster.plain-true'",
                "access.mode # tokens | expected KEY=VALUE",
                "=tokens | expected KEY=VALUE",
                "node.zone==north | starts with '='",
                "node.zone=\"north | not closed",
                "node.zone=\"north\" hall | after the closing quote",
                "node.zone=north ; hall | start a comment with #",
                "node.zone=north access.mode=tokens | access.mode needs a line of its own",
                "node.zone=north\\ | joins this line with the setting on line 3",
                "node.data-dir=C:\\data | write a backslash as",
                "node.zoen=north | did you mean node.zone?",
                "cluster.replicas=0 | must be between 1 and 64"
            },
            delimiter = '|',
            quoteCharacter = '`')
    void mistakeIsRefusedWithItsLine(String line, String reason) {
        assertThatThrownBy(() -> load("# a node\n" + line + "\nnode.region=eu\n"))
                .hasMessageStartingWith(file() + ":2: ")
                .hasMessageContaining(reason);
    }

    @Test
    void overriddenValueIsNotValidated() throws IOException {
        Files.writeString(file(), "cluster.replicas=CHANGE_ME");
        assertThatThrownBy(() -> NodeConfig.load(file(), Map.of("cluster.replicas", "0")))
                .hasMessageStartingWith("cluster.replicas = 0");
    }

    @Test
    void missingFileKeepsItsExceptionType() {
        assertThatThrownBy(() -> NodeConfig.load(file(), Map.of())).isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void dataDirectoryThatAnEarlierReleaseNamedAfterTheCommentStaysInUse() throws IOException {
        String line = "node.data-dir=" + folder.resolve("data") + " # fast disk";
        assertThat(load(line).dataDirectory()).isEqualTo(folder.resolve("data"));

        Path earlier = Files.createDirectory(folder.resolve("data # fast disk"));
        assertThat(load(line).dataDirectory()).isEqualTo(earlier);
    }

    @Test
    void fileWrittenByPropertiesKeepsItsMeaning() throws IOException {
        Random random = new Random(1);
        for (int round = 0; round < 300; round++) {
            String value = "a" + text(random, List.of("b", " ", "#", "=", ":", "!", "\\", "é", "\"", "'", "4")) + "z";
            Properties properties = new Properties();
            properties.setProperty("node.zone", value);
            try (Writer out = Files.newBufferedWriter(file())) {
                properties.store(out, "a node");
            }
            assertThat(NodeConfig.load(file(), Map.of()).locality().zone()).contains(value);
        }
    }

    @Test
    void randomTextIsReadOrRefusedWithALine() throws IOException {
        Random random = new Random(2);
        List<String> pieces = List.of(
                "node.zone", "node.data-dir", "=", ":", " ", "#", "\\", "\\u00", "\"", "'", "\n", "\r", "\0", "a");
        for (int round = 0; round < 1_000; round++) {
            Files.writeString(file(), text(random, pieces));
            try {
                SettingsFile.read(file());
            } catch (BadTextFile e) {
                assertThat(e.location()).matches(".*:\\d+");
            }
        }
    }

    private static String text(Random random, List<String> pieces) {
        StringBuilder text = new StringBuilder();
        for (int length = random.nextInt(10); length > 0; length--) {
            text.append(pieces.get(random.nextInt(pieces.size())));
        }
        return text.toString();
    }
}
