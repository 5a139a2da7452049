// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.tagbahn.rpc.codec.BinaryProtocol;
import io.tagbahn.rpc.codec.BufferProtocol;
import io.tagbahn.rpc.codec.CompactProtocol;
import org.apache.thrift.TException;
import org.apache.thrift.TSerializable;
import org.apache.thrift.protocol.TProtocol;

/** A response that is encoded once and sent for many calls. Immutable. */
public final class EncodedResponse implements TSerializable {

    private final TSerializable result;
    private final byte[] binary;
    private final byte[] compact;

    /**
     * Encodes a response.
     *
     * @param result a method's result struct, which must not be modified afterwards
     * @throws IllegalArgumentException if it cannot be encoded, for example because a required field is missing
     */
    public EncodedResponse(TSerializable result) {
        this.result = result;
        binary = encoded(result, false);
        compact = encoded(result, true);
    }

    private static byte[] encoded(TSerializable result, boolean compactForm) {
        ByteBuf buffer = Unpooled.buffer();
        BufferProtocol protocol =
                BufferProtocol.of(compactForm, RpcLimits.defaults().message());
        protocol.writeTo(buffer);
        try {
            result.write(protocol);
        } catch (TException e) {
            throw new IllegalArgumentException("cannot encode " + result, e);
        }
        protocol.writeMessageEnd();
        return ByteBufUtil.getBytes(buffer);
    }

    /** Returns the result struct that was encoded. */
    public TSerializable result() {
        return result;
    }

    @Override
    public void write(TProtocol protocol) throws TException {
        if (protocol instanceof BinaryProtocol wire) {
            wire.out.writeBytes(binary);
        } else if (protocol instanceof CompactProtocol wire) {
            wire.out.writeBytes(compact);
        } else {
            result.write(protocol);
        }
    }

    @Override
    public void read(TProtocol protocol) {
        throw new UnsupportedOperationException("an encoded response is write-only");
    }
}
