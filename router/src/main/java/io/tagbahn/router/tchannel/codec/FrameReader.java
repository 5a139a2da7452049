// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Parses one frame. Checks every length against the frame before it allocates. */
public final class FrameReader {

    private final ByteBuf in;

    private FrameReader(ByteBuf in) {
        this.in = in;
    }

    /**
     * Parses a buffer that holds exactly one frame. The frame does not refer to the buffer.
     *
     * @throws ProtocolViolation if the frame is malformed
     */
    public static Frame read(ByteBuf frame) {
        return new FrameReader(frame).frame();
    }

    private Frame frame() {
        int type = need(FrameType.HEADER_BYTES, "header").skipBytes(Short.BYTES).readUnsignedByte();
        int id = in.skipBytes(1).readInt();
        in.skipBytes(Long.BYTES);
        return switch (type) {
            case FrameType.INIT_REQUEST, FrameType.INIT_RESPONSE -> init(id, type == FrameType.INIT_RESPONSE);
            case FrameType.CALL_REQUEST -> request(id, oneByte("flags"));
            case FrameType.CALL_RESPONSE -> response(id, oneByte("flags"));
            case FrameType.REQUEST_CONTINUATION, FrameType.RESPONSE_CONTINUATION ->
                new Frame.Continuation(id, type == FrameType.RESPONSE_CONTINUATION, fragment(oneByte("flags")));
            case FrameType.CANCEL -> new Frame.Cancel(id, ttl(), tracing(), text("reason"));
            case FrameType.CLAIM -> new Frame.Claim(id, ttl(), tracing());
            case FrameType.PING_REQUEST, FrameType.PING_RESPONSE -> new Frame.Ping(id, type == FrameType.PING_RESPONSE);
            case FrameType.ERROR -> new Frame.Failure(id, ErrorCode.of(oneByte("code")), tracing(), text("message"));
            default -> throw new ProtocolViolation("unknown frame type " + type);
        };
    }

    private Frame init(int id, boolean response) {
        int version = twoBytes("version");
        if (version != FrameType.VERSION) {
            throw new ProtocolViolation("protocol version must be " + FrameType.VERSION + ", got " + version);
        }
        Map<String, String> headers = new LinkedHashMap<>();
        for (int left = headerCount(twoBytes("header count")); left > 0; left--) {
            headers.put(text("header key"), text("header value"));
        }
        return new Frame.Init(id, response, headers);
    }

    private Frame request(int id, int flags) {
        long ttlMillis = ttl();
        if (ttlMillis == 0) {
            throw new ProtocolViolation("ttl must be at least 1 ms, got 0");
        }
        if (id == Frame.CONNECTION_ID) {
            throw new ProtocolViolation("id 0xFFFFFFFF is reserved for errors");
        }
        return new Frame.CallRequest(
                id, isStreaming(flags), ttlMillis, tracing(), service(), headers(), fragment(flags));
    }

    private Frame response(int id, int flags) {
        return new Frame.CallResponse(id, isStreaming(flags), oneByte("code"), tracing(), headers(), fragment(flags));
    }

    private static boolean isStreaming(int flags) {
        return (flags & FrameType.FLAG_STREAMING) != 0;
    }

    private String service() {
        int length = oneByte("service");
        if (!ByteBufUtil.isText(need(length, "service"), in.readerIndex(), length, StandardCharsets.UTF_8)) {
            throw new ProtocolViolation("service is not valid UTF-8");
        }
        return in.readString(length, StandardCharsets.UTF_8);
    }

    private Headers headers() {
        Map<String, String> raw = new LinkedHashMap<>();
        for (int left = headerCount(oneByte("header count")); left > 0; left--) {
            String key = rawText("header key");
            if (key.isEmpty() || key.length() > Headers.KEY_BYTES_MAX) {
                throw new ProtocolViolation(
                        "a header key must have 1 to " + Headers.KEY_BYTES_MAX + " bytes, got " + key.length());
            }
            if (raw.put(key, rawText("header value")) != null) {
                throw new ProtocolViolation("duplicate header '" + key + "'");
            }
        }
        return new Headers(raw);
    }

    private static int headerCount(int count) {
        if (count > Headers.COUNT_MAX) {
            throw new ProtocolViolation("a frame may have at most " + Headers.COUNT_MAX + " headers, got " + count);
        }
        return count;
    }

    private Fragment fragment(int flags) {
        ChecksumType type = ChecksumType.of(oneByte("checksum type"));
        int checksum =
                type == ChecksumType.NONE ? 0 : need(Integer.BYTES, "checksum").readInt();
        List<byte[]> pieces = new ArrayList<>(Fragment.ARGS);
        while (in.isReadable()) {
            if (pieces.size() == Fragment.ARGS) {
                throw new ProtocolViolation("a frame has more than " + Fragment.ARGS + " args");
            }
            int length = twoBytes("arg");
            pieces.add(ByteBufUtil.getBytes(need(length, "arg").readSlice(length)));
        }
        return new Fragment((flags & FrameType.FLAG_MORE) != 0, type, checksum, pieces);
    }

    private long ttl() {
        return need(Integer.BYTES, "ttl").readUnsignedInt();
    }

    private Tracing tracing() {
        need(Tracing.BYTES, "tracing");
        return new Tracing(in.readLong(), in.readLong(), in.readLong(), in.readByte());
    }

    private String rawText(String field) {
        int length = oneByte(field);
        return need(length, field).readString(length, StandardCharsets.ISO_8859_1);
    }

    private String text(String field) {
        int length = twoBytes(field);
        return need(length, field).readString(length, StandardCharsets.UTF_8);
    }

    private int oneByte(String field) {
        return need(1, field).readUnsignedByte();
    }

    private int twoBytes(String field) {
        return need(Short.BYTES, field).readUnsignedShort();
    }

    private ByteBuf need(int bytes, String field) {
        if (in.readableBytes() < bytes) {
            throw new ProtocolViolation("the frame ends inside its " + field);
        }
        return in;
    }
}
