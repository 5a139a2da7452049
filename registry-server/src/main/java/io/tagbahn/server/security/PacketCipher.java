// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.security;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

/** Encrypts outgoing and decrypts incoming gossip datagrams. Confined to one thread. */
public abstract sealed class PacketCipher permits AesGcmPackets, PlainPackets {

    /**
     * First byte of an encrypted packet. A plaintext packet starts with its protocol version, which is never this
     * value.
     */
    static final byte SEALED = (byte) 0xE1;

    private final Map<PacketCounter, LongAdder> counts = new EnumMap<>(PacketCounter.class);

    PacketCipher() {
        for (PacketCounter counter : PacketCounter.values()) {
            counts.put(counter, new LongAdder());
        }
    }

    /** Returns the number of bytes that encryption adds to a packet. */
    public abstract int overheadBytes();

    public abstract byte[] seal(byte[] packet);

    /** Returns the decrypted packet, or empty if it must be dropped. Both outcomes are counted. */
    public abstract Optional<byte[]> open(byte[] bytes);

    final void count(PacketCounter counter) {
        Objects.requireNonNull(counts.get(counter)).increment();
    }

    /** Returns the value of a counter. Thread-safe. */
    public final long counted(PacketCounter counter) {
        return Objects.requireNonNull(counts.get(counter)).sum();
    }
}
