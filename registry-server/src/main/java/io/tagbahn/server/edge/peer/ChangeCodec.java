// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.tagbahn.rpc.codec.BufferProtocol;
import io.tagbahn.rpc.codec.MessageLimits;
import io.tagbahn.server.protocol.Change;
import java.io.IOException;
import org.apache.thrift.TException;

/** Encodes changes for the data directory in Thrift's compact protocol. It reuses its buffers, and is not thread-safe. */
public final class ChangeCodec {

    /** Above the largest valid change. */
    public static final int BYTES_MAX = 64 << 20;

    private static final int DEPTH_MAX = 16;

    private final BufferProtocol protocol =
            BufferProtocol.of(true, new MessageLimits(BYTES_MAX, BYTES_MAX, BYTES_MAX, DEPTH_MAX));
    private final ByteBuf buffer = Unpooled.buffer();

    /** Returns a leading byte, followed by the change. */
    public byte[] encode(byte first, Change change) throws IOException {
        try {
            protocol.writeTo(buffer.clear().writeByte(first));
            WireChange.toWire(change).write(protocol);
            protocol.writeMessageEnd();
        } catch (TException e) {
            throw new IOException("cannot encode the registration of " + change.id() + ": " + e.getMessage(), e);
        } finally {
            protocol.done();
        }
        byte[] bytes = new byte[buffer.readableBytes()];
        buffer.readBytes(bytes);
        return bytes;
    }

    /** @throws IOException if the bytes are not a result of {@link #encode} */
    public Change decode(byte[] bytes) throws IOException {
        try {
            var wire = new io.tagbahn.thrift.peer.Change();
            protocol.readFrom(Unpooled.wrappedBuffer(bytes).skipBytes(1));
            wire.read(protocol);
            return WireChange.fromWire(wire);
        } catch (TException | RuntimeException e) {
            throw new IOException("a registration is invalid", e);
        } finally {
            protocol.done();
        }
    }
}
