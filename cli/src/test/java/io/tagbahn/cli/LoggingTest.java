// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tagbahn.cli.console.UsageError;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.time.Instant;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.Test;

class LoggingTest {

    private static LogRecord entry(String message) {
        LogRecord entry = new LogRecord(Level.WARNING, message);
        entry.setLoggerName("io.tagbahn.server.node.Node");
        entry.setInstant(Instant.parse("2026-01-31T10:15:30.123Z"));
        return entry;
    }

    @Test
    void jsonLogLineHasTheSameContentAsText() {
        LogRecord entry = entry("a \"name\"\nand {another}");
        entry.setThrown(new IllegalStateException("boom"));

        String line = new Logging.JsonFormatter().format(entry);

        assertThat(line).endsWith("}\n");
        assertThat(line.lines()).hasSize(1);
        JsonObject read = JsonParser.parseString(line).getAsJsonObject();
        assertThat(read.get("time").getAsString()).isEqualTo("2026-01-31T10:15:30.123Z");
        assertThat(read.get("level").getAsString()).isEqualTo("WARN");
        assertThat(read.get("logger").getAsString()).isEqualTo("io.tagbahn.server.node.Node");
        assertThat(read.get("message").getAsString()).isEqualTo("a \"name\"\nand {another}");
        assertThat(read.get("error").getAsString()).contains("IllegalStateException: boom");
        assertThat(new Logging.LineFormatter().format(entry("short")))
                .isEqualTo("2026-01-31T10:15:30.123Z WARN io.tagbahn.server.node.Node short\n");
    }

    @Test
    void messageCannotForgeALineOrControlTheTerminal() {
        LogRecord entry = entry("a\nb\u001B[2J\u009B");
        assertThat(new Logging.LineFormatter().format(entry)).endsWith(" a\\u000ab\\u001b[2J\\u009b\n");

        entry.setThrown(new IllegalStateException("\u001B[2J\u009B"));
        assertThat(new Logging.LineFormatter().format(entry) + new Logging.JsonFormatter().format(entry))
                .doesNotContain("\u001B", "\u009B");
    }

    @Test
    void inputOutputErrorIsLoggedWithoutAStackTrace() {
        Logging.configure(System.err, Level.INFO, Logging.Format.TEXT);
        LogRecord entry = entry("cannot save");
        entry.setThrown(new UncheckedIOException(new AccessDeniedException("tokens")));

        assertThat(new Logging.LineFormatter().format(entry)).endsWith(" cannot save: tokens: permission denied\n");
    }

    @Test
    void formatIsTextOrJson() {
        assertThat(Logging.Format.of("json")).isEqualTo(Logging.Format.JSON);
        assertThatThrownBy(() -> Logging.Format.of("xml"))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("must be one of text, json");
    }
}
