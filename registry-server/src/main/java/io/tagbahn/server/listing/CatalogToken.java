// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.listing;

import io.tagbahn.server.cluster.read.CatalogReader;
import io.tagbahn.server.protocol.LogPosition;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The resume token of a catalog reader. Valid on any node.
 *
 * @param position the positions of the change logs when the reader started
 * @param after the last entry returned so far; empty once the snapshot has been read completely
 */
record CatalogToken(CatalogReader.Position position, Optional<String> after) {

    private static final int FORMAT_VERSION = 1;
    private static final int NODES_MAX = 10_000;

    String encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(FORMAT_VERSION);
            out.writeLong(position.layout());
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
        } catch (IOException e) {
            throw new UncheckedIOException(e); // cannot happen with an in-memory stream
        }
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.toByteArray());
    }

    /** Parses a token, or returns empty if the text is malformed. */
    static Optional<CatalogToken> parse(String text) {
        try (DataInputStream in = new DataInputStream(
                new ByteArrayInputStream(Base64.getUrlDecoder().decode(text)))) {
            if (in.readByte() != FORMAT_VERSION) {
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
            return Optional.of(new CatalogToken(new CatalogReader.Position(layout, nodes), after));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
