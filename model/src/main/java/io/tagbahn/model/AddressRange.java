// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;
import java.net.InetAddress;
import java.util.Optional;

/**
 * An IP address range in CIDR notation, such as {@code 10.0.0.0/8}. Without a prefix length, it is a single address.
 *
 * @hidden
 */
@Internal
public final class AddressRange {

    private final byte[] first;
    private final int bits;

    private AddressRange(byte[] first, int bits) {
        this.first = first;
        this.bits = bits;
    }

    /** @throws InvalidArgument if the text is not an IP address with an optional prefix length */
    public static AddressRange parse(String text) {
        int slash = text.indexOf('/');
        Optional<InetAddress> address =
                Host.parse(slash < 0 ? text : text.substring(0, slash)).address();
        if (address.isEmpty()) {
            throw new InvalidArgument("range", "'" + text + "' must start with an IPv4 or IPv6 address");
        }
        byte[] bytes = address.get().getAddress();
        int max = bytes.length * Byte.SIZE;
        int bits = slash < 0 ? max : length(text, text.substring(slash + 1), max);
        return new AddressRange(bytes, bits);
    }

    private static int length(String text, String digits, int max) {
        try {
            int bits = Integer.parseInt(digits);
            if (bits >= 0 && bits <= max) {
                return bits;
            }
        } catch (NumberFormatException e) {
            throw wrongLength(text, max);
        }
        throw wrongLength(text, max);
    }

    private static InvalidArgument wrongLength(String text, int max) {
        return new InvalidArgument("range", "prefix length must be between 0 and " + max + ", got '" + text + "'");
    }

    /** Returns whether the range contains the address. An address of the other IP family never matches. */
    public boolean contains(InetAddress address) {
        byte[] other = address.getAddress();
        if (other.length != first.length) {
            return false;
        }
        for (int bit = 0; bit < bits; bit++) {
            int mask = 0x80 >> bit % Byte.SIZE;
            if (((first[bit / Byte.SIZE] ^ other[bit / Byte.SIZE]) & mask) != 0) {
                return false;
            }
        }
        return true;
    }
}
