// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import io.tagbahn.rpc.codec.BufferProtocol;
import io.tagbahn.rpc.codec.MessageLimits;
import io.tagbahn.server.protocol.Change;
import java.io.IOException;
import org.apache.thrift.TException;

/** Encodes changes for the data directory in Thrift's compact protocol. Not thread-safe. */
public final class ChangeCodec {

    /** Above the largest valid change. */
    public static final int BYTES_MAX = 64 << 20;

    private static final int DEPTH_MAX = 16;

    private final BufferProtocol protocol =
            BufferProtocol.of(true, new MessageLimits(BYTES_MAX, BYTES_MAX, BYTES_MAX, DEPTH_MAX));

    /** Returns a leading byte, followed by the change. */
    public byte[] encode(byte first, Change change) throws IOException {
        try {
            return protocol.encode(first, WireChange.toWire(change));
        } catch (TException e) {
            throw new IOException("cannot encode the registration of " + change.id() + ": " + e.getMessage(), e);
        }
    }

    /** @throws IOException if the bytes are not a result of {@link #encode} */
    public Change decode(byte[] bytes) throws IOException {
        try {
            var wire = new io.tagbahn.thrift.peer.Change();
            protocol.decode(bytes, wire);
            return WireChange.fromWire(wire);
        } catch (TException | RuntimeException e) {
            throw new IOException("a registration is invalid", e);
        }
    }
}
