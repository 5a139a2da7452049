// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class HttpResponseTest {

    private static final byte[] CHUNKED =
            "HTTP/1.1 200 OK\r\nTransfer-Encoding: Chunked\r\n\r\n2;x=y\r\nab\r\nA\r\ncdefghijkl\r\n0\r\n\r\n"
                    .getBytes(UTF_8);

    private static String body(byte[] response) throws IOException {
        return new String(new HttpResponse(new ByteArrayInputStream(response)).readAllBytes(), UTF_8);
    }

    @Test
    void responseThatIsCutAnywhereFails() throws IOException {
        assertThat(body(CHUNKED)).isEqualTo("abcdefghijkl");
        for (int length = 0; length < CHUNKED.length; length++) {
            byte[] cut = Arrays.copyOf(CHUNKED, length);
            assertThat(catchThrowable(() -> body(cut))).as("%d bytes", length).isInstanceOf(IOException.class);
        }
    }

    @Test
    void damagedResponseFailsOnlyAsInputDoes() {
        long seed = Long.getLong("http.seed", 1);
        Random random = new Random(seed);
        for (int round = 0; round < 2_000; round++) {
            byte[] damaged = CHUNKED.clone();
            for (int count = random.nextInt(4); count >= 0; count--) {
                damaged[random.nextInt(damaged.length)] = (byte) random.nextInt(256);
            }
            Throwable error = catchThrowable(() -> body(damaged));
            assertThat(error == null || error instanceof IOException)
                    .as("seed %d: %s", seed, error)
                    .isTrue();
        }
    }
}
