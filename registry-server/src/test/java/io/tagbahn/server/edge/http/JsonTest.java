// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.tagbahn.model.InvalidArgument;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

final class JsonTest {

    private static String refusal(String text) {
        ByteBuffer body = ByteBuffer.wrap(text.getBytes(StandardCharsets.ISO_8859_1));
        return catchThrowableOfType(InvalidArgument.class, () -> LenientJson.parse(body, 1000))
                .reason();
    }

    @Test
    void syntaxErrorNamesItsPosition() {
        assertThat(refusal("{\n\"a\":1,}")).isEqualTo("is malformed JSON or repeats a field, at line 2, column 7");
        assertThat(refusal("{\"a\":1,\"a\":2}")).startsWith("is malformed JSON or repeats a field, at line 1");
    }

    @Test
    void exceededLimitIsNotCalledASyntaxError() {
        assertThat(refusal("[".repeat(Json.DEPTH_MAX + 1))).contains("too deeply nested");
        assertThat(refusal("[" + "1".repeat(100) + "]")).contains("too long a value");
    }

    @Test
    void undecodableBytesAreRefused() {
        assertThat(refusal("\0\0{\0")).isEqualTo("must be JSON in UTF-8");
        assertThat(refusal("\0\0\0[\0\0")).isEqualTo("must be JSON in UTF-8");
    }

    @Test
    void textIsWrittenWithTheSameEscapesInEveryRelease() {
        ByteBuffer written = Json.bytes(json -> json.writeString("é/😀"));

        assertThat(StandardCharsets.UTF_8.decode(written).toString()).isEqualTo("\"é/\\uD83D\\uDE00\"");
    }
}
