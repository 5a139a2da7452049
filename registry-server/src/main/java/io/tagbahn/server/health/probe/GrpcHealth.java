// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health.probe;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import java.util.OptionalInt;

/**
 * The two messages of {@code grpc.health.v1.Health/Check}, each behind the five bytes that gRPC puts before a message:
 * the request holds a service in field 1, the response a status in field 1.
 */
final class GrpcHealth {

    static final int SERVING = 1;

    /** Far more than a status takes. */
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
            int length = service.length(); // it is ASCII
            while (length > 0x7F) {
                message.writeByte((length & 0x7F) | 0x80);
                length >>>= 7;
            }
            message.writeByte(length);
            ByteBufUtil.writeAscii(message, service);
        }
        return message.setInt(1, message.readableBytes() - PREFIX_BYTES);
    }

    /** The status in a response, 0 where it holds none; absent where it can't be read. */
    static OptionalInt status(ByteBuf response) {
        if (response.readableBytes() < PREFIX_BYTES
                || response.readByte() != 0 // compressed, which was not asked for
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

    /** -1 where there is none. */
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
