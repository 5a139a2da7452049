// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel;

import io.netty.buffer.Unpooled;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Tag;
import io.tagbahn.rpc.codec.BufferProtocol;
import io.tagbahn.rpc.codec.MessageLimits;
import java.io.ByteArrayOutputStream;
import org.apache.thrift.TBase;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TBinaryProtocol;
import org.apache.thrift.protocol.TField;
import org.apache.thrift.protocol.TProtocolUtil;
import org.apache.thrift.protocol.TType;
import org.apache.thrift.transport.TIOStreamTransport;

/** Arg3 of the Thrift endpoints: the struct of arguments or of the result, in binary, without a message envelope. */
final class ThriftBodies {

    private static final short QUERY_FIELD = 1;
    private static final MessageLimits LIMITS =
            new MessageLimits(2 * EndpointCall.REQUEST_BYTES_MAX, Tag.BYTES_MAX, 100_000, 16);

    private ThriftBodies() {}

    /**
     * Reads a method's only argument into {@code query}, which stays empty if the argument is absent.
     *
     * @throws InvalidArgument if the body is malformed
     */
    static <Q extends TBase<?, ?>> Q query(byte[] body, Q query) {
        BufferProtocol in = BufferProtocol.of(false, LIMITS);
        in.readFrom(Unpooled.wrappedBuffer(body));
        try {
            in.readStructBegin();
            for (TField field = in.readFieldBegin(); field.type != TType.STOP; field = in.readFieldBegin()) {
                if (field.id == QUERY_FIELD && field.type == TType.STRUCT) {
                    query.read(in);
                } else {
                    TProtocolUtil.skip(in, field.type);
                }
            }
            return query;
        } catch (TException e) {
            throw new InvalidArgument("arg3", "is not a valid Thrift struct of arguments: " + e.getMessage());
        }
    }

    static Reply success(TBase<?, ?> result) {
        return new Reply(0, encode(result));
    }

    static Reply exception(TBase<?, ?> result) {
        return new Reply(1, encode(result));
    }

    /** Returns the result of {@code Meta::health}: field 0 is a struct whose field 1, {@code ok}, is true. */
    static Reply healthy() {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        body.writeBytes(new byte[] {TType.STRUCT, 0, 0, TType.BOOL, 0, 1, 1, TType.STOP, TType.STOP});
        return new Reply(0, body);
    }

    private static ByteArrayOutputStream encode(TBase<?, ?> result) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        try {
            result.write(new TBinaryProtocol(new TIOStreamTransport(body)));
        } catch (TException e) {
            throw new IllegalStateException("cannot encode " + result.getClass().getSimpleName(), e);
        }
        return body;
    }
}
