// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.AsciiString;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResponseHeadersTest {

    private static final AsciiString DATE = AsciiString.of("Thu, 01 Jan 1970 00:00:00 GMT");

    @ParameterizedTest
    @ValueSource(strings = {"a\r\nset-cookie: b", "a\nb", "a\rb", "a\0b"})
    void textThatCouldSplitTheResponseIsRejected(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> ResponseHeaders.of(DATE, "", Map.of("location", text)));
        assertThatIllegalArgumentException().isThrownBy(() -> ResponseHeaders.of(DATE, "", Map.of(text, "a")));
        assertThatIllegalArgumentException().isThrownBy(() -> ResponseHeaders.of(DATE, text, Map.of()));
    }

    @Test
    void headersAreReplacedInAnyLetterCase() {
        HttpHeaders headers =
                ResponseHeaders.of(DATE, Json.TYPE, Map.of("Cache-Control", "no-cache", "Content-Type", "text/plain"));

        assertThat(headers.getAll("cache-control")).containsExactly("no-cache");
        assertThat(headers.getAll("content-type")).containsExactly(Json.TYPE);
    }
}
