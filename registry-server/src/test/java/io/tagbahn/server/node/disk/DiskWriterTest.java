// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.sim.LoggedLines;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class DiskWriterTest {

    private final AtomicLong nowNanos = new AtomicLong();

    @Test
    void slowWritesAreLoggedOnceAMinute() {
        try (LoggedLines log = new LoggedLines(DiskWriter.class.getPackage());
                DiskWriter disk = new DiskWriter(nowNanos::get)) {
            write(disk, Duration.ofMillis(1_999));
            assertThat(log.containing("tokens took")).isEmpty();

            for (int i = 0; i < 21; i++) {
                write(disk, Duration.ofSeconds(3));
            }

            assertThat(log.containing("writing tokens took 3000 ms")).hasSize(2);
            assertThat(log.containing("19 similar messages suppressed")).hasSize(1);
        }
    }

    private void write(DiskWriter disk, Duration duration) {
        assertThat(disk.writeOrRetry(
                        DiskWriter.Content.TOKENS, Path.of("tokens"), () -> nowNanos.addAndGet(duration.toNanos())))
                .isTrue();
    }
}
