// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.config;

import io.tagbahn.model.Namespace;
import io.tagbahn.model.TokenRule;
import io.tagbahn.server.access.AccessMode;
import io.tagbahn.server.security.TlsFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The {@code access.*} and {@code tls.*} settings: authentication and encryption of clients. */
public final class AccessSettings {

    public static final Setting<Optional<AccessMode>> MODE = Setting.optional(
            "access.mode",
            Setting.Kind.TEXT,
            Setting.oneOf(List.of(AccessMode.values())),
            "`tokens` requires a token; `open` lets anyone read and write. Defaults to `open` on loopback,"
                    + " otherwise `tokens`, which needs TLS or `access.plain`. Same on all nodes.");

    public static final Setting<Boolean> ANONYMOUS = Setting.of(
            "access.anonymous",
            Setting.Kind.TEXT,
            "none",
            Setting.oneOf(List.of("none", "read")).andThen("read"::equals),
            "Permission of requests without a token: `none` or `read`. Same on all nodes.");

    public static final Setting<Optional<List<String>>> ANONYMOUS_NAMESPACES = Setting.optional(
            "access.anonymous-namespaces",
            Setting.Kind.TEXT,
            AccessSettings::namespaces,
            "Namespaces that `access.anonymous=read` covers besides `default`, separated by commas, or `*` for all. Same on all nodes.");

    public static final Setting<Boolean> PLAIN = Setting.flag(
            "access.plain", false, "Accepts unencrypted tokens beyond loopback, for example behind a TLS proxy.");

    public static final Setting<Integer> TOKENS = Setting.count(
            "access.tokens",
            10_000,
            16,
            100_000,
            "Stored tokens, including revoked ones. At the limit, revocations older than 90 days make room.");

    public static final Setting<Optional<Path>> TLS_CERT = Setting.optionalPath(
            "tls.cert", "PEM certificate chain. Enables TLS for Thrift and HTTP. Reloaded on change.");

    public static final Setting<Optional<Path>> TLS_KEY =
            Setting.optionalPath("tls.key", "Unencrypted PEM key for `tls.cert`; may be the same file.");

    public static final Setting<Optional<Path>> TLS_CLIENT_CA = Setting.optionalPath(
            "tls.client-ca", "PEM CA certificates. Clients must then present a certificate as well as their token.");

    static final List<Setting<?>> ALL =
            List.of(MODE, ANONYMOUS, ANONYMOUS_NAMESPACES, PLAIN, TOKENS, TLS_CERT, TLS_KEY, TLS_CLIENT_CA);

    private AccessSettings() {}

    static List<String> namespaces(String text) {
        List<String> names = Stream.of(text.split(",", -1)).map(String::strip).toList();
        if (names.size() >= TokenRule.NAMESPACES_MAX) {
            throw Setting.invalidValue("must list fewer than " + TokenRule.NAMESPACES_MAX + " namespaces");
        }
        for (String name : names) {
            if (!name.equals(TokenRule.ALL_NAMESPACES) && !Namespace.isLabel(name)) {
                throw Setting.invalidValue(
                        "a namespace must consist of lower-case letters, digits and inner hyphens, got '" + name + "'");
            }
        }
        return names;
    }

    /** Returns the namespaces besides the default one that requests without a token may read. */
    public static List<String> anonymousNamespaces(Settings settings) {
        Optional<List<String>> names = settings.get(ANONYMOUS_NAMESPACES);
        if (names.isPresent() && !settings.get(ANONYMOUS)) {
            throw settings.invalid(ANONYMOUS_NAMESPACES, "requires " + ANONYMOUS + "=read");
        }
        return names.orElse(List.of());
    }

    /** Returns empty if TLS is off. */
    public static Optional<TlsFiles> tls(Settings settings) {
        Optional<Path> certificate = settings.get(TLS_CERT);
        Optional<Path> key = settings.get(TLS_KEY);
        Optional<Path> clientCa = settings.get(TLS_CLIENT_CA);
        if (certificate.isPresent() != key.isPresent()) {
            throw settings.invalid(
                    certificate.isPresent() ? TLS_KEY : TLS_CERT,
                    TLS_CERT + " and " + TLS_KEY + " must be set together");
        }
        if (clientCa.isPresent() && certificate.isEmpty()) {
            throw settings.invalid(TLS_CLIENT_CA, "requires " + TLS_CERT + " and " + TLS_KEY);
        }
        return certificate.map(file -> new TlsFiles(file, key.orElseThrow(), clientCa));
    }
}
