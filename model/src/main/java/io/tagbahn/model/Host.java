// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An IP address or host name in canonical form: IPv4 as a dotted quad, IPv6 as in RFC 5952 without brackets, a name in
 * lower case without a final dot.
 *
 * <p>An IPv4-mapped IPv6 address becomes the IPv4 address. A zone index ({@code %eth0}) is rejected because it is
 * meaningful on one machine only. This class never resolves names.
 */
public final class Host {

    private static final Pattern LABEL = Pattern.compile("[a-z0-9_]([a-z0-9_-]{0,61}[a-z0-9_])?");
    private static final Pattern WITH_PORT = Pattern.compile("([^:]+|\\[.*]):\\d+");
    /** Resolvers read a name such as {@code 0x0} as a number. */
    private static final Pattern ZERO = Pattern.compile("(?:0+|0x0*)(?:\\.(?:0+|0x0*)){0,3}");

    private static final int NAME_CHARS_MAX = 253;
    private static final int TEXT_CHARS_MAX = 300;

    private final String value;
    private final Optional<InetAddress> address;

    private Host(String value, Optional<InetAddress> address) {
        this.value = value;
        this.address = address;
    }

    /**
     * Parses an address or host name.
     *
     * @throws InvalidArgument with field {@code host} if the text is neither
     */
    public static Host parse(String text) {
        if (text.isEmpty() || text.length() > TEXT_CHARS_MAX) {
            throw new InvalidArgument(
                    "host", "must be an IPv4 or IPv6 address, or a host name of at most 253 characters");
        }
        if (text.contains("://")) {
            throw new InvalidArgument("host", "must be a host name or an IP address, without a scheme such as http://");
        }
        if (text.indexOf('/') >= 0) {
            throw new InvalidArgument(
                    "host", "must be a host name or an IP address, without a path or a prefix length");
        }
        if (text.indexOf(':') >= 0 && WITH_PORT.matcher(text).matches()) {
            throw new InvalidArgument("host", "must not include a port; give the port separately");
        }
        boolean bracketed = text.startsWith("[") && text.endsWith("]");
        String bare = bracketed ? text.substring(1, text.length() - 1) : text;
        if (bare.indexOf(':') >= 0) {
            return ofIpv6(bare);
        }
        if (bracketed) {
            throw new InvalidArgument("host", "only an IPv6 address may be in brackets");
        }
        int[] quad = dottedQuad(bare);
        return quad == null ? ofName(bare) : ofIpv4(bare, quad);
    }

    /**
     * Parses four dot-separated numbers of up to three digits without leading zeros; returns null for any other text.
     */
    private static int @Nullable [] dottedQuad(String text) {
        int[] parts = new int[4];
        int part = 0;
        int digits = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '.' && digits > 0 && part < 3) {
                part++;
                digits = 0;
            } else if (c >= '0' && c <= '9' && digits < 3 && (digits == 0 || parts[part] > 0)) {
                parts[part] = parts[part] * 10 + (c - '0');
                digits++;
            } else {
                return null;
            }
        }
        return part == 3 && digits > 0 ? parts : null;
    }

    private static Host ofIpv4(String text, int[] parts) {
        byte[] bytes = new byte[4];
        for (int i = 0; i < 4; i++) {
            if (parts[i] > 255) {
                throw new InvalidArgument("host", "invalid IPv4 address: each part must be between 0 and 255");
            }
            bytes[i] = (byte) parts[i];
        }
        return new Host(text, Optional.of(inetAddress(bytes)));
    }

    private static Host ofIpv6(String text) {
        if (text.indexOf('%') >= 0) {
            throw new InvalidArgument("host", "a zone index is meaningless on other machines; remove it");
        }
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c > 0x7F || (Character.digit(c, 16) < 0 && c != ':' && c != '.')) {
                throw new InvalidArgument("host", "invalid IPv6 address (give the port separately)");
            }
        }
        try {
            // getByName treats text with a colon as a literal address and never queries a resolver.
            return ofAddress(InetAddress.getByName(text).getAddress());
        } catch (UnknownHostException e) {
            throw new InvalidArgument("host", "invalid IPv6 address (give the port separately)");
        }
    }

    private static Host ofName(String text) {
        String name = (text.endsWith(".") ? text.substring(0, text.length() - 1) : text).toLowerCase(Locale.ROOT);
        if (name.length() > NAME_CHARS_MAX) {
            throw new InvalidArgument("host", "a host name must have at most " + NAME_CHARS_MAX + " characters");
        }
        String[] labels = name.split("\\.", -1);
        for (String label : labels) {
            if (!LABEL.matcher(label).matches()) {
                throw new InvalidArgument(
                        "host",
                        "invalid host name: use dot-separated labels of 1 to 63 letters, digits, "
                                + "'-' and '_' (write other scripts in xn-- form)");
            }
        }
        if (labels[labels.length - 1].chars().allMatch(c -> c >= '0' && c <= '9')) {
            throw new InvalidArgument("host", "is neither an IPv4 address nor a host name");
        }
        return new Host(name, Optional.empty());
    }

    /** Returns the host for an address of 4 or 16 bytes in network byte order. */
    public static Host ofAddress(byte[] bytes) {
        InetAddress address = inetAddress(bytes);
        String value = address instanceof Inet4Address ? address.getHostAddress() : rfc5952(address.getAddress());
        return new Host(value, Optional.of(address));
    }

    private static InetAddress inetAddress(byte[] bytes) {
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("an address must have 4 or 16 bytes, got " + bytes.length, e);
        }
    }

    private static String rfc5952(byte[] bytes) {
        int[] groups = new int[8];
        for (int i = 0; i < 8; i++) {
            groups[i] = (bytes[2 * i] & 0xFF) << 8 | (bytes[2 * i + 1] & 0xFF);
        }
        int zerosAt = -1;
        int zeros = 1; // a single zero group is not compressed
        for (int i = 0; i < 8; i++) {
            int run = 0;
            while (i + run < 8 && groups[i + run] == 0) {
                run++;
            }
            if (run > zeros) {
                zerosAt = i;
                zeros = run;
            }
        }
        StringBuilder text = new StringBuilder(39);
        for (int i = 0; i < 8; i++) {
            if (i == zerosAt) {
                text.append("::");
                i += zeros - 1;
            } else {
                if (!text.isEmpty() && text.charAt(text.length() - 1) != ':') {
                    text.append(':');
                }
                text.append(Integer.toHexString(groups[i]));
            }
        }
        return text.toString();
    }

    /** Returns the IP address, or empty if the host is a name. */
    public Optional<InetAddress> address() {
        return address;
    }

    /**
     * Returns whether this is {@code 0.0.0.0} or {@code ::}, in any spelling.
     *
     * @hidden
     */
    @Internal
    public boolean isWildcard() {
        return address.isPresent()
                ? address.get().isAnyLocalAddress()
                : ZERO.matcher(value).matches();
    }

    /**
     * Throws {@link InvalidArgument} for a field that would register a wildcard.
     *
     * @hidden
     */
    @Internal
    public void refuseWildcard(String field) {
        if (isWildcard()) {
            throw new InvalidArgument(
                    field,
                    value + " is an address to listen on, so each caller would connect to its own machine;"
                            + " register an address at which callers can reach the instance, or 127.0.0.1 if they run on its machine");
        }
    }

    /** Returns the canonical form, without brackets for IPv6. */
    @Override
    public String toString() {
        return value;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Host host && value.equals(host.value);
    }

    @Override
    public int hashCode() {
        return value.hashCode();
    }
}
