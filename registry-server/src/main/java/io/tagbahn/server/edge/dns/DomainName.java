// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.CorruptedFrameException;
import io.tagbahn.model.InvalidArgument;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A domain name in wire format: length-prefixed labels, terminated by the empty root label (RFC 1035, section 3.1).
 * Comparison ignores ASCII case, and the original case is preserved (RFC 4343).
 */
final class DomainName {

    static final int BYTES_MAX = 255;
    static final int LABEL_BYTES_MAX = 63;

    /** Placeholder for a label that is not valid UTF-8 or contains a dot. It never matches a served name. */
    private static final String INVALID_LABEL = "";

    private final byte[] wire;

    private DomainName(byte[] wire) {
        this.wire = wire;
    }

    /**
     * Parses a name in dotted notation.
     *
     * @throws InvalidArgument with field {@code name}
     */
    static DomainName parse(String text) {
        String bare = text.endsWith(".") ? text.substring(0, text.length() - 1) : text;
        if (bare.isEmpty()) {
            throw new InvalidArgument("name", "must have at least one label");
        }
        return of(List.of(bare.split("\\.", -1)));
    }

    /** @throws InvalidArgument with field {@code name} */
    static DomainName of(List<String> labels) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (String label : labels) {
            byte[] bytes = label.getBytes(StandardCharsets.UTF_8);
            if (bytes.length < 1 || bytes.length > LABEL_BYTES_MAX) {
                throw new InvalidArgument("name", "label length must be between 1 and 63 bytes, got " + bytes.length);
            }
            out.write(bytes.length);
            out.writeBytes(bytes);
        }
        out.write(0);
        if (out.size() > BYTES_MAX) {
            throw new InvalidArgument("name", "must be at most " + BYTES_MAX + " bytes, got " + out.size());
        }
        return new DomainName(out.toByteArray());
    }

    /**
     * Reads an uncompressed name. The first name in a message cannot be compressed, because there is no earlier name to
     * point to.
     *
     * @throws CorruptedFrameException if the name is malformed
     */
    static DomainName read(ByteBuf in) {
        int start = in.readerIndex();
        while (true) {
            int length = in.readUnsignedByte();
            if (length > LABEL_BYTES_MAX) {
                throw new CorruptedFrameException("invalid label length " + length);
            }
            in.skipBytes(length);
            int bytes = in.readerIndex() - start;
            if (bytes > BYTES_MAX) {
                throw new CorruptedFrameException("name exceeds " + BYTES_MAX + " bytes");
            }
            if (length == 0) {
                byte[] wire = new byte[bytes];
                in.getBytes(start, wire);
                return new DomainName(wire);
            }
        }
    }

    /** Returns this name with the given labels prepended. */
    DomainName prepend(String... labels) {
        List<String> all = new ArrayList<>(List.of(labels));
        all.addAll(labels());
        return of(all);
    }

    int length() {
        return wire.length;
    }

    byte[] bytes() {
        return wire.clone();
    }

    void put(ByteBuffer out) {
        out.put(wire);
    }

    private List<String> labels() {
        List<String> labels = new ArrayList<>();
        for (int at = 0; wire[at] != 0; at += 1 + wire[at]) {
            labels.add(text(at + 1, wire[at]));
        }
        return labels;
    }

    /**
     * Returns the labels that precede {@code above}, or empty if this name is neither {@code above} nor a subdomain of
     * it.
     */
    Optional<List<String>> labelsBefore(DomainName suffix) {
        List<String> labels = new ArrayList<>();
        int at = 0;
        while (wire.length - at > suffix.wire.length) {
            labels.add(text(at + 1, wire[at]));
            at += 1 + wire[at];
        }
        return wire.length - at == suffix.wire.length && hasSuffix(suffix, at) ? Optional.of(labels) : Optional.empty();
    }

    private boolean hasSuffix(DomainName suffix, int from) {
        for (int i = 0; i < suffix.wire.length; i++) {
            // Length bytes are at most 63, which is below 'A', so case folding does not change them.
            if (folded(wire[from + i]) != folded(suffix.wire[i])) {
                return false;
            }
        }
        return true;
    }

    private static int folded(byte b) {
        return b >= 'A' && b <= 'Z' ? b + ('a' - 'A') : b;
    }

    private String text(int from, int length) {
        for (int i = from; i < from + length; i++) {
            if (wire[i] < 0) {
                return unicode(from, length);
            }
            if (wire[i] == '.') {
                return INVALID_LABEL;
            }
        }
        return new String(wire, from, length, StandardCharsets.US_ASCII);
    }

    private String unicode(int from, int length) {
        byte[] bytes = Arrays.copyOfRange(wire, from, from + length);
        String text = new String(bytes, StandardCharsets.UTF_8);
        return text.indexOf('.') < 0 && Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes)
                ? text
                : INVALID_LABEL;
    }

    /** Converts A to Z to lower case and leaves all other characters unchanged. */
    static String folded(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c >= 'A' && c <= 'Z') {
                StringBuilder folded = new StringBuilder(text);
                for (; i < text.length(); i++) {
                    char each = text.charAt(i);
                    folded.setCharAt(i, each >= 'A' && each <= 'Z' ? (char) (each + ('a' - 'A')) : each);
                }
                return folded.toString();
            }
        }
        return text;
    }

    @Override
    public String toString() {
        return String.join(".", labels()) + ".";
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof DomainName name && wire.length == name.wire.length && hasSuffix(name, 0);
    }

    @Override
    public int hashCode() {
        int hash = 1;
        for (byte b : wire) {
            hash = 31 * hash + folded(b);
        }
        return hash;
    }
}
