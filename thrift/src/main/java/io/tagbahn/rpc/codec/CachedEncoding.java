// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc.codec;

import org.apache.thrift.TException;
import org.apache.thrift.protocol.TProtocol;
import org.jspecify.annotations.Nullable;

/**
 * Caches the encoding of an immutable struct, per protocol, on first use.
 *
 * <p>In both protocols a struct's bytes do not depend on its position in the message. Thread-safe; racing threads may
 * each encode the struct once.
 */
public final class CachedEncoding {

    private volatile byte @Nullable [] binary;
    private volatile byte @Nullable [] compact;

    /** Writes the struct field by field. */
    public interface Fields {
        void write(TProtocol out) throws TException;
    }

    /** Writes the struct. Protocols from other packages bypass the cache. */
    public void write(TProtocol out, Fields fields) throws TException {
        if (!(out instanceof BufferProtocol wire)) {
            fields.write(out);
            return;
        }
        boolean inCompact = wire instanceof CompactProtocol;
        byte[] cached = inCompact ? compact : binary;
        if (cached != null) {
            wire.out.writeBytes(cached);
            return;
        }
        int begin = wire.out.position();
        fields.write(out);
        byte[] made = wire.out.writtenSince(begin);
        if (inCompact) {
            compact = made;
        } else {
            binary = made;
        }
    }
}
