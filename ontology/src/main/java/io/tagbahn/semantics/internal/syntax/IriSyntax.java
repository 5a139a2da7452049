// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.syntax;

import java.net.IDN;
import java.net.Inet6Address;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides which IRIs a stored document may resolve. These rules are part of the stored format: a stricter one would
 * refuse documents that are stored, and a looser one would store documents that the last release cannot read.
 */
final class IriSyntax {

    private static final Pattern SCHEME = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*+");
    private static final Pattern NO_HOST = Pattern.compile("([^@]*+@)?(:\\d*+)?");
    private static final Pattern FTP_PATH = Pattern.compile("[^;~]*+(;type=[aidAID])?");
    private static final Pattern NEWSGROUP = Pattern.compile("/[a-zA-Z][-\\w.+]*+(/\\d++)?");
    private static final Pattern ARTICLE_OR_GROUP = Pattern.compile("[^@]++@.*+|\\*|[a-zA-Z][-\\w.+]*+");
    private static final Pattern PORT = Pattern.compile("\\d*+");
    private static final Pattern FOUR_NUMBERS = Pattern.compile("\\d++(\\.\\d++){3}");
    private static final Pattern IPV4 = Pattern.compile("((25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)(\\.|$)){4}");
    private static final Pattern FUTURE_ADDRESS = Pattern.compile("v[0-9a-f]++\\.[-a-z0-9._~!$&'()*+,;=:]++");
    private static final Pattern DNS_NAME = Pattern.compile("(?:[\\w\\P{ASCII}-]++(?:\\.|$))++");
    private static final Pattern OUTER_DASH = Pattern.compile("(^|\\.)-|-(\\.|$)");
    private static final Pattern INTERNATIONAL = Pattern.compile("\\P{ASCII}|(^|\\.)[^.]{2}--");
    private static final Pattern ASCII_NAME = Pattern.compile("(?:[A-Za-z0-9-]++(?:\\.|$))++");

    private static final String UUID = "\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}";
    private static final Pattern UUID_SCHEME = Pattern.compile("uuid:.*+|urn:uuid:[^?#]++(\\?[+=][^#]*+)?(#.*+)?");
    private static final Pattern UUID_IRI =
            Pattern.compile("(?i)uuid:" + UUID + "|urn:uuid:" + UUID + "(\\?\\+[^#]++|\\?=[^#]++)?(#.*+)?");

    /** The characters that Unicode deprecates. */
    private static final String DEPRECATED =
            "\u0149\u0673\u0F77\u0F79\u17A3\u17A4\u206A\u206B\u206C\u206D\u206E\u206F\u2329\u232A";

    private IriSyntax() {}

    /** Returns whether the components of an absolute IRI are well-formed. */
    static boolean isValid(
            String scheme, @Nullable String authority, String path, @Nullable String query, @Nullable String fragment) {
        return SCHEME.matcher(scheme).matches()
                && (authority == null || isAuthority(authority))
                && isText(path)
                && (query == null || isText(query))
                && (fragment == null || isText(fragment));
    }

    /** Returns whether an IRI has the scheme of a UUID, but is not a valid one. */
    static boolean isFalseUuid(String iri) {
        return UUID_SCHEME.matcher(iri).matches() && !UUID_IRI.matcher(iri).matches();
    }

    /** Returns whether an IRI that is written with its scheme has exactly the components that the scheme needs. */
    static boolean suitsScheme(String scheme, @Nullable String authority, String path, @Nullable String query) {
        boolean hasHost = authority != null && !NO_HOST.matcher(authority).matches();
        String pathAndQuery = query == null ? path : path + "?" + query;
        return switch (scheme.toLowerCase(Locale.ROOT)) {
            case "http", "https" -> hasHost;
            case "ftp" -> hasHost && FTP_PATH.matcher(pathAndQuery).matches();
            case "nntp" -> hasHost && NEWSGROUP.matcher(pathAndQuery).matches();
            case "file" ->
                authority == null || authority.startsWith("[") || !(authority.contains("@") || authority.contains(":"));
            case "news" ->
                authority == null && ARTICLE_OR_GROUP.matcher(pathAndQuery).matches();
            case "urn" -> authority == null && !path.isEmpty();
            case "mailto" -> authority == null;
            default -> true;
        };
    }

    private static boolean isAuthority(String authority) {
        int hostStart = authority.indexOf('@') + 1;
        boolean isLiteral = authority.startsWith("[", hostStart);
        int colon = authority.indexOf(':', isLiteral ? authority.lastIndexOf(']') + 1 : hostStart);
        int hostEnd = colon < hostStart ? authority.length() : colon;
        String host = authority.substring(hostStart, hostEnd);
        return isText(authority.substring(0, hostStart))
                && (isLiteral ? isAddress(host) : isHostName(host))
                && PORT.matcher(authority.substring(Math.min(hostEnd + 1, authority.length())))
                        .matches();
    }

    private static boolean isAddress(String bracketed) {
        if (!bracketed.endsWith("]") || !bracketed.equals(bracketed.toLowerCase(Locale.ROOT))) {
            return false;
        }
        try {
            Inet6Address.ofLiteral(bracketed);
            return bracketed.indexOf('%') < 0;
        } catch (IllegalArgumentException e) {
            return FUTURE_ADDRESS
                    .matcher(bracketed)
                    .region(1, bracketed.length() - 1)
                    .matches();
        }
    }

    private static boolean isHostName(String host) {
        if (FOUR_NUMBERS.matcher(host).matches()) {
            return IPV4.matcher(host).matches();
        }
        if (!isText(host) || host.indexOf('@') >= 0) {
            return false;
        }
        if (DNS_NAME.matcher(host).matches() && OUTER_DASH.matcher(host).find()) {
            return false;
        }
        try {
            return !INTERNATIONAL.matcher(host).find()
                    || ASCII_NAME.matcher(IDN.toASCII(host)).matches();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    static boolean isText(String text) {
        for (int at = 0; at < text.length(); ) {
            int c = text.codePointAt(at);
            at += Character.charCount(c);
            boolean isAllowed = c == '%'
                    ? at + 1 < text.length()
                            && HexFormat.isHexDigit(text.charAt(at))
                            && HexFormat.isHexDigit(text.charAt(at + 1))
                    : c < 0x7F ? c > ' ' && "\"#<>[\\]^`{|}".indexOf(c) < 0 : isAllowedBeyondAscii(c);
            if (!isAllowed) {
                return false;
            }
        }
        return true;
    }

    private static boolean isAllowedBeyondAscii(int c) {
        boolean isDeprecated = DEPRECATED.indexOf(c) >= 0 || c == 0xE0001 || (c >= 0xE0020 && c <= 0xE007F);
        return !isDeprecated
                && !Character.isISOControl(c)
                && !Character.isWhitespace(c)
                && Character.getType(c) != Character.PRIVATE_USE;
    }
}
