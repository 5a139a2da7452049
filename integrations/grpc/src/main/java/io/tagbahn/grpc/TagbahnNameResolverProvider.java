// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.grpc;

import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.Uri;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.TlsConfig;
import io.tagbahn.client.TokenSource;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * What gRPC resolves targets {@code tagbahn:///…} with; see {@link TagbahnTarget}.
 *
 * <p>Found by gRPC where this library is on the class path. Then the registry is the one of the target, or else of the
 * system property {@code tagbahn.registry}, of the environment variable {@code TAGBAHN_REGISTRY}, or at 127.0.0.1:21300, and
 * the token is in the file that {@code tagbahn.token-file} or {@code TAGBAHN_TOKEN_FILE} names. Connections are encrypted
 * where {@code tagbahn.tls-ca} or {@code TAGBAHN_TLS_CA} names a file of authorities, or {@code tagbahn.tls} or
 * {@code TAGBAHN_TLS} is {@code true}. To choose more, register one that has a client of yours:
 *
 * <pre>{@code
 * NameResolverRegistry.getDefaultRegistry().register(TagbahnNameResolverProvider.of(registry));
 * }</pre>
 */
public final class TagbahnNameResolverProvider extends NameResolverProvider {

    // Both below the 5 of DNS: gRPC gives targets without a scheme to the provider of the highest priority.
    private static final int PRIORITY_FOUND = 3;
    private static final int PRIORITY_GIVEN = 4;

    private final Optional<RegistryClient> given;
    private final SharedRegistries shared;

    /** For gRPC, which finds it by itself. */
    public TagbahnNameResolverProvider() {
        this(Optional.empty());
    }

    private TagbahnNameResolverProvider(Optional<RegistryClient> given) {
        this.given = given;
        this.shared = new SharedRegistries(TagbahnNameResolverProvider::connect);
    }

    /**
     * One that asks through this client; a target that names a registry is refused.
     *
     * @param registry stays open as long as the channels; closing it is left to the caller
     */
    public static TagbahnNameResolverProvider of(RegistryClient registry) {
        return new TagbahnNameResolverProvider(Optional.of(registry));
    }

    private static RegistryClient connect(String addresses) {
        return RegistryClient.connect(config(addresses, System.getenv()));
    }

    static RegistryClientConfig config(String addresses, Map<String, String> environment) {
        RegistryClientConfig config = RegistryClientConfig.defaults()
                .withRegistries(addresses)
                .withToken(setting("tagbahn.token-file", "TAGBAHN_TOKEN_FILE", environment)
                        .map(file -> TokenSource.file(Path.of(file)))
                        .orElse(TokenSource.NONE));
        return setting("tagbahn.tls-ca", "TAGBAHN_TLS_CA", environment)
                .map(file -> TlsConfig.trusting(Path.of(file)))
                .or(() -> setting("tagbahn.tls", "TAGBAHN_TLS", environment)
                        .filter(Boolean::parseBoolean)
                        .map(any -> TlsConfig.defaults()))
                .map(config::withTls)
                .orElse(config);
    }

    private static Optional<String> setting(String property, String variable, Map<String, String> environment) {
        return Optional.ofNullable(System.getProperty(property))
                .or(() -> Optional.ofNullable(environment.get(variable)))
                .filter(text -> !text.isBlank());
    }

    private static String registryDefault() {
        return setting("tagbahn.registry", "TAGBAHN_REGISTRY", System.getenv())
                .orElse(RegistryClientConfig.REGISTRY_DEFAULT.toString());
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    @Override
    protected int priority() {
        return given.isPresent() ? PRIORITY_GIVEN : PRIORITY_FOUND;
    }

    @Override
    public String getDefaultScheme() {
        return TagbahnTarget.SCHEME;
    }

    /** @throws IllegalArgumentException where the target is none, saying what is wrong */
    @Override
    public @Nullable NameResolver newNameResolver(URI uri, NameResolver.Args args) {
        return TagbahnTarget.SCHEME.equals(uri.getScheme()) ? resolver(TagbahnTarget.parse(uri), args) : null;
    }

    /** As above, where gRPC reads targets with its own class of URIs. */
    @Override
    public @Nullable NameResolver newNameResolver(Uri uri, NameResolver.Args args) {
        return newNameResolver(URI.create(uri.toString()), args);
    }

    private NameResolver resolver(TagbahnTarget target, NameResolver.Args args) {
        Addresses called =
                new Addresses(target.port(), ThreadLocalRandom.current().nextInt(), InetAddress::getAllByName);
        if (given.isEmpty()) {
            String addresses =
                    target.registry().map(Objects::toString).orElseGet(TagbahnNameResolverProvider::registryDefault);
            return new TagbahnNameResolver(target, () -> shared.borrow(addresses), args, called);
        }
        if (target.registry().isPresent()) {
            throw new IllegalArgumentException(
                    "the target names the registry " + target.registry().get() + ", and another one is configured");
        }
        RegistryClient client = given.get();
        return new TagbahnNameResolver(
                target,
                () -> new TagbahnNameResolver.Loan() {
                    @Override
                    public RegistryClient client() {
                        return client;
                    }

                    @Override
                    public void close() {
                        // opened and closed by the caller
                    }
                },
                args,
                called);
    }
}
