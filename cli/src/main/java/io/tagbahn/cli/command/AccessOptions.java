// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.TlsConfig;
import io.tagbahn.client.TokenSource;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** What a command shows to the nodes that it asks, and what it believes of them. */
public final class AccessOptions {

    public static final String TOKEN = "TAGBAHN_TOKEN";
    public static final String TOKEN_FILE = "TAGBAHN_TOKEN_FILE";
    static final String TLS = "TAGBAHN_TLS";
    static final String TLS_CA = "TAGBAHN_TLS_CA";

    /** The first handshake of a process loads the classes that it needs, on a machine that may be busy. */
    private static final Duration HANDSHAKE_MAX = Duration.ofSeconds(5);

    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            description = "The token to show. Others on this machine may see it in the list of processes: rather use"
                    + " --token-file, or the environment variable TAGBAHN_TOKEN.")
    private @Nullable String token;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "Holds the token to show. Default: the environment variable TAGBAHN_TOKEN_FILE.")
    private @Nullable Path tokenFile;

    @Option(
            names = "--tls",
            description = "Encrypt, and believe certificates of public authorities. Default: the environment variable"
                    + " TAGBAHN_TLS, where it is 'true'.")
    private boolean tls;

    @Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            description = "Encrypt, and believe certificates that an authority in this file (PEM) vouches for. Default:"
                    + " the environment variable TAGBAHN_TLS_CA.")
    private @Nullable Path authorities;

    @Option(
            names = "--tls-cert",
            paramLabel = "FILE",
            description = "Certificate (PEM) to show to nodes that ask for one; with --tls-key.")
    private @Nullable Path certificate;

    @Option(names = "--tls-key", paramLabel = "FILE", description = "Its private key (PEM, PKCS #8).")
    private @Nullable Path key;

    /** The configuration with what these options and the environment say. */
    RegistryClientConfig apply(RegistryClientConfig config, Environment environment) {
        RegistryClientConfig applied = config;
        Optional<TokenSource> source = token(environment);
        if (source.isPresent()) {
            applied = applied.withToken(source.get());
        }
        Optional<TlsConfig> encrypted = tls(environment);
        return encrypted.isPresent()
                ? applied.withTls(encrypted.get())
                        .withConnection(applied.connection().withConnectTimeout(HANDSHAKE_MAX))
                : applied;
    }

    private Optional<TokenSource> token(Environment environment) {
        if (token != null && tokenFile != null) {
            throw new UsageError("--token and --token-file exclude each other");
        }
        if (token != null) {
            return Optional.of(TokenSource.of(token));
        }
        if (tokenFile != null) {
            return Optional.of(TokenSource.file(tokenFile));
        }
        return environment
                .variable(TOKEN)
                .map(TokenSource::of)
                .or(() -> environment.variable(TOKEN_FILE).map(text -> TokenSource.file(path(TOKEN_FILE, text))));
    }

    private Optional<TlsConfig> tls(Environment environment) {
        if ((certificate == null) != (key == null)) {
            throw new UsageError("--tls-cert and --tls-key are given together, or neither is");
        }
        Optional<Path> believed = Optional.ofNullable(authorities)
                .or(() -> environment.variable(TLS_CA).map(text -> path(TLS_CA, text)));
        boolean wanted = tls
                || certificate != null
                || believed.isPresent()
                || environment.variable(TLS).filter("true"::equals).isPresent();
        return wanted
                ? Optional.of(new TlsConfig(believed, Optional.ofNullable(certificate), Optional.ofNullable(key)))
                : Optional.empty();
    }

    private static Path path(String variable, String text) {
        try {
            return Path.of(text);
        } catch (InvalidPathException e) {
            throw new UsageError("the environment variable " + variable + " is no path: " + e.getReason());
        }
    }
}
