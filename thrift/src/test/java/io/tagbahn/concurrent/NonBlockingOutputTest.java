// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.concurrent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class NonBlockingOutputTest {

    private static final Duration LONG = Duration.ofMinutes(1);

    private final CompletableFuture<Void> reading = new CompletableFuture<>();
    private final ByteArrayOutputStream read = new ByteArrayOutputStream();
    private final NonBlockingOutput output = new NonBlockingOutput("test", new OutputStream() {
        @Override
        public void write(int oneByte) {
            reading.join();
            read.write(oneByte);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            reading.join();
            read.write(bytes, offset, length);
        }
    });

    @Test
    void linesThatNobodyReadsAreDroppedWholeAndCounted() throws IOException {
        long droppedBefore = NonBlockingOutput.droppedLines();
        String rest = " " + "x".repeat(1_000);
        output.start(Duration.ofMillis(1));
        for (int i = 0; i < 5_000; i++) {
            output.write(Integer.toString(i).getBytes(UTF_8));
            output.write((rest + "\n").getBytes(UTF_8));
            output.flush();
        }
        reading.complete(null);
        output.drain(LONG);

        List<String> lines = read.toString(UTF_8).lines().toList();
        assertThat(read.size()).isBetween(NonBlockingOutput.WAITING_BYTES_MAX, 3 * NonBlockingOutput.WAITING_BYTES_MAX);
        assertThat(lines).allMatch(line -> line.matches("\\d+" + rest));
        assertThat(lines.stream().map(line -> Integer.valueOf(line.replace(rest, ""))))
                .isSorted();
        assertThat(NonBlockingOutput.droppedLines() - droppedBefore).isEqualTo(5_000 - lines.size());

        output.write("again\n".getBytes(UTF_8));
        output.drain(LONG);
        assertThat(read.toString(UTF_8)).endsWith(rest + "\nagain\n");
    }

    @Test
    void nothingIsQueuedOrDroppedBeforeTheStart() throws IOException {
        reading.complete(null);
        byte[] lines = "line\n".repeat(NonBlockingOutput.WAITING_BYTES_MAX).getBytes(UTF_8);

        output.write(lines);

        assertThat(read.size()).isEqualTo(lines.length);
    }

    @Test
    void failedWriteIsReportedToTheWriter() throws IOException {
        OutputStream closed = OutputStream.nullOutputStream();
        closed.close();
        NonBlockingOutput failing = new NonBlockingOutput("test", closed);
        failing.start(LONG);

        assertThatThrownBy(() -> {
                    failing.write('\n');
                    failing.flush();
                })
                .isInstanceOf(IOException.class);
    }
}
