// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.text.yaml;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.TextFile;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("extended")
class YamlValueTest {

    private static final String SAMPLE = """
            ---
            defaults: &defaults {port: 80.0, shared: Yes}
            web:
              <<: *defaults
              Strip_Prefix: no   # stays text
              version: 1.10
              timeout: 2s
              tags: [a, "null"]
            ---
            """;

    private static YamlValue parse(String text) throws BadTextFile {
        return YamlValue.parse(TextFile.decode("f.yaml", text.getBytes(UTF_8)), YamlFormat.INSTANCES);
    }

    @Test
    void readsAFileSavedOnWindows() throws BadTextFile {
        byte[] saved = ("\uFEFF" + SAMPLE.replace("\n", "\r\n")).getBytes(UTF_16LE);
        YamlValue.Fields web = YamlValue.parse(TextFile.decode("f.yaml", saved), YamlFormat.INSTANCES)
                .fields("defaults", "web")
                .get("web")
                .fields("port", "shared", "strip-prefix", "version", "timeout", "tags", "zone");

        assertThat(web.get("port").integer(1, 100)).isEqualTo(80);
        assertThat(web.get("shared").bool()).isTrue();
        assertThat(web.get("strip-prefix").text()).isEqualTo("no");
        assertThat(web.get("version").text()).isEqualTo("1.10");
        assertThat(web.get("timeout").duration()).isEqualTo(Duration.ofSeconds(2));
        assertThat(web.get("tags").items().get(1).text()).isEqualTo("null");
        assertThat(web.get("version").items()).hasSize(1);
        assertThat(web.has("zone")).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            `# nothing`          | f.yaml: the file is empty
            zone: a              | f.yaml:1: port: a value is required
            zone: a;prot: 1      | f.yaml:2: prot: unknown key; did you mean 'port'?
            port: 1;port: 2      | f.yaml:2: port: appears twice; remove it here or on line 1
            port: 1;PORT: 2      | f.yaml:2: PORT: appears twice; remove it here or on line 1
            port: 0              | f.yaml:1: port: '0' is not a whole number from 1 to 9
            port: [1]            | f.yaml:1: port: expected a single value, but found a list
            zone:;\tport: 1      | f.yaml:2: YAML does not allow tabs here; indent with spaces
            port: 1;---;port: 2  | f.yaml:3: expected one YAML document, but another starts here; remove '---'
            port: 1;zone: a\1b   | f.yaml:2: remove the control character U+0001
            zone: {a: b};\tport: 1 | f.yaml:2: YAML does not allow tabs here; indent with spaces
            // note;{;"port": 1} | f.yaml:1: a comment starts with '#', not with '//'
            port: 1.000          | f.yaml:1: port: '1.000' is not a whole number from 1 to 9
            zone: !prod          | f.yaml:1: quote text that starts with '!'
            zone: &a [*a]        | f.yaml:1: '*a' refers to no earlier anchor; quote text that starts with '*'
            """)
    void anErrorNamesTheLineAndTheCause(String text, String message) {
        assertThatThrownBy(() -> parse(text.replace(';', '\n'))
                        .fields("port", "zone")
                        .get("port")
                        .integer(1, 9))
                .hasMessage(message);
    }

    @Test
    void validYamlThatSnakeYamlRefusesIsRead() throws BadTextFile {
        String text = """
                a:\t"x\\/y\\\\/z"\t# note
                \t
                b: 'p\\/q'
                c: [
                \tone\ttwo,\t&k.ey three, http://a/?b=c, :d
                ]
                *k.ey : !!str null
                """;
        YamlValue.Fields fields = parse(text).fields("a", "b", "c", "three");

        assertThat(fields.get("a").text()).isEqualTo("x/y\\/z");
        assertThat(fields.get("b").text()).isEqualTo("p\\/q");
        assertThat(fields.get("c").items())
                .map(YamlValue::text)
                .containsExactly("one\ttwo", "three", "http://a/?b=c", ":d");
        assertThat(fields.get("three").text()).isEqualTo("null");
        assertThat(parse("a: |\n  \tx\n  \t# y\n").fields("a").get("a").text()).isEqualTo("\tx\n\t# y\n");
    }

    @Test
    void anyJsonStringKeepsItsValue() throws BadTextFile {
        Random random = new Random(2);
        int[] alphabet = "a /\\\"'#:,[{&*\t\n\u007f\u0085\u00a0\u2028\ufeff\uffff\ud83d\ude00"
                .codePoints()
                .toArray();
        for (int round = 0; round < 500; round++) {
            StringBuilder value = new StringBuilder();
            random.ints(round % 50 == 0 ? 3_000 : random.nextInt(8), 0, alphabet.length)
                    .forEach(pick -> value.appendCodePoint(alphabet[pick]));
            String quoted = '"'
                    + value.toString()
                            .replaceAll("[\\\\\"/]", "\\\\$0")
                            .replace("\t", "\\t")
                            .replace("\n", "\\n")
                    + '"';
            String gap = List.of("", "\t", "\n\t\t", " ").get(random.nextInt(4));
            String json = String.join(gap, "", "{", quoted, ":", quoted, "}", "");

            assertThat(parse(json)
                            .fields(value.toString())
                            .get(value.toString())
                            .text())
                    .as(json)
                    .isEqualTo(value.toString());
        }
    }

    @Test
    @Timeout(60)
    void oneLongWordTakesLinearTime() throws BadTextFile {
        String word = "x".repeat(24 << 20);

        assertThat(parse("a: " + word).fields("a").get("a").text()).hasSameSizeAs(word);
    }

    @Test
    void aCodeFenceIsNamed() {
        assertThatThrownBy(() -> parse("```yaml\na: b\n```")).hasMessageStartingWith("f.yaml:1: remove the Markdown");
    }

    @Test
    void warningsAreLimited() throws BadTextFile {
        YamlValue list = parse("- a, b\n".repeat(YamlFile.WARNINGS_MAX + 1));

        assertThat(list.names()).hasSize(YamlFile.WARNINGS_MAX + 1);
        assertThat(list.warnings()).hasSize(YamlFile.WARNINGS_MAX);
    }

    @Test
    void depthAndAliasesAreLimited() {
        assertThatThrownBy(() -> parse("[".repeat(100_000))).hasMessageContaining("levels deep");

        StringBuilder bomb = new StringBuilder("a0: &a0 [x, x]\n");
        for (int i = 1; i < 40; i++) {
            bomb.append("a%d: &a%d [*a%d, *a%d]\n".formatted(i, i, i - 1, i - 1));
        }
        assertThatThrownBy(() -> parse(bomb.toString())).hasMessageContaining("aliases expand");
    }

    @Test
    void aDamagedFileIsReadOrRejectedByName() {
        Random random = new Random(1);
        String syntax = "[]{}:,-&*!|>'\"%@`#\\\n\t ?<xU0/$\u00a0";
        int rejected = 0;
        for (int round = 0; round < 5_000; round++) {
            StringBuilder text = new StringBuilder(SAMPLE);
            for (int edit = random.nextInt(4); edit >= 0; edit--) {
                text.setCharAt(random.nextInt(text.length()), syntax.charAt(random.nextInt(syntax.length())));
            }
            try {
                for (YamlValue value : parse(text.toString()).entries().values()) {
                    value.names();
                }
            } catch (BadTextFile e) {
                assertThat(e).hasMessageStartingWith("f.yaml");
                rejected++;
            }
        }
        assertThat(rejected).isBetween(500, 4_900);
    }
}
