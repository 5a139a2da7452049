// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TagPartsTest {

    private static final int FRAME_BYTES = TagParts.RESERVED_BYTES + 1_000;

    @Test
    void noTagsAreOneEmptyPart() {
        assertThat(TagParts.split(List.of(), 10, FRAME_BYTES, String::toString)).containsExactly(List.of());
    }

    @Test
    void partsRespectTheTagLimitAndKeepTheOrder() {
        List<String> texts = IntStream.range(0, 25).mapToObj(Integer::toString).toList();
        List<List<String>> parts = TagParts.split(texts, 10, FRAME_BYTES, String::toString);
        assertThat(parts).extracting(List::size).containsExactly(10, 10, 5);
        assertThat(parts.stream().flatMap(List::stream)).containsExactlyElementsOf(texts);
    }

    @Test
    void partsWithMultibyteCharactersFitIntoAFrame() {
        List<String> texts =
                IntStream.range(0, 200).mapToObj(i -> "ü𝄞".repeat(i % 40)).toList();
        List<List<String>> parts = TagParts.split(texts, 1_000, FRAME_BYTES, String::toString);
        assertThat(parts)
                .hasSizeGreaterThan(20)
                .allSatisfy(part -> assertThat(part.stream()
                                .mapToInt(text -> text.getBytes(StandardCharsets.UTF_8).length + 5)
                                .sum())
                        .isLessThanOrEqualTo(1_000));
        assertThat(parts.stream().flatMap(List::stream)).containsExactlyElementsOf(texts);
    }

    @Test
    void oversizedTagGetsItsOwnPart() {
        List<String> texts = List.of("a", "b".repeat(5_000), "c");
        assertThat(TagParts.split(texts, 10, FRAME_BYTES, String::toString))
                .extracting(List::size)
                .containsExactly(1, 1, 1);
    }
}
