// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class AccessLogTest {

    private static AccessLog.Entry call(String path) {
        return new AccessLog.Entry(
                Instant.EPOCH, "http", "shop", null, "GET", path, null, null, null, false, 1, "200", 1, null);
    }

    @Test
    void failedWriteIsCountedAndLaterLinesAreWritten() {
        AtomicBoolean isFull = new AtomicBoolean(true);
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        OutputStream disk = new OutputStream() {
            @Override
            public void write(int octet) throws IOException {
                write(new byte[] {(byte) octet}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                if (isFull.get()) {
                    throw new IOException("No space left on device");
                }
                written.write(bytes, offset, length);
            }
        };
        MeterRegistry meters = new SimpleMeterRegistry();

        try (AccessLog log = new AccessLog(disk, meters)) {
            log.add(call("/lost"));
            await().until(() ->
                    meters.counter("tagbahn.router.access.log.dropped").count() == 1);
            isFull.set(false);
            log.add(call("/first"));
            log.add(call("/second"));

            await().untilAsserted(() -> assertThat(written.toString(StandardCharsets.UTF_8))
                    .matches("\\{.*\"/first\".*}\n\\{.*\"/second\".*}\n"));
        }
    }
}
