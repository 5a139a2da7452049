// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

class ResponseCompressorTest {

    private final ResponseCompressor compressor = new ResponseCompressor();

    private Map<String, String> headers(String type, int bytes, Map<String, String> headers) {
        return compressor
                .encode(new WebResponse(200, type, ByteBuffer.allocate(bytes), headers), () -> true)
                .headers();
    }

    private static ByteBuffer body(int number) {
        return ByteBuffer.allocate(ResponseCompressor.BYTES_MIN).putInt(0, number);
    }

    @Test
    void compressesOnlyTextWithinTheLimitsAndOnlyOnce() {
        int least = ResponseCompressor.BYTES_MIN;

        assertThat(headers(Json.TYPE, least, Map.of("vary", "accept")))
                .isEqualTo(Map.of("content-encoding", "gzip", "vary", "accept, accept-encoding"));
        assertThat(headers(Json.TYPE, least - 1, Map.of())).isEmpty();
        assertThat(headers(Json.TYPE, ResponseCompressor.BYTES_MAX + 1, Map.of()))
                .isEmpty();
        assertThat(headers("image/png", least, Map.of())).isEmpty();
        assertThat(headers(Json.TYPE, least, Map.of("content-encoding", "gzip")))
                .hasSize(1);
    }

    @Test
    void equalBodiesShareOneCompression() {
        ResponseCompressor.Compressed first = compressor.compressed(body(1));

        assertThat(compressor.compressed(body(1))).isSameAs(first);
    }

    @Test
    void bodiesThatShareASlotKeepTheirOwnContent() throws IOException {
        List<ResponseCompressor.Compressed> all = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            all.add(compressor.compressed(body(i)));
        }

        for (int i = 0; i < all.size(); i++) {
            byte[] gzip = all.get(i).gzip().array();
            assertThat(new GZIPInputStream(new ByteArrayInputStream(gzip)).readAllBytes())
                    .isEqualTo(body(i).array());
        }
    }

    @Test
    void directBodyStaysOutsideTheHeap() {
        ByteBuffer direct = ByteBuffer.allocateDirect(ResponseCompressor.BYTES_MIN);

        assertThat(compressor.compressed(direct).gzip().isDirect()).isTrue();
    }
}
