// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.InvalidArgument;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PercentEncodingTest {

    @ParameterizedTest
    @ValueSource(strings = {"", "a", "a b/c//d?e#f%g+h", "\u00e9\u4e2d\ud83d\ude00", "%2F", "~._-"})
    void encodingRoundTrips(String text) {
        assertThat(PercentEncoding.decoded("path", PercentEncoding.encoded(text), false))
                .isEqualTo(text);
        assertThat(PercentEncoding.decoded("query", PercentEncoding.encoded(text), true))
                .isEqualTo(text);
        assertThat(PercentEncoding.encoded(text)).matches("[A-Za-z0-9._~%-]*");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"%", "a%", "%2", "%zz", "%2g", "%ff", "%c3", "%c3%28", "%ed%a0%80", "\u00ff", "%\u0661\u0661"})
    void invalidEncodingIsRejected(String text) {
        assertThatThrownBy(() -> PercentEncoding.decoded("path", text, false)).isInstanceOf(InvalidArgument.class);
    }

    @Test
    void plusIsASpaceOnlyInQueries() {
        assertThat(PercentEncoding.decoded("query", "a+b", true)).isEqualTo("a b");
        assertThat(PercentEncoding.decoded("path", "a+b", false)).isEqualTo("a+b");
    }

    @Test
    void encodedSlashesStayInTheirSegment() {
        RequestTarget target = RequestTarget.parse("/v1/a%2F%2Fb/../c?x=1&x=2&y");

        assertThat(target.segments()).containsExactly("v1", "a//b", "..", "c");
        assertThat(target.parameters()).containsEntry("x", List.of("1", "2")).containsEntry("y", List.of(""));
        assertThat(RequestTarget.parse("http://host:1/a?b=c").segments()).containsExactly("a");
        assertThat(RequestTarget.parse("http://host").segments()).containsExactly("");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a", "*", "ftp://x/", "/a#b"})
    void invalidPathIsRejected(String text) {
        assertThatThrownBy(() -> RequestTarget.parse(text)).isInstanceOf(InvalidArgument.class);
    }
}
