// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer.kubernetes;

import io.netty.util.NetUtil;
import io.tagbahn.model.InvalidArgument;
import java.math.BigInteger;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Chooses a proxy from the environment by kubectl's rules: {@code HTTPS_PROXY}, {@code HTTP_PROXY} and {@code NO_PROXY}. */
final class Proxies {

    private Proxies() {}

    static boolean isLoopback(URI server) {
        return isListed(server, "localhost,127.0.0.0/8,::1");
    }

    private static boolean isListed(URI server, String entries) {
        String host = Urls.host(server).toLowerCase(Locale.ROOT);
        return Stream.of(entries.toLowerCase(Locale.ROOT).split(","))
                .anyMatch(entry -> matches(entry.strip(), host, Urls.port(server)));
    }

    static Optional<URI> of(URI server, Map<String, String> variables) {
        String name = server.getScheme().toUpperCase(Locale.ROOT) + "_PROXY";
        String proxy = variable(name, variables);
        if (proxy.isEmpty() || isLoopback(server) || isListed(server, variable("NO_PROXY", variables))) {
            return Optional.empty();
        }
        return Optional.of(parse(name, proxy));
    }

    /** @param field where the URL comes from */
    static URI parse(String field, String url) {
        boolean hasCredentials = url.contains("@");
        String hint = hasCredentials ? "; percent-encode characters such as / ? # % and spaces in the password" : "";
        URI proxy;
        try {
            proxy = Urls.parse(url, "http");
        } catch (URISyntaxException e) {
            throw new InvalidArgument(field, "must be a URL, such as http://HOST:3128" + hint);
        }
        if (!Urls.hasAddress(proxy)
                || (hasCredentials && Urls.userInfo(proxy).isEmpty())
                || !Set.of("http", "https", "socks5").contains(String.valueOf(proxy.getScheme()))) {
            throw new InvalidArgument(field, "must be a URL with a host and the scheme http, https or socks5" + hint);
        }
        if (proxy.getScheme().equals("socks5") && Urls.userInfo(proxy).isPresent()) {
            throw new InvalidArgument(field, "a SOCKS proxy with a password is not supported; use an HTTP proxy");
        }
        return proxy;
    }

    private static String variable(String name, Map<String, String> variables) {
        String value = variables.getOrDefault(name, "");
        return (value.isEmpty() ? variables.getOrDefault(name.toLowerCase(Locale.ROOT), "") : value).strip();
    }

    /** An entry is {@code *}, a network, an address, a domain, or a domain's subdomains if it starts with a dot. */
    private static boolean matches(String entry, String host, int port) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        if (entry.matches(".+/[0-9]{1,3}")) {
            int slash = entry.lastIndexOf('/');
            byte[] network = NetUtil.createByteArrayFromIpAddressString(entry.substring(0, slash));
            if (address == null || network == null || address.length != network.length) {
                return false;
            }
            int hostBits = Byte.SIZE * address.length - Integer.parseInt(entry.substring(slash + 1));
            return new BigInteger(1, address).xor(new BigInteger(1, network)).bitLength() <= hostBits;
        }
        String name = entry.replaceFirst(":" + port + "$", "").replaceAll("^\\*(?=\\.)|[\\[\\]]", "");
        return name.equals("*")
                || name.equals(host)
                || (address == null && !name.isEmpty() && host.endsWith(name.startsWith(".") ? name : "." + name));
    }
}
