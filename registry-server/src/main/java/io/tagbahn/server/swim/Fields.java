// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import io.tagbahn.model.Host;
import io.tagbahn.model.HostPort;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The tagged fields of one message, each a varint or a byte string. Unknown tags are skipped, so that newer versions
 * can add fields.
 */
final class Fields {

    /**
     * A field header is one byte: the tag, and a low bit that is set for byte strings. Tags from this value up are
     * unknown.
     */
    private static final int TAGS = 16;

    private static final int FIELDS_MAX = 256;

    private final @Nullable WireReader[] parts = new @Nullable WireReader[TAGS];
    private final long[] numbers = new long[TAGS];
    private final boolean[] numbered = new boolean[TAGS];
    private final List<WireReader> repeated = new ArrayList<>();

    private Fields() {}

    /**
     * Reads all fields.
     *
     * @param repeatable the tag of the one field that may be repeated
     * @param repeatedMax most occurrences of that field
     */
    static Fields read(WireReader in, int repeatable, int repeatedMax) throws BadMessage {
        Fields fields = new Fields();
        for (int count = 0; in.hasMore(); ) {
            int octet = in.octet();
            int tag = octet >> 1;
            boolean isPart = (octet & 1) == 1;
            if (isPart && tag == repeatable) {
                if (fields.repeated.size() == repeatedMax) {
                    throw new BadMessage("field " + tag + " occurs more than " + repeatedMax + " times");
                }
                fields.repeated.add(in.slice());
                continue;
            }
            if (++count > FIELDS_MAX) {
                throw new BadMessage("more than " + FIELDS_MAX + " fields");
            }
            if (isPart) {
                WireReader part = in.slice();
                if (tag < TAGS) {
                    fields.parts[tag] = part;
                }
            } else {
                long number = in.varint();
                if (tag < TAGS) {
                    fields.numbers[tag] = number;
                    fields.numbered[tag] = true;
                }
            }
        }
        return fields;
    }

    static Fields read(WireReader in) throws BadMessage {
        return read(in, -1, 0);
    }

    List<WireReader> repeated() {
        return repeated;
    }

    /** Returns whether the varint field is present. */
    boolean has(int tag) {
        return numbered[tag];
    }

    long number(int tag) throws BadMessage {
        if (!numbered[tag]) {
            throw new BadMessage("field " + tag + " is missing");
        }
        return numbers[tag];
    }

    long number(int tag, long otherwise) {
        return numbered[tag] ? numbers[tag] : otherwise;
    }

    int number(int tag, String what, int max) throws BadMessage {
        long value = number(tag);
        if (value > max) {
            throw new BadMessage(what + " must be at most " + max + ", got " + value);
        }
        return (int) value;
    }

    long incarnation(int tag) throws BadMessage {
        long value = number(tag);
        if (value > CodecLimits.INCARNATION_MAX) {
            throw new BadMessage("incarnation is too large: " + value);
        }
        return value;
    }

    WireReader part(int tag) throws BadMessage {
        WireReader part = parts[tag];
        if (part == null) {
            throw new BadMessage("field " + tag + " is missing");
        }
        return part;
    }

    /** Returns whether the byte string field is present. */
    boolean hasPart(int tag) {
        return parts[tag] != null;
    }

    String id(int tag) throws BadMessage {
        return checkedId(part(tag).restAsText(CodecLimits.ID_BYTES_MAX));
    }

    static String checkedId(String id) throws BadMessage {
        if (id.isEmpty()) {
            throw new BadMessage("empty id");
        }
        return id;
    }

    Optional<String> text(int tag, int bytesMax) throws BadMessage {
        WireReader part = parts[tag];
        return part == null ? Optional.empty() : Optional.of(part.restAsText(bytesMax));
    }

    /** Reads an address: the host kind (4, 6, or 0 for a name), the port and the host. */
    HostPort address(int tag) throws BadMessage {
        WireReader in = part(tag);
        int kind = in.octet();
        int port = in.octet() << 8 | in.octet();
        if (kind == 0) {
            return new HostPort(Host.parse(in.restAsText(253)), port);
        }
        byte[] bytes = in.rest();
        if ((kind != 4 || bytes.length != 4) && (kind != 6 || bytes.length != 16)) {
            throw new BadMessage("invalid address of kind " + kind + " with " + bytes.length + " bytes");
        }
        return new HostPort(Host.ofAddress(bytes), port);
    }

    static byte[] encoded(HostPort address) {
        WireWriter out = new WireWriter();
        byte[] bytes = address.host().address().map(a -> a.getAddress()).orElse(new byte[0]);
        out.octet(bytes.length == 4 ? 4 : bytes.length == 16 ? 6 : 0);
        out.octet(address.port() >> 8).octet(address.port());
        if (bytes.length == 0) {
            bytes = address.host().toString().getBytes(StandardCharsets.UTF_8);
        }
        return out.raw(bytes).bytes();
    }
}
