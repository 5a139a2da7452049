// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc.codec;

import org.apache.thrift.protocol.TProtocolException;

/** A message exceeds the frame limit. */
public final class MessageTooLong extends TProtocolException {

    public MessageTooLong(int bytesMax) {
        super(SIZE_LIMIT, "message of more than " + bytesMax + " bytes");
    }
}
