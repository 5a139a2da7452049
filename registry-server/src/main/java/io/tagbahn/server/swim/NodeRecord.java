// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Locality;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The description that a node gossips about itself.
 *
 * @param id the node id, stable across restarts; 1 to 128 bytes of UTF-8
 * @param gossip the address for other members, UDP and TCP
 * @param api the address of the public API
 * @param run a non-negative random number chosen at each start; a new value under the same id means a restart
 * @param weight relative share of the ring, from 1 to 10,000; the default is 100
 * @param metadata at most 16 short entries
 */
public record NodeRecord(
        String id,
        HostPort gossip,
        HostPort api,
        long run,
        int weight,
        Locality locality,
        Map<String, String> metadata) {

    /**
     * Validates the record.
     *
     * @throws InvalidArgument if a field is out of range or the record is too large for a datagram
     */
    public NodeRecord {
        int bytes = Validation.text("id", id, 1, CodecLimits.ID_BYTES_MAX);
        Validation.range("run", run, 0, Long.MAX_VALUE);
        Validation.range("weight", weight, 1, 10_000);
        Validation.range("metadata", metadata.size(), 0, CodecLimits.METADATA_ENTRIES_MAX);
        for (Map.Entry<String, String> entry : metadata.entrySet()) {
            bytes += 6 + Validation.text("metadata key", entry.getKey(), 1, CodecLimits.METADATA_BYTES_MAX);
            bytes += Validation.text("metadata." + entry.getKey(), entry.getValue(), 0, CodecLimits.METADATA_BYTES_MAX);
        }
        bytes += placeBytes(locality)
                + gossip.toString().length()
                + api.toString().length()
                + 64;
        Validation.range("record bytes", bytes, 0, CodecLimits.RECORD_BYTES_MAX);
        // Sorted, so that equal records have the same encoding on every node.
        metadata = Collections.unmodifiableMap(new TreeMap<>(metadata));
    }

    private static int placeBytes(Locality locality) {
        return locality.node()
                        .map(name -> Validation.text("node", name, 1, Locality.BYTES_MAX))
                        .orElse(0)
                + locality.zone()
                        .map(name -> Validation.text("zone", name, 1, Locality.BYTES_MAX))
                        .orElse(0)
                + locality.region()
                        .map(name -> Validation.text("region", name, 1, Locality.BYTES_MAX))
                        .orElse(0);
    }

    /** Returns the record with which the sender of a stream message describes itself. Empty if there is none, or the message is malformed. */
    public static Optional<NodeRecord> senderOf(byte[] streamMessage) {
        return StreamCodec.decode(streamMessage).flatMap(message -> switch (message) {
            case StreamMessage.Request request -> Optional.of(request.self().node());
            case StreamMessage.Same same -> Optional.of(same.self().node());
            case StreamMessage.FullState state -> Optional.of(state.self().node());
            case StreamMessage.Push push -> Optional.of(push.self().node());
            default -> Optional.empty();
        });
    }

    /** Returns a copy with other metadata. */
    public NodeRecord withMetadata(Map<String, String> other) {
        return new NodeRecord(id, gossip, api, run, weight, locality, other);
    }

    /** Returns whether both records may describe the same process; only a restart changes the run or the address. */
    boolean sameProcess(NodeRecord other) {
        return run == other.run && gossip.equals(other.gossip);
    }
}
