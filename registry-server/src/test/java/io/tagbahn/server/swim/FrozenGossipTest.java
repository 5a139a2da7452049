// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Pins the bytes of gossip messages in protocol version 1. A change that fails this test prevents old and new builds
 * from sharing a cluster.
 */
class FrozenGossipTest {

    private static List<String> frozen() throws IOException {
        String name = "gossip-messages-1.txt";
        try (InputStream in = Objects.requireNonNull(FrozenGossipTest.class.getResourceAsStream(name), name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .toList();
        }
    }

    /** Each message must decode and encode as before. Append a line for each new kind of message. */
    @Test
    void gossipMessagesAreUnchanged() throws IOException {
        assertThat(CodecTest.samples().stream().map(HexFormat.of()::formatHex).toList())
                .containsExactlyElementsOf(frozen());
        byte[] packet = HexFormat.of().parseHex(frozen().get(0));
        assertThat(PacketCodec.decode(packet))
                .contains(new Packet("cluster", "sender", Optional.empty(), CodecTest.MESSAGES));
        for (int i = 0; i < CodecTest.STREAM_MESSAGES.size(); i++) {
            assertThat(StreamCodec.decode(HexFormat.of().parseHex(frozen().get(i + 1))))
                    .contains(CodecTest.STREAM_MESSAGES.get(i));
        }
    }
}
