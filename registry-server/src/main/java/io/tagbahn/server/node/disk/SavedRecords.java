// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import io.tagbahn.model.InstanceId;
import io.tagbahn.server.edge.peer.ChangeCodec;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.text.Causes;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the records of a checkpoint again when they are restored. A starting node copies its share from the other nodes first, and
 * has no room for its checkpoint as well. Thread-safe.
 */
final class SavedRecords {

    private static final Logger log = LoggerFactory.getLogger(SavedRecords.class);

    private final FileChannel channel;
    private final ChangeCodec codec = new ChangeCodec();
    private @Nullable DataInputStream in;
    private long position;
    private boolean hasFailed;

    SavedRecords(FileChannel channel) {
        this.channel = channel;
    }

    /**
     * Returns a reader of the record at an offset. Reading is fastest in the order of the file. If the file has been altered since
     * it was checked, the reader gives the end of a lease instead, so that the instance is asked to register again.
     */
    Supplier<Change> at(InstanceId id, long offset) {
        return () -> read(id, offset);
    }

    private synchronized Change read(InstanceId id, long offset) {
        try {
            DataInputStream source = in;
            if (source == null || offset < position) {
                source = LogFormat.input(channel, offset);
            } else {
                source.skipNBytes(offset - position);
            }
            in = null;
            byte[] payload = LogFormat.readRecord(source, ChangeCodec.BYTES_MAX);
            position = offset + LogFormat.RECORD_HEADER_BYTES + payload.length;
            in = source;
            return codec.decode(payload);
        } catch (IOException e) {
            if (!hasFailed) {
                hasFailed = true;
                log.warn(
                        "cannot read all leases of the checkpoint, so some instances must register again: {}",
                        Causes.reason(e));
            }
            return new Change.Removal(id, 1, true);
        }
    }
}
