// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.InvalidArgument;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TokenFileTest {

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"secret", "\uFEFFsecret\r\n", "# for CI\r\r secret # until May\r", "\"secret\"\u00A0\n\n"})
    void onlyTheTokenIsSent(String text) throws IOException {
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            Path file = Files.writeString(
                    folder.resolve("token"), charset.equals(StandardCharsets.UTF_8) ? text : "\uFEFF" + text, charset);
            assertThat(TokenSource.file(file).token()).contains("secret");
        }
    }

    @Test
    void errorNamesTheFileButNoToken() throws IOException {
        Path file = folder.resolve("token");
        assertThatThrownBy(() -> TokenSource.file(file))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageEndingWith(file + ": no such file or directory");

        Files.writeString(file, "\n");
        assertThatThrownBy(() -> TokenSource.file(file))
                .isInstanceOf(InvalidArgument.class)
                .hasMessageEndingWith(file + ": contains no token");

        Files.writeString(file, "old-secret\nnew-secret\n");
        assertThatThrownBy(() -> TokenSource.file(file))
                .hasMessageContaining(file + ":2: expected one token")
                .hasMessageNotContaining("secret");
    }
}
