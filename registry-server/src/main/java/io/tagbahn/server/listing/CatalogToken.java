// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.listing;

import io.tagbahn.model.CatalogDigests;
import io.tagbahn.server.cluster.read.CatalogReader;
import io.tagbahn.server.protocol.LogPosition;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.BitSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The resume token of a catalog reader. Valid on any node.
 *
 * @param position the positions of the change logs when the reader started
 * @param after the last entry returned so far; empty once the snapshot has been read completely
 * @param buckets the buckets to which the rest of the snapshot is restricted, if the reader is resuming
 */
record CatalogToken(CatalogReader.Position position, Optional<String> after, Optional<CatalogDigests.Buckets> buckets) {

    private static final int FORMAT_PLAIN = 1;

    /** Nodes before 0.6.0 do not know this format, and start a full download. */
    private static final int FORMAT_WITH_BUCKETS = 2;

    private static final int NODES_MAX = 10_000;

    CatalogToken(CatalogReader.Position position, Optional<String> after) {
        this(position, after, Optional.empty());
    }

    /** Encodes a token that only a view with the same filter can continue. */
    String encode(CatalogView view) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(buckets.isPresent() ? FORMAT_WITH_BUCKETS : FORMAT_PLAIN);
            out.writeLong(position.layout() ^ view.layoutMask());
            out.writeInt(position.nodes().size());
            for (Map.Entry<String, LogPosition> node : position.nodes().entrySet()) {
                out.writeUTF(node.getKey());
                out.writeLong(node.getValue().epoch());
                out.writeLong(node.getValue().next());
            }
            out.writeBoolean(after.isPresent());
            if (after.isPresent()) {
                out.writeUTF(after.get());
            }
            if (buckets.isPresent()) {
                byte[] selected = buckets.get().selected().toByteArray();
                out.writeShort(buckets.get().total());
                out.writeShort(selected.length);
                out.write(selected);
            }
            // Nodes before 0.6.0 neither write nor read the remaining fields.
            out.writeLong(view.filterHash());
            out.writeLong(view.layoutMask());
            if (position.ring().isPresent()) {
                out.writeLong(position.ring().getAsLong());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e); // cannot happen with an in-memory stream
        }
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.toByteArray());
    }

    /** Parses a token, or returns empty if the text is malformed or belongs to another filter. */
    static Optional<CatalogToken> parse(String text, CatalogView view) {
        try (DataInputStream in = new DataInputStream(
                new ByteArrayInputStream(Base64.getUrlDecoder().decode(text)))) {
            int format = in.readByte();
            if (format != FORMAT_PLAIN && format != FORMAT_WITH_BUCKETS) {
                return Optional.empty();
            }
            long layout = in.readLong();
            int count = in.readInt();
            if (count < 1 || count > NODES_MAX) {
                return Optional.empty();
            }
            Map<String, LogPosition> nodes = new TreeMap<>();
            for (int i = 0; i < count; i++) {
                nodes.put(in.readUTF(), new LogPosition(in.readLong(), in.readLong()));
            }
            Optional<String> after = in.readBoolean() ? Optional.of(in.readUTF()) : Optional.empty();
            Optional<CatalogDigests.Buckets> buckets =
                    format == FORMAT_WITH_BUCKETS ? Optional.of(readBuckets(in)) : Optional.empty();
            boolean namesFilter = in.available() > 0;
            if (namesFilter && in.readLong() != view.filterHash()) {
                return Optional.empty();
            }
            long mask = namesFilter ? in.readLong() : view.layoutMask();
            OptionalLong ring = in.available() > 0 ? OptionalLong.of(in.readLong()) : OptionalLong.empty();
            return Optional.of(
                    new CatalogToken(new CatalogReader.Position(layout ^ mask, ring, nodes), after, buckets));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static CatalogDigests.Buckets readBuckets(DataInputStream in) throws IOException {
        int total = in.readUnsignedShort();
        byte[] selected = new byte[in.readUnsignedShort()];
        in.readFully(selected);
        return new CatalogDigests.Buckets(total, BitSet.valueOf(selected));
    }
}
