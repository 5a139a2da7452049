// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc.codec;

import org.apache.thrift.TException;
import org.apache.thrift.protocol.TProtocol;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a struct that never changes: made when it is first written in a protocol, and copied from then on.
 *
 * <p>A struct's bytes are the same wherever it stands, in the binary and in the compact protocol. May be used by many
 * threads; two that come first make the bytes twice.
 */
public final class CachedEncoding {

    private volatile byte @Nullable [] binary;
    private volatile byte @Nullable [] compact;

    /** What writes the struct field by field. */
    public interface Fields {
        void write(TProtocol out) throws TException;
    }

    /** Writes the struct; a protocol that isn't this package's gets its fields. */
    public void write(TProtocol out, Fields fields) throws TException {
        if (!(out instanceof BufferProtocol wire)) {
            fields.write(out);
            return;
        }
        boolean inCompact = wire instanceof CompactProtocol;
        byte[] kept = inCompact ? compact : binary;
        if (kept != null) {
            wire.out.writeBytes(kept);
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
