// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.tagbahn.model.Host;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Locality;
import io.tagbahn.model.ServiceName;
import io.tagbahn.rpc.BrokenStream;
import io.tagbahn.rpc.MessageScanner;
import io.tagbahn.rpc.RawClient;
import io.tagbahn.rpc.RpcLimits;
import io.tagbahn.rpc.Structs;
import io.tagbahn.rpc.WireForm;
import io.tagbahn.thrift.DiscoveryResult;
import io.tagbahn.wire.EncodedServicePeer;
import io.tagbahn.wire.WireInstance;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.apache.thrift.TBase;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TMessage;
import org.apache.thrift.protocol.TMessageType;
import org.apache.thrift.protocol.TProtocolException;
import org.apache.thrift.protocol.TProtocolUtil;
import org.apache.thrift.protocol.TType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class BufferProtocolTest {

    /** The size of the version, name and sequence id of these messages in the longer protocol. */
    private static final int HEAD_BYTES_MAX = 18;

    private static final MessageLimits LIMITS = RpcLimits.defaults().message();

    private static byte[] stock(WireForm form, TBase<?, ?> struct) throws TException {
        return RawClient.message(form, TMessageType.CALL, "method", -5, struct);
    }

    @ParameterizedTest
    @EnumSource(names = {"UNFRAMED_BINARY", "UNFRAMED_COMPACT"})
    void writesTheBytesThatLibthriftWrites(WireForm form) throws Exception {
        BufferProtocol protocol = BufferProtocol.of(form.compact(), LIMITS);
        for (TBase<?, ?> struct : Structs.all()) {
            ByteBuf out = Unpooled.buffer();
            protocol.writeTo(out);
            protocol.writeMessageBegin(new TMessage("method", TMessageType.CALL, -5));
            struct.write(protocol);
            protocol.writeMessageEnd();
            assertThat(ByteBufUtil.getBytes(out)).isEqualTo(stock(form, struct));
        }
    }

    @Test
    void cachedAndUncachedEncodingsAreEqual() throws Exception {
        Instance first = instance("one-1", Map.of());
        Instance second = instance("two-2", Map.of("colour", "gr\u00FCn"));
        TBase<?, ?> plain = new DiscoveryResult(List.of(WireInstance.toPeer(first), WireInstance.toPeer(second)));
        TBase<?, ?> kept = new DiscoveryResult(List.of(new EncodedServicePeer(first), new EncodedServicePeer(second)));
        for (WireForm form : List.of(
                WireForm.UNFRAMED_BINARY,
                WireForm.UNFRAMED_COMPACT,
                WireForm.UNFRAMED_BINARY,
                WireForm.UNFRAMED_COMPACT)) {
            BufferProtocol protocol = BufferProtocol.of(form.compact(), LIMITS);
            ByteBuf out = Unpooled.buffer();
            protocol.writeTo(out);
            protocol.writeMessageBegin(new TMessage("method", TMessageType.CALL, -5));
            kept.write(protocol);
            protocol.writeMessageEnd();
            assertThat(ByteBufUtil.getBytes(out)).isEqualTo(stock(form, plain));
            assertThat(stock(form, kept)).isEqualTo(stock(form, plain));
        }
    }

    @Test
    void cachedBytesRespectTheMessageLimit() throws Exception {
        EncodedServicePeer peer = new EncodedServicePeer(instance("one-1", Map.of("text", "x".repeat(500))));
        BufferProtocol protocol = BufferProtocol.of(false, new MessageLimits(1_000, 1_000, 100, 10));
        ByteBuf out = Unpooled.buffer();
        protocol.writeTo(out);
        peer.write(protocol);
        assertThatThrownBy(() -> peer.write(protocol)).isInstanceOf(MessageTooLong.class);
        protocol.writeMessageEnd();
        assertThat(out.readableBytes()).isBetween(500, 999);
    }

    private static Instance instance(String id, Map<String, String> metadata) {
        return new Instance(
                new InstanceId(id),
                new ServiceName("service"),
                Host.parse("10.0.0.1"),
                8080,
                Map.of("admin", 8081),
                new Locality(Optional.empty(), Optional.of("zone-a"), Optional.empty()),
                3,
                metadata,
                InstanceStatus.UP);
    }

    @ParameterizedTest
    @EnumSource(names = {"UNFRAMED_BINARY", "UNFRAMED_COMPACT"})
    void readsWhatLibthriftWrites(WireForm form) throws Exception {
        BufferProtocol protocol = BufferProtocol.of(form.compact(), LIMITS);
        for (TBase<?, ?> struct : Structs.all()) {
            protocol.readFrom(Unpooled.wrappedBuffer(stock(form, struct)));
            assertThat(protocol.readMessageBegin()).isEqualTo(new TMessage("method", TMessageType.CALL, -5));
            TBase<?, ?> read = Structs.empty(struct);
            read.read(protocol);
            assertThat(read).isEqualTo(struct);
            assertThat(protocol.in.bytesLeft()).isZero();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"UNFRAMED_BINARY", "UNFRAMED_COMPACT"})
    void messageThatEndsEarlyIsRefusedWhereverItEnds(WireForm form) throws Exception {
        BufferProtocol protocol = BufferProtocol.of(form.compact(), LIMITS);
        for (TBase<?, ?> struct : Structs.all()) {
            byte[] whole = stock(form, struct);
            for (int length = 0; length < Math.min(whole.length, 2_000); length++) {
                ByteBuf part = Unpooled.wrappedBuffer(whole, 0, length);
                assertThatThrownBy(() -> {
                            protocol.readFrom(part);
                            protocol.readMessageBegin();
                            Structs.empty(struct).read(protocol);
                        })
                        .isInstanceOf(TException.class);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"UNFRAMED_BINARY", "UNFRAMED_COMPACT"})
    void scannerFindsTheEndForAnyFragmentation(WireForm form) throws Exception {
        long seed = 17;
        SplittableRandom random = new SplittableRandom(seed);
        MessageScanner scanner = new MessageScanner(form.compact(), LIMITS);
        for (TBase<?, ?> struct : Structs.all()) {
            byte[] whole = stock(form, struct);
            byte[] more = Arrays.copyOf(whole, whole.length + 50);
            for (int round = 0; round < 30; round++) {
                int largest = round == 0 ? 1 : 1 + random.nextInt(whole.length);
                scanner.reset();
                ByteBuf bytes = Unpooled.buffer();
                int found = -1;
                while (found < 0) {
                    assertThat(bytes.readableBytes()).as("seed %d", seed).isLessThan(whole.length);
                    int length = Math.min(1 + random.nextInt(largest), more.length - bytes.writerIndex());
                    bytes.writeBytes(more, bytes.writerIndex(), length);
                    found = scanner.scan(bytes);
                }
                assertThat(found).as("seed %d", seed).isEqualTo(whole.length);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"UNFRAMED_BINARY", "UNFRAMED_COMPACT"})
    void scannerAndProtocolAgreeOnWhereMutatedMessagesEnd(WireForm form) throws Exception {
        long seed = 23;
        SplittableRandom random = new SplittableRandom(seed);
        BufferProtocol protocol = BufferProtocol.of(form.compact(), LIMITS);
        int readable = 0;
        for (TBase<?, ?> struct : Structs.all()) {
            byte[] whole = stock(form, struct);
            for (int round = 0; round < 2_000; round++) {
                byte[] mutant = whole.clone();
                int at = HEAD_BYTES_MAX + random.nextInt(Math.min(whole.length, 400) - HEAD_BYTES_MAX);
                mutant[at] = (byte) random.nextInt(256);
                ByteBuf bytes = Unpooled.wrappedBuffer(mutant);
                int length;
                try {
                    length = new MessageScanner(form.compact(), LIMITS).scan(bytes);
                } catch (BrokenStream e) {
                    continue;
                }
                if (length < 0) {
                    continue;
                }
                protocol.readFrom(bytes);
                try {
                    protocol.readMessageBegin();
                    TProtocolUtil.skip(protocol, TType.STRUCT, LIMITS.depthMax() + 1);
                } catch (TException e) {
                    throw new AssertionError("seed " + seed + ": scanned but not read: " + e.getMessage(), e);
                }
                assertThat(bytes.writerIndex() - protocol.in.bytesLeft())
                        .as("seed %d", seed)
                        .isEqualTo(length);
                readable++;
            }
        }
        assertThat(readable).isPositive();
    }

    @Test
    void loneSurrogateIsDetectedAtAnyPosition() throws Exception {
        BufferProtocol protocol = BufferProtocol.of(false, LIMITS);
        for (String around : List.of("abcdefghijklmnopqrstuvwxyz", "ab?>@cdefgh??ijklmn>opqrst?", "é?abcdefghijk")) {
            for (int at = 0; at <= around.length(); at++) {
                String bad = around.substring(0, at) + "\uD800" + around.substring(at);
                protocol.writeTo(Unpooled.buffer());
                assertThatThrownBy(() -> protocol.writeString(bad)).isInstanceOf(TProtocolException.class);
                String good = around.substring(0, at) + "?" + around.substring(at);
                ByteBuf out = Unpooled.buffer();
                protocol.writeTo(out);
                protocol.writeString(good);
                protocol.writeMessageEnd();
                protocol.readFrom(out);
                assertThat(protocol.readString()).isEqualTo(good);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void textIsUtf8InBothDirections(boolean compact) throws Exception {
        BufferProtocol protocol = BufferProtocol.of(compact, LIMITS);
        for (String text : new String[] {
            "", "a", "\u007F\u0080\u07FF\u0800\uFFFF", "\uD800\uDC00\uDBFF\uDFFF", "\uFFFD", "é".repeat(10_000)
        }) {
            ByteBuf out = Unpooled.buffer();
            protocol.writeTo(out);
            protocol.writeString(text);
            protocol.writeMessageEnd();
            protocol.readFrom(out);
            assertThat(protocol.readString()).isEqualTo(text);
        }
        for (String text : new String[] {
            "\uD800", "\uDC00", "a\uD800b", "\uDC00\uD800", "\uD800\uD800\uDC00", "x".repeat(9_000) + "\uD800"
        }) {
            protocol.writeTo(Unpooled.buffer());
            assertThatThrownBy(() -> protocol.writeString(text)).isInstanceOf(TProtocolException.class);
        }
        int[][] malformed = {
            {0x80},
            {0xC3},
            {0xC0, 0x80},
            {0xE0, 0x80, 0x80},
            {0xED, 0xA0, 0x80},
            {0xF4, 0x90, 0x80, 0x80},
            {0xFF},
            {0xF0, 0x9F, 0x98},
            {0xEF, 0xBF, 0xBD, 0xFF}
        };
        for (int[] bytes : malformed) {
            ByteBuf in = Unpooled.buffer();
            if (compact) {
                in.writeByte(bytes.length);
            } else {
                in.writeInt(bytes.length);
            }
            for (int b : bytes) {
                in.writeByte(b);
            }
            protocol.readFrom(in);
            assertThatThrownBy(protocol::readString)
                    .isInstanceOf(TProtocolException.class)
                    .hasMessageContaining("UTF-8");
        }
    }

    @Test
    void methodNamesAreFoundByTheirBytes() throws Exception {
        MethodNames names = new MethodNames();
        byte[] bytes = "ownersowner\u00e9".getBytes(StandardCharsets.ISO_8859_1);
        assertThat(names.find(bytes, 0, 6)).isNull();
        String name = names.add("owners");
        assertThat(names.find(bytes, 0, 6)).isSameAs(name);
        names.add("owner\u00e9");
        assertThat(names.find(bytes, 6, 6)).isNull();
    }

    @ParameterizedTest
    @EnumSource(names = {"UNFRAMED_BINARY", "UNFRAMED_COMPACT"})
    void everyFieldMaySpanAWindowBoundary(WireForm form) throws Exception {
        BufferProtocol protocol = BufferProtocol.of(form.compact(), LIMITS);
        Instance behind = instance("two-2", Map.of("colour", "gr\u00FCn"));
        for (int bytes = MessageInput.WINDOW_BYTES - 400; bytes < MessageInput.WINDOW_BYTES + 10; bytes++) {
            var front = WireInstance.toPeer(instance("one-1", Map.of("text", "x".repeat(bytes))));
            EncodedServicePeer kept = new EncodedServicePeer(behind);
            DiscoveryResult plain =
                    new DiscoveryResult(List.of(front, WireInstance.toPeer(behind), WireInstance.toPeer(behind)));
            ByteBuf out = Unpooled.buffer();
            protocol.writeTo(out);
            protocol.writeMessageBegin(new TMessage("method", TMessageType.CALL, -5));
            new DiscoveryResult(List.of(front, kept, kept)).write(protocol);
            protocol.writeMessageEnd();
            assertThat(ByteBufUtil.getBytes(out)).isEqualTo(stock(form, plain));

            protocol.readFrom(out);
            protocol.readMessageBegin();
            DiscoveryResult read = new DiscoveryResult();
            read.read(protocol);
            assertThat(read).isEqualTo(plain);
            assertThat(protocol.in.bytesLeft()).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, MessageInput.WINDOW_BYTES, 20_000})
    void messageMayHaveAsManyBytesAsItsLimitAndNoMore(int bytesMax) throws Exception {
        BufferProtocol protocol = BufferProtocol.of(false, new MessageLimits(bytesMax, bytesMax, 100, 10));
        protocol.writeTo(Unpooled.buffer());
        protocol.writeString("x".repeat(bytesMax - Integer.BYTES - 1));
        protocol.writeFieldStop();
        assertThatThrownBy(protocol::writeFieldStop).isInstanceOf(MessageTooLong.class);
    }
}
