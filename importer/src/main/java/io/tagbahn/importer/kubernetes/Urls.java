// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer.kubernetes;

import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The parts of a URL's authority. {@link URI} has none for a host name with an underscore, which kubectl accepts. */
final class Urls {

    private static final Pattern AUTHORITY =
            Pattern.compile("(?:(?<user>[^@]*)@)?(?<host>[\\w.-]+|\\[[^]]+])(?::(?<port>0*\\d{1,5})?)?");

    private static final Pattern CREDENTIALS = Pattern.compile("\\w+://[^/?#]*(?=@)");

    private Urls() {}

    /** Parses a URL whose scheme is optional. As in kubectl, the credentials end at the authority's last {@code @}. */
    static URI parse(String text, String defaultScheme) throws URISyntaxException {
        String url = text.contains("://") ? text : defaultScheme + "://" + text;
        Matcher credentials = CREDENTIALS.matcher(url);
        return new URI(
                credentials.lookingAt()
                        ? credentials.group().replace("@", "%40") + url.substring(credentials.end())
                        : url);
    }

    /** Returns true if the URL has a host, and no port or a valid one. The other methods require that. */
    static boolean hasAddress(URI url) {
        return matcher(url).matches() && port(url) <= 65_535;
    }

    private static Matcher matcher(URI url) {
        return AUTHORITY.matcher(Objects.requireNonNullElse(url.getRawAuthority(), ""));
    }

    private static Optional<String> part(URI url, String name) {
        Matcher parts = matcher(url);
        return parts.matches() ? Optional.ofNullable(parts.group(name)) : Optional.empty();
    }

    /** Returns the host without the brackets of an IPv6 address. */
    static String host(URI url) {
        return part(url, "host").orElseThrow().replaceAll("[\\[\\]]", "");
    }

    static int port(URI url) {
        return part(url, "port")
                .map(Integer::parseInt)
                .orElse(Map.of("https", 443, "socks5", 1080).getOrDefault(String.valueOf(url.getScheme()), 80));
    }

    /** Returns the host and port as the URL has them, without credentials. */
    static String authority(URI url) {
        return part(url, "host").orElseThrow()
                + part(url, "port").map(port -> ":" + Integer.parseInt(port)).orElse("");
    }

    /** Returns the host and port, even if the URL leaves the port out. */
    static String address(URI url) {
        return part(url, "host").orElseThrow() + ":" + port(url);
    }

    /** Returns the decoded user and password. */
    static Optional<String> userInfo(URI url) {
        return part(url, "user").map(text -> URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8));
    }
}
