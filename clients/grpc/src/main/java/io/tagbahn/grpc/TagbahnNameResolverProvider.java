// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.grpc;

import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.Uri;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.InstanceWatch;
import io.tagbahn.client.internal.config.ClientVariables;
import io.tagbahn.client.internal.config.ClientVariables.Value;
import java.net.InetAddress;
import java.net.URI;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC name resolver provider for {@code tagbahn:///...} targets; see {@link TagbahnTarget}.
 *
 * <p>gRPC loads it automatically if this library is on the class path. It then takes each setting from a system
 * property, or else from an environment variable:
 *
 * <ul>
 *   <li>Registry address, unless the target names one: {@code tagbahn.registry} or {@code TAGBAHN_REGISTRY}; default
 *       127.0.0.1:21300.
 *   <li>Namespace, unless the target names one: {@code tagbahn.namespace} or {@code TAGBAHN_NAMESPACE}.
 *   <li>Token file: {@code tagbahn.token-file} or {@code TAGBAHN_TOKEN_FILE}.
 *   <li>TLS with a PEM file of trusted CAs: {@code tagbahn.tls-ca} or {@code TAGBAHN_TLS_CA}.
 *   <li>TLS with the JVM's trust store: {@code tagbahn.tls} or {@code TAGBAHN_TLS} set to {@code true}. Without TLS, a token is
 *       sent beyond loopback only if this is {@code false}.
 * </ul>
 *
 * <p>For other settings, register a provider with your own client:
 *
 * <pre>{@code
 * NameResolverRegistry.getDefaultRegistry().register(TagbahnNameResolverProvider.of(registry));
 * }</pre>
 */
public final class TagbahnNameResolverProvider extends NameResolverProvider {

    // Both are below DNS's 5, because gRPC gives targets without a scheme to the provider with the highest priority.
    private static final int PRIORITY_FOUND = 3;
    private static final int PRIORITY_GIVEN = 4;

    /** The variables that this library reads, and the system property that overrides each. */
    private static final Map<String, String> PROPERTIES = Map.of(
            ClientVariables.REGISTRY, "tagbahn.registry",
            ClientVariables.NAMESPACE, "tagbahn.namespace",
            ClientVariables.TOKEN_FILE, "tagbahn.token-file",
            ClientVariables.TLS_CA, "tagbahn.tls-ca",
            ClientVariables.TLS, "tagbahn.tls");

    private final Optional<RegistryClient> given;
    private final SharedRegistries shared;

    /** Used by gRPC's service loader. */
    public TagbahnNameResolverProvider() {
        this(Optional.empty());
    }

    private TagbahnNameResolverProvider(Optional<RegistryClient> given) {
        this.given = given;
        this.shared = new SharedRegistries(TagbahnNameResolverProvider::connect);
    }

    /**
     * Returns a provider that uses the given client. It rejects targets that name a registry.
     *
     * @param registry must stay open while the channels are in use; the caller closes it
     */
    public static TagbahnNameResolverProvider of(RegistryClient registry) {
        return new TagbahnNameResolverProvider(Optional.of(registry));
    }

    private static RegistryClient connect(String addresses) {
        return RegistryClient.connect(config(addresses, System.getenv()));
    }

    static RegistryClientConfig config(String addresses, Map<String, String> environment) {
        return RegistryClientConfig.of(new ClientVariables(name -> switch (name) {
            case ClientVariables.REGISTRY -> Optional.of(new Value("registries", addresses));
            // Unlike the command line, this library ignores every other word.
            case ClientVariables.TLS ->
                setting(name, environment).filter(value -> value.text().matches("(?i)true|false"));
            default -> setting(name, environment);
        }));
    }

    private static Optional<Value> setting(String variable, Map<String, String> environment) {
        String property = PROPERTIES.get(variable);
        if (property == null) {
            return Optional.empty();
        }
        return Optional.ofNullable(System.getProperty(property))
                .map(text -> new Value("the system property " + property, text))
                .or(() -> Optional.ofNullable(environment.get(variable)).map(text -> Value.ofVariable(variable, text)))
                .filter(value -> !value.text().isBlank());
    }

    private static String registryDefault() {
        return setting(ClientVariables.REGISTRY, System.getenv())
                .map(Value::text)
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

    /** @throws IllegalArgumentException if the target is invalid */
    @Override
    public @Nullable NameResolver newNameResolver(URI uri, NameResolver.Args args) {
        return TagbahnTarget.SCHEME.equals(uri.getScheme()) ? resolver(TagbahnTarget.parse(uri), args) : null;
    }

    /** Like {@link #newNameResolver(URI, NameResolver.Args)}, for gRPC's own URI class. */
    @Override
    public @Nullable NameResolver newNameResolver(Uri uri, NameResolver.Args args) {
        return newNameResolver(URI.create(uri.toString()), args);
    }

    private NameResolver resolver(TagbahnTarget target, NameResolver.Args args) {
        Addresses called =
                new Addresses(target.port(), ThreadLocalRandom.current().nextInt(), InetAddress::getAllByName);
        TagbahnSelection selection = args.getArg(TagbahnSelection.KEY);
        if (selection != null) {
            if (target.registry().isPresent() || !(target.hosts() instanceof CallTarget.Named)) {
                throw new IllegalArgumentException(
                        "the channel's selection determines the registry, the namespace and the instances;"
                                + " use the target tagbahn:///NAME");
            }
            TagbahnNameResolver.Loan loan = (hosts, listener) -> selection.watch(listener);
            return new TagbahnNameResolver(target, () -> loan, args, called);
        }
        if (given.isEmpty()) {
            String addresses =
                    target.registry().map(Objects::toString).orElseGet(TagbahnNameResolverProvider::registryDefault);
            return new TagbahnNameResolver(target, () -> shared.borrow(addresses), args, called);
        }
        if (target.registry().isPresent()) {
            throw new IllegalArgumentException(
                    "the target names the registry " + target.registry().get()
                            + ", but this provider has its own client; remove the address from the target");
        }
        RegistryClient client = given.get();
        TagbahnNameResolver.Loan loan = (hosts, listener) -> InstanceWatch.of(client, hosts, listener);
        return new TagbahnNameResolver(target, () -> loan, args, called);
    }
}
