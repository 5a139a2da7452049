// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health.probe;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import java.util.OptionalInt;

/**
 * Encodes the request and decodes the response of {@code grpc.health.v1.Health/Check}. Each message follows gRPC's
 * five-byte prefix. Field 1 is the service name in the request and the status in the response.
 */
final class GrpcHealth {

    static final int SERVING = 1;

    /** Far more than a valid response needs. */
    static final int RESPONSE_BYTES_MAX = 256;

    private static final int PREFIX_BYTES = 5;
    private static final int VARINT_BYTES_MAX = 10;
    private static final int TEXT_FIELD_1 = 0x0A;

    private GrpcHealth() {}

    static ByteBuf request(ByteBufAllocator allocator, String service) {
        ByteBuf message = allocator.buffer();
        message.writeByte(0).writeInt(0);
        if (!service.isEmpty()) {
            message.writeByte(TEXT_FIELD_1);
            int length = service.length(); // the service name is ASCII
            while (length > 0x7F) {
                message.writeByte((length & 0x7F) | 0x80);
                length >>>= 7;
            }
            message.writeByte(length);
            ByteBufUtil.writeAscii(message, service);
        }
        return message.setInt(1, message.readableBytes() - PREFIX_BYTES);
    }

    /** Returns the status in a response, 0 if the field is absent, or empty if the response is malformed. */
    static OptionalInt status(ByteBuf response) {
        if (response.readableBytes() < PREFIX_BYTES
                || response.readByte() != 0 // compression was not negotiated
                || response.readInt() != response.readableBytes()) {
            return OptionalInt.empty();
        }
        long status = 0;
        while (response.isReadable()) {
            long key = varint(response);
            long skipped = 0;
            switch ((int) (key & 7)) {
                case 0 -> {
                    long value = varint(response);
                    status = key >>> 3 == 1 ? value : status;
                    skipped = value < 0 ? -1 : 0;
                }
                case 1 -> skipped = Long.BYTES;
                case 2 -> skipped = varint(response);
                case 5 -> skipped = Integer.BYTES;
                default -> skipped = -1;
            }
            if (key < 0 || skipped < 0 || skipped > response.readableBytes()) {
                return OptionalInt.empty();
            }
            response.skipBytes((int) skipped);
        }
        return OptionalInt.of((int) Math.min(Integer.MAX_VALUE, status));
    }

    /** Reads a varint. Returns -1 if it is malformed or negative. */
    private static long varint(ByteBuf bytes) {
        long value = 0;
        for (int i = 0; i < VARINT_BYTES_MAX && bytes.isReadable(); i++) {
            byte next = bytes.readByte();
            value |= (long) (next & 0x7F) << (7 * i);
            if (next >= 0) {
                return value < 0 ? -1 : value;
            }
        }
        return -1;
    }
}
