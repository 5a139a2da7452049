// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc.codec;

import org.apache.thrift.protocol.TProtocolException;

/** A message that would be longer than the frame limit allows, noticed while it is written. */
public final class MessageTooLong extends TProtocolException {

    public MessageTooLong(int bytesMax) {
        super(SIZE_LIMIT, "message of more than " + bytesMax + " bytes");
    }
}
