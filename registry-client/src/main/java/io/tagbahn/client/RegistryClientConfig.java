// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.annotation.Internal;
import io.tagbahn.client.internal.config.ClientVariables;
import io.tagbahn.client.internal.config.Ranges;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.Criticality;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The configuration of a {@link RegistryClient}. Immutable: start from {@link #defaults} or {@link #fromEnvironment},
 * and use the {@code with...} methods.
 *
 * @param registries 1 to 64 client addresses of registry nodes; any node can serve any request
 * @param caller the name in {@code tagbahn callers}; if empty, the first service that the client registers. Clients that
 *     are given the same name share a quota
 * @param token supplies the access token sent with every call
 * @param call timeouts and retries
 * @param lease registrations and leases
 * @param connection connections to the nodes
 * @param inference client-side inference
 * @param nodes node discovery and selection
 * @param kept the discovery cache
 * @param tls TLS settings; empty for plaintext connections, which carry a token only on loopback unless TLS is
 *     {@linkplain #withTls(boolean) turned off}
 * @param trace supplies the trace context of each call
 * @param namespace if empty, the token's namespace if it has exactly one, and otherwise {@code default}
 * @param fallback whether a lookup that finds nothing may be answered from the namespace's fallback list
 */
public record RegistryClientConfig(
        List<HostPort> registries,
        Optional<String> caller,
        TokenSource token,
        CallConfig call,
        LeaseConfig lease,
        ConnectionConfig connection,
        InferenceConfig inference,
        NodesConfig nodes,
        KeptConfig kept,
        Optional<TlsConfig> tls,
        TraceSource trace,
        Optional<Namespace> namespace,
        boolean fallback) {

    /** A local node's default address. */
    public static final HostPort REGISTRY_DEFAULT = ClientVariables.REGISTRY_DEFAULT;

    private static final int REGISTRIES_MAX = 64;

    /** @throws InvalidArgument if the caller name is invalid */
    public RegistryClientConfig {
        Objects.requireNonNull(token, "token");
        Objects.requireNonNull(call, "call");
        Objects.requireNonNull(lease, "lease");
        Objects.requireNonNull(connection, "connection");
        Objects.requireNonNull(inference, "inference");
        Objects.requireNonNull(nodes, "nodes");
        Objects.requireNonNull(kept, "kept");
        Objects.requireNonNull(trace, "trace");
        registries = List.copyOf(new LinkedHashSet<>(registries));
        Ranges.check("number of registries", registries.size(), 1, REGISTRIES_MAX);
        context(caller, Optional.empty(), Optional.empty(), namespace, fallback); // validates the name
    }

    /** Returns a configuration for {@link #REGISTRY_DEFAULT} with default settings, no token and no TLS. */
    public static RegistryClientConfig defaults() {
        return new RegistryClientConfig(
                List.of(REGISTRY_DEFAULT),
                Optional.empty(),
                TokenSource.NONE,
                CallConfig.defaults(),
                LeaseConfig.defaults(),
                ConnectionConfig.defaults(),
                InferenceConfig.defaults(),
                NodesConfig.defaults(),
                KeptConfig.defaults(),
                Optional.empty(),
                TraceSource.NONE,
                Optional.empty(),
                true);
    }

    /**
     * Returns the {@link #defaults} with the environment variables that the command line reads. A blank variable counts
     * as unset.
     *
     * <ul>
     *   <li>{@code TAGBAHN_REGISTRY}: comma-separated addresses of nodes.
     *   <li>{@code TAGBAHN_NAMESPACE}: the namespace.
     *   <li>{@code TAGBAHN_TOKEN}, or else {@code TAGBAHN_TOKEN_FILE}: the token, or a {@linkplain TokenSource#file file}
     *       that holds it.
     *   <li>{@code TAGBAHN_TLS_CA}: use TLS, and trust the CAs in this PEM file.
     *   <li>{@code TAGBAHN_TLS}: if {@code true}, use TLS and trust the JVM's CAs, unless {@code TAGBAHN_TLS_CA} is set.
     *       If {@code false}, {@linkplain #withTls(boolean) turn TLS off}.
     * </ul>
     *
     * @throws InvalidArgument if a value is invalid; the message names the variable
     * @throws java.io.UncheckedIOException if the token file cannot be read
     * @since 0.8.0
     */
    public static RegistryClientConfig fromEnvironment() {
        return of(ClientVariables.ofProcess());
    }

    /**
     * Returns the default configuration with all the variables applied.
     *
     * @hidden
     */
    @Internal
    public static RegistryClientConfig of(ClientVariables variables) {
        RegistryClientConfig config = defaults()
                .withRegistries(variables.registries())
                .withToken(variables.token().orElse(TokenSource.NONE));
        config = variables.namespace().map(config::withNamespace).orElse(config);
        return variables.tls().map(config::withTls).orElse(variables.isTlsOff() ? config.withTls(false) : config);
    }

    /**
     * Parses comma-separated addresses such as {@code node1:21300,node2:21300}.
     *
     * @throws InvalidArgument if an address is invalid
     */
    public static List<HostPort> parseRegistries(String... registries) {
        return ClientVariables.parseAddresses(registries);
    }

    /**
     * Returns the context of a new call.
     *
     * @hidden
     */
    @Internal
    public CallContext context(Optional<String> currentToken, Optional<String> traceParent) {
        return context(caller, currentToken, traceParent, namespace, fallback);
    }

    private static CallContext context(
            Optional<String> caller,
            Optional<String> token,
            Optional<String> traceParent,
            Optional<Namespace> namespace,
            boolean fallback) {
        return new CallContext(
                Optional.empty(),
                Criticality.NORMAL,
                caller,
                traceParent,
                token,
                0,
                Optional.empty(),
                namespace,
                fallback,
                false);
    }

    public RegistryClientConfig withRegistries(List<HostPort> newRegistries) {
        Builder copy = new Builder(this);
        copy.registries = newRegistries;
        return copy.build();
    }

    public RegistryClientConfig withRegistries(String... newRegistries) {
        try {
            return withRegistries(parseRegistries(newRegistries));
        } catch (InvalidArgument e) {
            throw e.within("registries");
        }
    }

    public RegistryClientConfig withCaller(String newCaller) {
        Builder copy = new Builder(this);
        copy.caller = Optional.of(newCaller);
        return copy.build();
    }

    /**
     * Returns a copy that sends this token with every call.
     *
     * @throws InvalidArgument if the token is malformed
     */
    public RegistryClientConfig withToken(String newToken) {
        return withToken(TokenSource.of(newToken));
    }

    public RegistryClientConfig withToken(TokenSource newToken) {
        Builder copy = new Builder(this);
        copy.token = newToken.withTlsOff(token.isTlsOff());
        return copy.build();
    }

    public RegistryClientConfig withCall(CallConfig newCall) {
        Builder copy = new Builder(this);
        copy.call = newCall;
        return copy.build();
    }

    public RegistryClientConfig withLease(LeaseConfig newLease) {
        Builder copy = new Builder(this);
        copy.lease = newLease;
        return copy.build();
    }

    public RegistryClientConfig withConnection(ConnectionConfig newConnection) {
        Builder copy = new Builder(this);
        copy.connection = newConnection;
        return copy.build();
    }

    public RegistryClientConfig withInference(InferenceConfig newInference) {
        Builder copy = new Builder(this);
        copy.inference = newInference;
        return copy.build();
    }

    public RegistryClientConfig withNodes(NodesConfig newNodes) {
        Builder copy = new Builder(this);
        copy.nodes = newNodes;
        return copy.build();
    }

    public RegistryClientConfig withKept(KeptConfig newKept) {
        Builder copy = new Builder(this);
        copy.kept = newKept;
        return copy.build();
    }

    /** Returns a copy that connects to the nodes with TLS. */
    public RegistryClientConfig withTls(TlsConfig newTls) {
        Builder copy = new Builder(this);
        copy.tls = Optional.of(newTls);
        return copy.build();
    }

    /**
     * Returns a copy with TLS turned on or off. If it is on and has no settings yet, the JVM's CAs are trusted.
     *
     * <p>Turning it off lets the client send its token unencrypted to any node. By default, it does so only on loopback, and treats
     * other nodes as unreachable.
     *
     * @since 0.9.0
     */
    public RegistryClientConfig withTls(boolean enabled) {
        Builder copy = new Builder(this);
        copy.tls = enabled ? Optional.of(tls.orElseGet(TlsConfig::defaults)) : Optional.empty();
        copy.token = token.withTlsOff(!enabled);
        return copy.build();
    }

    /** Returns a copy that propagates trace context from this source. */
    public RegistryClientConfig withTrace(TraceSource newTrace) {
        Builder copy = new Builder(this);
        copy.trace = newTrace;
        return copy.build();
    }

    /**
     * Returns a copy that registers and looks up in this namespace.
     *
     * @throws InvalidArgument if the name is not a lower-case DNS label
     */
    public RegistryClientConfig withNamespace(String newNamespace) {
        return withNamespace(new Namespace(newNamespace));
    }

    public RegistryClientConfig withNamespace(Namespace newNamespace) {
        Builder copy = new Builder(this);
        copy.namespace = Optional.of(newNamespace);
        return copy.build();
    }

    /** Returns a copy whose lookups and watches may (the default) or may not use the namespace's fallback list. */
    public RegistryClientConfig withFallback(boolean newFallback) {
        Builder copy = new Builder(this);
        copy.fallback = newFallback;
        return copy.build();
    }

    /** A mutable copy, so that a method names only the components that it changes. */
    private static final class Builder {
        List<HostPort> registries;
        Optional<String> caller;
        TokenSource token;
        CallConfig call;
        LeaseConfig lease;
        ConnectionConfig connection;
        InferenceConfig inference;
        NodesConfig nodes;
        KeptConfig kept;
        Optional<TlsConfig> tls;
        TraceSource trace;
        Optional<Namespace> namespace;
        boolean fallback;

        Builder(RegistryClientConfig original) {
            registries = original.registries;
            caller = original.caller;
            token = original.token;
            call = original.call;
            lease = original.lease;
            connection = original.connection;
            inference = original.inference;
            nodes = original.nodes;
            kept = original.kept;
            tls = original.tls;
            trace = original.trace;
            namespace = original.namespace;
            fallback = original.fallback;
        }

        RegistryClientConfig build() {
            return new RegistryClientConfig(
                    registries,
                    caller,
                    token,
                    call,
                    lease,
                    connection,
                    inference,
                    nodes,
                    kept,
                    tls,
                    trace,
                    namespace,
                    fallback);
        }
    }
}
