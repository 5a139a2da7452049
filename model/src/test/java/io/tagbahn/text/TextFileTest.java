// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TextFileTest {

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void everyEncodingAndLineEndGivesTheSameLines(String encoding) throws IOException {
        for (String mark : encoding.equals("UTF-8") ? List.of("", "\uFEFF") : List.of("\uFEFF")) {
            for (String end : List.of("\n", "\r\n", "\r")) {
                String text = String.join(end, "café", "", "books 📚", "");
                TextFile file = TextFile.decode("f", (mark + text).getBytes(Charset.forName(encoding)));

                assertThat(file.text()).isEqualTo(text);
                assertThat(file.textWithLineFeeds()).isEqualTo("café\n\nbooks 📚\n");
                assertThat(file.lines())
                        .containsExactly(new Line("f", 1, "café"), new Line("f", 2, ""), new Line("f", 3, "books 📚"));
            }
        }
    }

    @Test
    void concatenatedFilesLoseEachByteOrderMark() throws IOException {
        assertThat(TextFile.decode("f", "\uFEFFa\n\uFEFFb".getBytes(UTF_8)).lines())
                .extracting(Line::text)
                .containsExactly("a", "b");
    }

    @Test
    void legacyEncodingIsRefusedWithItsLine() {
        assertThatThrownBy(() -> TextFile.decode("f", "a\r\nb\rété\n".getBytes(ISO_8859_1)))
                .hasMessage("f:3: not valid UTF-8; save the file as UTF-8");
    }

    @Test
    void readingStopsAtTheLimit() throws IOException {
        InputStream endless = new InputStream() {
            @Override
            public int read() {
                return 'a';
            }

            @Override
            public int read(byte[] into, int offset, int length) {
                return length;
            }
        };

        assertThat(TextFile.read("f", new ByteArrayInputStream("abc".getBytes(UTF_8)), 3)
                        .text())
                .isEqualTo("abc");
        assertThatThrownBy(() -> TextFile.read("f", endless, 3)).hasMessage("f: larger than the limit of 3 bytes");
    }

    @Test
    void unreadableFileIsNamedWithTheCause(@TempDir Path folder) {
        assertThatThrownBy(() -> TextFile.read(folder.resolve("absent"), 10))
                .hasMessage(folder.resolve("absent") + ": no such file or directory");
        String isADirectory = catchThrowable(() -> Files.readAllBytes(folder)).getMessage();
        assertThatThrownBy(() -> TextFile.read(folder, 10))
                .message()
                .isEqualToIgnoringCase(folder + ": " + isADirectory);
        assertThatThrownBy(() -> TextFile.read(Path.of("https://shop.example/ns.ttl"), 10))
                .hasMessageEndingWith("ns.ttl: expected a file, not a URL; download it first");
    }

    @Test
    void randomBytesAreDecodedOrRefused() {
        byte[] alphabet = {0, 0, 'a', '\n', '\r', (byte) 0xFF, (byte) 0xFE, (byte) 0xD8, (byte) 0xC3, (byte) 0xA9};
        Random random = new Random(1);
        for (int round = 0; round < 5_000; round++) {
            byte[] bytes = new byte[random.nextInt(12)];
            for (int i = 0; i < bytes.length; i++) {
                bytes[i] = alphabet[random.nextInt(alphabet.length)];
            }
            try {
                assertThat(TextFile.decode("f", bytes).text()).doesNotStartWith("\uFEFF");
            } catch (BadTextFile e) {
                assertThat(e).hasMessageMatching("f:\\d+: not valid UTF-.*");
            }
        }
    }
}
