// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CodecTest {

    private static final Tracing TRACING = new Tracing(1, 2, 3, (byte) 1);
    private static final Headers HEADERS = new Headers(Map.of("as", "raw"));

    private final long seed = Long.getLong("seed", 22);
    private final Random random = new Random(seed);

    @Test
    void requestHasTheLayoutOfTheSpecification() {
        byte[] check = "123456789".getBytes(StandardCharsets.US_ASCII);
        Frame.Part request = Fragmenter.split(request(ChecksumType.CRC_32C, new byte[0], new byte[0], check))
                .get(0);

        assertThat(HexFormat.of().formatHex(encode(request)))
                .isEqualTo("004e" + "0300" + "00000007" + "0000000000000000" // header
                        + "00" + "000003e8" // flags, ttl
                        + "0000000000000001" + "0000000000000002" + "0000000000000003" + "01"
                        + "03737663" // service
                        + "01" + "026173" + "03726177" // headers
                        + "03" + "e3069283" // the check value of CRC-32C
                        + "0000" + "0000" + "0009313233343536373839");
    }

    @Test
    void argsSurviveEveryPositionOfAFrameBoundary() {
        for (ChecksumType type : List.of(ChecksumType.NONE, ChecksumType.CRC_32, ChecksumType.CRC_32C)) {
            for (int size = Frame.BYTES_MAX - 90; size < Frame.BYTES_MAX - 50; size++) {
                byte[][] args = {bytes(4), bytes(size), bytes(size % 2 * size)};
                MessageVerifier verifier = new MessageVerifier(type);
                List<Frame.Part> received = new ArrayList<>();
                for (Frame.Part sent : Fragmenter.split(request(type, args))) {
                    assertThat(encode(sent)).hasSize(FrameWriter.size(sent));
                    Frame.Part part = (Frame.Part) FrameReader.read(Unpooled.wrappedBuffer(encode(sent)));
                    verifier.verify(part.fragment());
                    received.add(part);
                }
                assertThat(Arrays.deepEquals(Args.join(received).toArray(), args))
                        .isTrue();
            }
        }
    }

    @Test
    void verifierRejectsBrokenMessages() {
        Fragment open = new Fragment(true, ChecksumType.NONE, 0, List.of(bytes(1), bytes(1), bytes(1)));
        Fragment last = new Fragment(false, ChecksumType.NONE, 0, List.of(bytes(1)));

        assertRejected("more than 3 args", open, open);
        assertRejected("fewer than 3 args", last);
        assertRejected("follows the last frame", open, last, last);
        assertRejected("type changes", open, new Fragment(false, ChecksumType.CRC_32, 0, List.of()));
        assertRejected("wrong CRC_32 checksum", new Fragment(true, ChecksumType.CRC_32, 1, List.of()));
        assertRejected("arg1", new Fragment(false, ChecksumType.NONE, 0, List.of(bytes(16_385))));
    }

    private static void assertRejected(String message, Fragment... fragments) {
        MessageVerifier verifier = new MessageVerifier(fragments[0].checksumType());
        assertThatThrownBy(() -> Stream.of(fragments).forEach(verifier::verify))
                .isInstanceOf(ProtocolViolation.class)
                .hasMessageContaining(message);
    }

    /** Whatever arrives, in whatever portions, is either refused or decoded to frames that can be sent on unchanged. */
    @Test
    void mutatedStreamsAreRefusedOrSurviveARoundTrip() {
        int refused = 0;
        int rounds = 10_000;
        for (int round = 0; round < rounds; round++) {
            byte[] stream = mutated(validStream());
            EmbeddedChannel channel = new EmbeddedChannel(new FrameDecoder());
            channel.config().setAllocator(new UnpooledByteBufAllocator(false, true)); // leak tracking is too slow here
            try {
                int cut = random.nextInt(stream.length + 1);
                channel.writeInbound(Unpooled.copiedBuffer(stream, 0, cut));
                channel.writeInbound(Unpooled.copiedBuffer(stream, cut, stream.length - cut));
            } catch (ProtocolViolation e) {
                refused++;
            } catch (RuntimeException e) {
                throw new AssertionError("seed " + seed + ", round " + round, e);
            }
            for (Frame frame = channel.readInbound(); frame != null; frame = channel.readInbound()) {
                byte[] encoded = encode(frame);
                if (!Arrays.equals(encode(FrameReader.read(Unpooled.wrappedBuffer(encoded))), encoded)) {
                    throw new AssertionError("seed " + seed + ", round " + round + ": " + frame);
                }
            }
            channel.finishAndReleaseAll();
        }
        assertThat(refused).as("seed %d", seed).isBetween(rounds / 10, rounds * 9 / 10);
    }

    private byte[] validStream() {
        Fragment fragment = new Fragment(true, ChecksumType.FARMHASH, 5, List.of(bytes(2), bytes(9)));
        ByteArrayOutputStream stream = new ByteArrayOutputStream();
        Stream.of(
                        new Frame.Init(1, false, Map.of("host_port", "0.0.0.0:0")),
                        request(ChecksumType.NONE, bytes(3), bytes(0), bytes(5)),
                        new Frame.CallResponse(2, true, 1, TRACING, HEADERS, fragment),
                        new Frame.Continuation(2, random.nextBoolean(), fragment),
                        new Frame.Cancel(3, 1, TRACING, "why"),
                        new Frame.Claim(4, 1, TRACING),
                        new Frame.Ping(5, random.nextBoolean()),
                        new Frame.Failure(6, ErrorCode.BUSY, TRACING, "busy"))
                .forEach(frame -> stream.writeBytes(encode(frame)));
        return stream.toByteArray();
    }

    private byte[] mutated(byte[] stream) {
        int[] edges = {0, 1, 0x7F, 0x80, 0xFF};
        for (int left = 1 + random.nextInt(4); left > 0; left--) {
            int value = random.nextBoolean() ? random.nextInt() : edges[random.nextInt(edges.length)];
            stream[random.nextInt(stream.length)] = (byte) value;
        }
        return random.nextInt(4) == 0 ? Arrays.copyOf(stream, random.nextInt(stream.length)) : stream;
    }

    private static Frame.CallRequest request(ChecksumType type, byte[]... args) {
        return new Frame.CallRequest(
                7, false, 1000, TRACING, "svc", HEADERS, new Fragment(false, type, 0, List.of(args)));
    }

    private static byte[] encode(Frame frame) {
        ByteBuf out = Unpooled.buffer();
        FrameWriter.write(frame, out);
        return ByteBufUtil.getBytes(out);
    }

    private byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }
}
