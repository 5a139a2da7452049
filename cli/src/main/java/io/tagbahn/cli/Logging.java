// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import com.google.gson.JsonObject;
import io.tagbahn.cli.console.TerminalText;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.Secrets;
import io.tagbahn.text.Causes;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Configures the process's log: one line per record on standard error. */
final class Logging {

    // A strong reference: the JDK holds loggers weakly and would lose the level.
    private static final Logger ROOT = Logger.getLogger("");

    // The JSON-LD processor logs each defect of a document. The upload's own warnings report them in plain words.
    private static final Logger JSON_LD = Logger.getLogger("com.apicatalog");

    // The commands print a description's warnings themselves.
    private static final Logger DESCRIPTION = Logger.getLogger("io.tagbahn.semantics.Description");

    private Logging() {}

    /** The format of a log line. */
    enum Format {
        TEXT,
        JSON;

        /** @throws UsageError if the text names no format */
        static Format of(String text) {
            return switch (text.toLowerCase(Locale.ROOT)) {
                case "text" -> TEXT;
                case "json" -> JSON;
                default -> throw new UsageError("TAGBAHN_LOG_FORMAT must be one of text, json, got '" + text + "'");
            };
        }
    }

    static void configure(PrintStream err, Level level, Format form) {
        for (Handler handler : ROOT.getHandlers()) {
            ROOT.removeHandler(handler);
        }
        Handler handler = new LineHandler(err, form == Format.JSON ? new JsonFormatter() : new LineFormatter());
        handler.setLevel(Level.ALL);
        ROOT.addHandler(handler);
        ROOT.setLevel(level);
        JSON_LD.setLevel(Level.OFF);
        DESCRIPTION.setLevel(Level.OFF);
    }

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSX").withZone(ZoneOffset.UTC);

    private static final class LineHandler extends Handler {

        private final PrintStream err;

        LineHandler(PrintStream err, Formatter formatter) {
            this.err = err;
            setFormatter(formatter);
        }

        @Override
        public void publish(LogRecord entry) {
            if (isLoggable(entry)) {
                err.print(Secrets.redact(getFormatter().format(entry)));
            }
        }

        @Override
        public void flush() {
            err.flush();
        }

        @Override
        public void close() {
            flush();
        }
    }

    /** {@code 2026-01-31T10:15:30.123Z INFO io.tagbahn.server.node.Node listening on 127.0.0.1:21300}. */
    static final class LineFormatter extends Formatter {

        @Override
        public String format(LogRecord entry) {
            StringBuilder line = new StringBuilder(120)
                    .append(TIME.format(entry.getInstant()))
                    .append(' ')
                    .append(name(entry.getLevel()))
                    .append(' ')
                    .append(entry.getLoggerName())
                    .append(' ')
                    .append(TerminalText.line(formatMessage(entry)));
            Throwable thrown = entry.getThrown();
            if (thrown == null) {
                line.append('\n');
            } else if (needsStackTrace(thrown)) {
                line.append('\n').append(TerminalText.lines(stackTrace(thrown)));
            } else {
                line.append(": ")
                        .append(TerminalText.line(Causes.describe(thrown)))
                        .append('\n');
            }
            return line.toString();
        }
    }

    /**
     * One JSON object per line: {@code time}, {@code level}, {@code logger}, {@code thread}, {@code message},
     * {@code error}.
     */
    static final class JsonFormatter extends Formatter {

        @Override
        public String format(LogRecord entry) {
            JsonObject line = new JsonObject();
            line.addProperty("time", TIME.format(entry.getInstant()));
            line.addProperty("level", name(entry.getLevel()));
            line.addProperty("logger", entry.getLoggerName());
            line.addProperty("thread", Thread.currentThread().getName());
            line.addProperty("message", formatMessage(entry));
            Throwable thrown = entry.getThrown();
            if (thrown != null) {
                line.addProperty("error", needsStackTrace(thrown) ? stackTrace(thrown) : Causes.describe(thrown));
            }
            return TerminalText.line(line.toString()) + "\n";
        }
    }

    /** A full disk or a lost connection is not a bug, so its stack trace appears only in debug logs. */
    private static boolean needsStackTrace(Throwable thrown) {
        Throwable cause = Futures.cause(thrown);
        return ROOT.isLoggable(Level.FINE) || !(cause instanceof IOException || cause instanceof UncheckedIOException);
    }

    static String stackTrace(Throwable thrown) {
        StringWriter trace = new StringWriter();
        thrown.printStackTrace(new PrintWriter(trace));
        return Secrets.redact(trace.toString());
    }

    /** Returns the SLF4J name of a level, since the code logs through SLF4J. */
    private static String name(Level level) {
        if (level.intValue() >= Level.SEVERE.intValue()) {
            return "ERROR";
        }
        if (level.intValue() >= Level.WARNING.intValue()) {
            return "WARN";
        }
        if (level.intValue() >= Level.INFO.intValue()) {
            return "INFO";
        }
        return level.intValue() >= Level.FINE.intValue() ? "DEBUG" : "TRACE";
    }
}
