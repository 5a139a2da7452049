// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.tagbahn.router.routes.Route;
import io.vertx.core.net.HostAndPort;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The validated target of a request line.
 *
 * @param authority present if the target was in absolute form; it selects a route and is never dialled
 * @param path normalized, so that routes and instances agree on what it means
 * @param sentPath as the client wrote it, which is what the instance gets
 * @param query with its question mark, or empty
 */
record RequestTarget(@Nullable HostAndPort authority, String path, String sentPath, String query) {

    /** The target of {@code OPTIONS *}, which is routed like the root. */
    static final RequestTarget ASTERISK = new RequestTarget(null, "/", "*", "");

    private static final Pattern ABSOLUTE = Pattern.compile("(?i)https?://([^/?]*)(.*)", Pattern.DOTALL);
    /** Includes the spellings that some servers decode to a dot segment. */
    private static final Pattern DOT_SEGMENT = Pattern.compile("(?i)(/|\\\\|%2f|%5c)\\.\\.?($|/|\\\\|;|%2f|%5c)");

    private static final Pattern PARAMETERS = Pattern.compile(";[^/]*");
    private static final Pattern SEPARATORS = Pattern.compile("(?i)(?:/|\\\\|%2f|%5c)++");

    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    /** @throws Refusal if the target is malformed or has a dot segment, which could escape a route's prefix */
    static RequestTarget parse(String target) {
        if (target.startsWith("/")) {
            return of(null, target);
        }
        Matcher absolute = ABSOLUTE.matcher(target);
        HostAndPort authority = absolute.matches() ? authority(absolute.group(1)) : null;
        if (authority == null) {
            throw new Refusal(400, "the request target must be a path or an http URL");
        }
        String rest = absolute.group(2);
        return of(authority, rest.startsWith("/") ? rest : "/" + rest);
    }

    /** Returns the target that an instance of the matching route gets. */
    String forwarded(Route route) {
        if (!route.stripPrefix() || route.prefix().isEmpty()) {
            return query.isEmpty() ? sentPath : sentPath + query;
        }
        // Normalization keeps every slash, so the prefix has the same number of segments in both spellings.
        int rest = 0;
        for (int slash = 0; slash >= 0 && rest >= 0; slash = route.prefix().indexOf('/', slash + 1)) {
            rest = sentPath.indexOf('/', rest + 1);
        }
        return (rest < 0 ? "/" : sentPath.substring(rest)) + query;
    }

    /** Returns the path as a lenient server reads it: without parameters, and with single, plain slashes. */
    String lenientPath() {
        boolean plain =
                !path.contains("//") && path.indexOf('%') < 0 && path.indexOf(';') < 0 && path.indexOf('\\') < 0;
        return plain
                ? path
                : SEPARATORS.matcher(PARAMETERS.matcher(path).replaceAll("")).replaceAll("/");
    }

    /** Parses {@code HOST[:PORT]}, or returns null if the text is something else. */
    static @Nullable HostAndPort authority(String text) {
        try {
            return text.isEmpty() ? null : HostAndPort.parseAuthority(text, -1);
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            return null;
        }
    }

    private static RequestTarget of(@Nullable HostAndPort authority, String target) {
        String ascii = ascii(target);
        int mark = ascii.indexOf('?');
        String sentPath = mark < 0 ? ascii : ascii.substring(0, mark);
        String path = decodeUnreserved(sentPath);
        if (path.indexOf('.') >= 0 && DOT_SEGMENT.matcher(path).find()) {
            throw new Refusal(400, "the path must not have . or .. segments");
        }
        return new RequestTarget(authority, path, sentPath, mark < 0 ? "" : ascii.substring(mark));
    }

    /** Percent-encodes the bytes above ASCII, which some clients send raw. */
    private static String ascii(String target) {
        StringBuilder encoded = null;
        for (int i = 0; i < target.length(); i++) {
            char c = target.charAt(i);
            if (c <= ' ' || c == 0x7f || c == '#' || c > 0xff) {
                throw new Refusal(400, "the request target has an illegal character at position " + i);
            }
            if (c > 0x7f) {
                encoded = encoded == null ? new StringBuilder(target.substring(0, i)) : encoded;
                encoded.append('%').append(HEX.toHexDigits((byte) c));
            } else if (encoded != null) {
                encoded.append(c);
            }
        }
        return encoded == null ? target : encoded.toString();
    }

    /** Decodes the escapes of letters, digits and {@code -._~} (RFC 3986, section 6.2.2.2). */
    private static String decodeUnreserved(String path) {
        if (path.indexOf('%') < 0) {
            return path;
        }
        StringBuilder decoded = new StringBuilder(path.length());
        int i = 0;
        while (i < path.length()) {
            char c = path.charAt(i++);
            if (c == '%') {
                if (i + 2 > path.length()
                        || !HexFormat.isHexDigit(path.charAt(i))
                        || !HexFormat.isHexDigit(path.charAt(i + 1))) {
                    throw new Refusal(400, "the path has a % that two hexadecimal digits do not follow");
                }
                char escaped = (char) HexFormat.fromHexDigits(path, i, i + 2);
                if (escaped < 0x80 && (Character.isLetterOrDigit(escaped) || "-._~".indexOf(escaped) >= 0)) {
                    c = escaped;
                    i += 2;
                }
            }
            decoded.append(c);
        }
        return decoded.toString();
    }
}
