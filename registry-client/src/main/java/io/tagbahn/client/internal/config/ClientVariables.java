// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.config;

import io.tagbahn.client.TlsConfig;
import io.tagbahn.client.TokenSource;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.text.Line;
import java.io.UncheckedIOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the environment variables that say how to reach the registry. The command line, the gRPC library and
 * {@code RegistryClientConfig.fromEnvironment} share this class, so that they agree.
 *
 * <p>An invalid value causes an {@link InvalidArgument} that names its source.
 */
public final class ClientVariables {

    public static final String REGISTRY = "TAGBAHN_REGISTRY";
    public static final String NAMESPACE = "TAGBAHN_NAMESPACE";
    public static final String TOKEN = "TAGBAHN_TOKEN";
    public static final String TOKEN_FILE = "TAGBAHN_TOKEN_FILE";
    public static final String TLS = "TAGBAHN_TLS";
    public static final String TLS_CA = "TAGBAHN_TLS_CA";

    public static final HostPort REGISTRY_DEFAULT = HostPort.parse("127.0.0.1:21300");

    private static final Logger log = LoggerFactory.getLogger(ClientVariables.class);

    /** @param source where the text comes from, for error messages */
    public record Value(String source, String text) {

        public static Value ofVariable(String name, String text) {
            return new Value("the environment variable " + name, text);
        }
    }

    private final Function<String, Optional<Value>> values;

    /** @param values returns the value of a variable, or empty if it has none */
    public ClientVariables(Function<String, Optional<Value>> values) {
        this.values = values;
    }

    /** Ignores the spaces around a value, and treats a blank variable as unset. */
    public static ClientVariables of(Function<String, Optional<String>> variables) {
        return new ClientVariables(name -> variables
                .apply(name)
                .map(Line::strip)
                .filter(text -> !text.isEmpty())
                .map(text -> Value.ofVariable(name, text)));
    }

    public static ClientVariables ofProcess() {
        ClientVariables variables = of(name -> Optional.ofNullable(System.getenv(name)));
        if (System.getenv(NAMESPACE) != null && variables.namespace().isEmpty()) {
            log.warn(
                    "the environment variable {} is empty, so the client uses the token's only namespace, or 'default'",
                    NAMESPACE);
        }
        return variables;
    }

    public List<HostPort> registries() {
        return values.apply(REGISTRY)
                .map(value -> parseRegistries(value.source(), value.text()))
                .orElse(List.of(REGISTRY_DEFAULT));
    }

    public Optional<Namespace> namespace() {
        return read(NAMESPACE, Namespace::new);
    }

    /** @throws UncheckedIOException if the token file cannot be read */
    public Optional<TokenSource> token() {
        return read(TOKEN, TokenSource::of).or(() -> read(TOKEN_FILE, text -> TokenSource.file(Path.of(text))));
    }

    /** Returns empty for plaintext connections. A file of CAs turns TLS on, whatever {@link #TLS} says. */
    public Optional<TlsConfig> tls() {
        return read(TLS_CA, text -> TlsConfig.trusting(Path.of(text)))
                .or(() -> read(TLS, ClientVariables::isOn).filter(on -> on).map(on -> TlsConfig.defaults()));
    }

    /** Returns whether the user has turned TLS off explicitly. */
    public boolean isTlsOff() {
        return authorities().isEmpty() && !read(TLS, ClientVariables::isOn).orElse(true);
    }

    public Optional<Path> authorities() {
        return read(TLS_CA, Path::of);
    }

    /** Parses comma-separated addresses. */
    public static List<HostPort> parseAddresses(String... registries) {
        return Arrays.stream(registries)
                .flatMap(text -> Arrays.stream(text.split(",", -1)))
                .map(String::strip)
                .map(HostPort::parse)
                .toList();
    }

    /** @param source where the text comes from, for the error message */
    public static List<HostPort> parseRegistries(String source, String text) {
        if (text.contains("://")) {
            throw new InvalidArgument(
                    source,
                    "use HOST:PORT, without a scheme such as http://, and the node's Thrift port (21300 by default),"
                            + " not its HTTP port (8500 by default); got '" + text + "'");
        }
        try {
            return parseAddresses(text);
        } catch (InvalidArgument e) {
            throw new InvalidArgument(source, "'" + text + "': " + e.reason());
        }
    }

    /** Refuses other words, because taking one for "off" would send the token unencrypted. */
    private static boolean isOn(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on", "1" -> true;
            case "false", "no", "off", "0" -> false;
            default -> throw new InvalidArgument(TLS, "must be true or false, got '" + text + "'");
        };
    }

    private <T> Optional<T> read(String name, Function<String, T> parser) {
        return values.apply(name).map(value -> {
            try {
                return parser.apply(value.text());
            } catch (InvalidArgument e) {
                throw e.at(value.source());
            } catch (InvalidPathException e) {
                throw new InvalidArgument(value.source(), "is not a valid path: " + e.getReason());
            } catch (UncheckedIOException e) {
                throw new UncheckedIOException(
                        value.source() + ": " + e.getMessage(), Objects.requireNonNull(e.getCause()));
            }
        });
    }
}
