// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;

/** Encodes frames. */
public final class FrameWriter {

    /** Longer error messages are cut, so that an error frame always fits. */
    private static final int MESSAGE_CHARS_MAX = 16_000;

    private FrameWriter() {}

    /**
     * Appends a frame to a buffer.
     *
     * @throws IllegalArgumentException if it exceeds {@link Frame#BYTES_MAX}; see {@link Fragmenter}
     */
    public static void write(Frame frame, ByteBuf out) {
        int start = out.writerIndex();
        out.writeInt(0).writeInt(frame.id()).writeLong(0);
        int type = writeBody(frame, out);
        int size = out.writerIndex() - start;
        if (size > Frame.BYTES_MAX) {
            throw new IllegalArgumentException("frame size " + size + " > " + Frame.BYTES_MAX);
        }
        out.setShort(start, size).setByte(start + Short.BYTES, type);
    }

    /** Returns the size of a frame on the wire. */
    public static int size(Frame.Part part) {
        int bytes = FrameType.HEADER_BYTES + 1 + part.fragment().bytes();
        if (part instanceof Frame.CallRequest request) {
            int service = 1 + ByteBufUtil.utf8Bytes(request.service());
            return bytes
                    + Integer.BYTES
                    + Tracing.BYTES
                    + service
                    + request.headers().bytes();
        }
        return part instanceof Frame.CallResponse response
                ? bytes + 1 + Tracing.BYTES + response.headers().bytes()
                : bytes;
    }

    /** Writes the body and returns the frame type. */
    private static int writePart(Frame.Part part, ByteBuf out) {
        Fragment fragment = part.fragment();
        int flags = fragment.more() ? FrameType.FLAG_MORE : 0;
        int type;
        if (part instanceof Frame.CallRequest request) {
            type = FrameType.CALL_REQUEST;
            out.writeByte(request.streaming() ? flags | FrameType.FLAG_STREAMING : flags);
            write(request.tracing(), out.writeInt((int) request.ttlMillis()));
            out.writeByte(ByteBufUtil.utf8Bytes(request.service()));
            out.writeBytes(request.service().getBytes(StandardCharsets.UTF_8));
            write(request.headers(), out);
        } else if (part instanceof Frame.CallResponse response) {
            type = FrameType.CALL_RESPONSE;
            out.writeByte(response.streaming() ? flags | FrameType.FLAG_STREAMING : flags);
            write(response.tracing(), out.writeByte(response.code()));
            write(response.headers(), out);
        } else {
            boolean response = ((Frame.Continuation) part).response();
            type = response ? FrameType.RESPONSE_CONTINUATION : FrameType.REQUEST_CONTINUATION;
            out.writeByte(flags);
        }
        out.writeByte(fragment.checksumType().code());
        if (fragment.checksumType() != ChecksumType.NONE) {
            out.writeInt(fragment.checksum());
        }
        fragment.pieces().forEach(piece -> out.writeShort(piece.length).writeBytes(piece));
        return type;
    }

    /** Writes the body and returns the frame type. */
    private static int writeBody(Frame frame, ByteBuf out) {
        return switch (frame) {
            case Frame.Part part -> writePart(part, out);
            case Frame.Init init -> {
                out.writeShort(FrameType.VERSION).writeShort(init.headers().size());
                init.headers().forEach((key, value) -> {
                    write(key, out);
                    write(value, out);
                });
                yield init.response() ? FrameType.INIT_RESPONSE : FrameType.INIT_REQUEST;
            }
            case Frame.Failure failure -> {
                write(failure.tracing(), out.writeByte(failure.code().code));
                write(failure.message(), out);
                yield FrameType.ERROR;
            }
            case Frame.Cancel cancel -> {
                write(cancel.tracing(), out.writeInt((int) cancel.ttlMillis()));
                write(cancel.reason(), out);
                yield FrameType.CANCEL;
            }
            case Frame.Claim claim -> {
                write(claim.tracing(), out.writeInt((int) claim.ttlMillis()));
                yield FrameType.CLAIM;
            }
            case Frame.Ping ping -> ping.response() ? FrameType.PING_RESPONSE : FrameType.PING_REQUEST;
        };
    }

    private static void write(Tracing tracing, ByteBuf out) {
        out.writeLong(tracing.spanId()).writeLong(tracing.parentId()).writeLong(tracing.traceId());
        out.writeByte(tracing.flags());
    }

    private static void write(Headers headers, ByteBuf out) {
        out.writeByte(headers.raw().size());
        headers.raw().forEach((key, value) -> {
            out.writeByte(key.length()).writeCharSequence(key, StandardCharsets.ISO_8859_1);
            out.writeByte(value.length()).writeCharSequence(value, StandardCharsets.ISO_8859_1);
        });
    }

    private static void write(String text, ByteBuf out) {
        byte[] bytes =
                text.substring(0, Math.min(text.length(), MESSAGE_CHARS_MAX)).getBytes(StandardCharsets.UTF_8);
        out.writeShort(bytes.length).writeBytes(bytes);
    }
}
