// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer.kubernetes;

import io.tagbahn.importer.Origin;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.text.Sha256;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import tools.jackson.core.JacksonException;

/**
 * How to reach the API server. Nothing is guessed, so an importer never reads an unintended cluster.
 *
 * @param authority if empty, the public CAs are trusted
 * @param serverName the name that the server's certificate must have, if not its host
 * @param headers are sent with every request
 * @param account the UID of the pod's service account
 * @param warnings receives the failures to reload a file
 */
record ApiServerConfig(
        URI server,
        Optional<URI> proxy,
        Optional<PemSource> authority,
        Optional<String> serverName,
        boolean insecure,
        List<Map.Entry<String, String>> headers,
        Credentials.Source credentials,
        Optional<String> account,
        Consumer<String> warnings) {

    static final int FILE_BYTES_MAX = 3 << 20;

    private static final Path SERVICE_ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

    static ApiServerConfig ofPod(Map<String, String> variables, Consumer<String> warnings) {
        String host = variables.getOrDefault("KUBERNETES_SERVICE_HOST", "");
        if (host.isEmpty()) {
            throw new InvalidArgument("--kubeconfig", "is required outside a pod; pass a file such as ~/.kube/config");
        }
        Path token = SERVICE_ACCOUNT.resolve("token");
        if (!Files.isReadable(token)) {
            throw new InvalidArgument(
                    "--kubeconfig",
                    "is required, because " + token + " is missing; or set automountServiceAccountToken");
        }
        TokenFile tokens = new TokenFile(token, Optional.empty(), warnings);
        return new ApiServerConfig(
                URI.create("https://" + (host.contains(":") ? "[" + host + "]" : host) + ":"
                        + variables.getOrDefault("KUBERNETES_SERVICE_PORT", "443")),
                Optional.empty(),
                Optional.of(PemSource.file(SERVICE_ACCOUNT.resolve("ca.crt"))),
                Optional.empty(),
                false,
                List.of(),
                patience -> Credentials.bearer(tokens.current(), Optional.empty()),
                accountOf(tokens.current()),
                warnings);
    }

    /** Returns the UID in the claims of a service account's token. */
    static Optional<String> accountOf(String token) {
        String[] parts = token.split("\\.", -1);
        try {
            return parts.length != 3
                    ? Optional.empty()
                    : Optional.ofNullable(ApiServer.JSON
                            .readTree(Base64.getUrlDecoder().decode(parts[1]))
                            .at("/kubernetes.io/serviceaccount/uid")
                            .stringValue(null));
        } catch (JacksonException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Returns the server's URL, without credentials or a slash at its end. */
    String base() {
        return server.getScheme() + "://" + Urls.authority(server)
                + server.getRawPath().replaceFirst("/+$", "");
    }

    /**
     * Names the cluster. Its CA alone is not enough, because clusters can share one, and neither is its address, which is the
     * same inside most clusters. Earlier releases did use the CA alone.
     *
     * @param clusterUid the UID of the Service {@code default/kubernetes}, if the importer may read it
     */
    Origin origin(Optional<String> clusterUid, Set<String> namespaces) {
        String byAuthority =
                name(authority.map(PemSource::bytes).orElse((base() + "/").getBytes(StandardCharsets.UTF_8)));
        String byAccess = name(account.orElse(byAuthority + " " + base()));
        return clusterUid.isPresent()
                ? new Origin(name(clusterUid.get()), namespaces, Set.copyOf(List.of(byAuthority, byAccess)))
                : new Origin(byAccess, namespaces, Set.of(byAuthority));
    }

    private static String name(String identity) {
        return name(identity.getBytes(StandardCharsets.UTF_8));
    }

    private static String name(byte[] identity) {
        return "kubernetes-" + Sha256.of(identity).substring(0, 8);
    }
}
