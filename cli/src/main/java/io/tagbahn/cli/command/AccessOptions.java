// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.HelpGroup;
import io.tagbahn.cli.console.HelpGroup.Section;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.TlsConfig;
import io.tagbahn.client.TokenSource;
import io.tagbahn.client.internal.config.ClientVariables;
import io.tagbahn.server.access.TokenText;
import io.tagbahn.text.Line;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The token and TLS options for connections to the registry. */
@HelpGroup(Section.SECURITY)
public final class AccessOptions {

    public static final String TOKEN = ClientVariables.TOKEN;
    public static final String TOKEN_FILE = ClientVariables.TOKEN_FILE;

    private static final Duration TLS_CONNECT_TIMEOUT = Duration.ofSeconds(5);

    /** The first handshake also loads the TLS classes, possibly on a busy machine. */
    private static final Duration HANDSHAKE_TIMEOUT_MIN = Duration.ofSeconds(5);

    private static final Duration HANDSHAKE_TIMEOUT_MAX = Duration.ofMinutes(1);

    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            description = "Authenticate with this token. It is visible in the process list, "
                    + "so prefer --token-file or TAGBAHN_TOKEN.")
    private @Nullable String token;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "Read the token from this file. Default: TAGBAHN_TOKEN_FILE.")
    private @Nullable Path tokenFile;

    @Option(
            names = "--tls",
            description =
                    "Use TLS and trust the public CAs. With --tls=false, send a token unencrypted even beyond loopback. "
                            + "Default: TAGBAHN_TLS.")
    private @Nullable Boolean tls;

    @Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            description = "Use TLS and trust the CAs in this PEM file. Default: TAGBAHN_TLS_CA.")
    private @Nullable Path authorities;

    @Option(
            names = "--tls-cert",
            paramLabel = "FILE",
            description = "Present this PEM client certificate. Requires --tls-key.")
    private @Nullable Path certificate;

    @Option(names = "--tls-key", paramLabel = "FILE", description = "Use this unencrypted PEM key for --tls-cert.")
    private @Nullable Path key;

    boolean isGiven() {
        return Stream.of(tls, token, tokenFile, authorities, certificate, key).anyMatch(Objects::nonNull);
    }

    /** Applies these options and their environment variables to a client configuration. */
    RegistryClientConfig apply(RegistryClientConfig config, Environment environment) {
        RegistryClientConfig applied = config;
        Optional<TokenSource> source = token(environment);
        if (source.isPresent()) {
            applied = applied.withToken(source.get());
        }
        Optional<TlsConfig> encrypted = tls(environment);
        if (encrypted.isEmpty()) {
            boolean isOff = Boolean.FALSE.equals(tls)
                    || ClientVariables.of(environment::variable).isTlsOff();
            return isOff ? applied.withTls(false) : applied;
        }
        return applied.withTls(encrypted.get())
                .withConnection(applied.connection()
                        .withConnectTimeout(TLS_CONNECT_TIMEOUT)
                        .withHandshakeTimeout(handshakeTimeout(applied)));
    }

    /** A handshake needs the node's attention, so it may take as long as a read. */
    private static Duration handshakeTimeout(RegistryClientConfig config) {
        Duration timeout = config.call().readTimeout();
        if (timeout.compareTo(HANDSHAKE_TIMEOUT_MIN) < 0) {
            return HANDSHAKE_TIMEOUT_MIN;
        }
        return timeout.compareTo(HANDSHAKE_TIMEOUT_MAX) > 0 ? HANDSHAKE_TIMEOUT_MAX : timeout;
    }

    /** Returns whether no registry will ever accept the token. That is never certain of a file, which may be replaced. */
    boolean hasMalformedToken(Environment environment) {
        return Optional.ofNullable(token)
                .or(() -> environment.variable(TOKEN).filter(any -> tokenFile == null))
                .map(Line::strip)
                .filter(text -> !text.isEmpty() && TokenText.read(text).isEmpty())
                .isPresent();
    }

    private Optional<TokenSource> token(Environment environment) {
        if (token != null && tokenFile != null) {
            throw new UsageError("--token and --token-file cannot be used together");
        }
        if (token != null) {
            return Optional.of(TokenSource.of(Line.strip(token)));
        }
        if (tokenFile != null) {
            return Optional.of(TokenSource.file(tokenFile));
        }
        return ClientVariables.of(environment::variable).token();
    }

    private Optional<TlsConfig> tls(Environment environment) {
        if ((certificate == null) != (key == null)) {
            throw new UsageError("--tls-cert and --tls-key must be given together");
        }
        ClientVariables variables = ClientVariables.of(environment::variable);
        if (!Boolean.TRUE.equals(tls) && authorities == null && certificate == null) {
            return variables.tls();
        }
        return Optional.of(new TlsConfig(
                Optional.ofNullable(authorities).or(variables::authorities),
                Optional.ofNullable(certificate),
                Optional.ofNullable(key)));
    }
}
