// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel.codec;

import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;
import org.jspecify.annotations.Nullable;

/** The checksum algorithms, in the order of their codes on the wire. */
public enum ChecksumType {
    NONE,
    CRC_32,
    /** Relayed but never computed: no stock client uses it by default, and they disagree on what it covers. */
    FARMHASH,
    CRC_32C;

    /** Returns a new running checksum, or null if this type is not computed. */
    @Nullable
    Checksum start() {
        return switch (this) {
            case CRC_32 -> new CRC32();
            case CRC_32C -> new CRC32C();
            case NONE, FARMHASH -> null;
        };
    }

    int code() {
        return switch (this) {
            case NONE -> 0;
            case CRC_32 -> 1;
            case FARMHASH -> 2;
            case CRC_32C -> 3;
        };
    }

    static ChecksumType of(int code) {
        return switch (code) {
            case 0 -> NONE;
            case 1 -> CRC_32;
            case 2 -> FARMHASH;
            case 3 -> CRC_32C;
            default -> throw new ProtocolViolation("checksum type must be between 0 and 3, got " + code);
        };
    }

    /** Returns the size of the type and the checksum on the wire. */
    int bytes() {
        return this == NONE ? 1 : 1 + Integer.BYTES;
    }
}
