// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer.kubernetes;

import io.fabric8.kubernetes.api.model.AuthInfo;
import io.fabric8.kubernetes.api.model.Cluster;
import io.fabric8.kubernetes.api.model.Config;
import io.fabric8.kubernetes.api.model.Context;
import io.fabric8.kubernetes.api.model.NamedAuthInfo;
import io.fabric8.kubernetes.api.model.NamedCluster;
import io.fabric8.kubernetes.api.model.NamedContext;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.TextFile;
import io.tagbahn.text.yaml.JsonText;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Applies the current context of a kubeconfig as kubectl does. No error quotes a value that may be secret. Responses are
 * never compressed, so {@code disable-compression} has nothing to turn off.
 */
final class Kubeconfig {

    private static final Pattern POSITION = Pattern.compile("(?m)^ in .*, (line \\d+, column \\d+):$");

    private final Path file;
    private final Map<String, String> variables;
    private final Consumer<String> warnings;
    private final Set<String> warned = new HashSet<>();

    /** @param warnings receives the fields that have no effect, and later the messages of a credential plugin */
    Kubeconfig(Path file, Map<String, String> variables, Consumer<String> warnings) {
        this.file = file;
        this.variables = variables;
        this.warnings = warnings;
    }

    /** Returns the value of a field. As in kubectl, an empty value counts as absent. */
    static Optional<String> text(@Nullable String value) {
        return Optional.ofNullable(value).filter(present -> !present.isEmpty());
    }

    /** Returns the items of a list, which may be absent or have empty items. */
    static <T> List<T> items(@Nullable List<T> list) {
        return Stream.ofNullable(list)
                .flatMap(List::stream)
                .filter(Objects::nonNull)
                .toList();
    }

    static <T> Optional<T> named(@Nullable List<T> list, Function<T, String> nameOf, @Nullable String name) {
        return items(list).stream()
                .filter(item -> name != null && name.equals(nameOf.apply(item)))
                .findFirst();
    }

    static InvalidArgument refusal(String field, String reason) {
        return new InvalidArgument("--kubeconfig", field + " " + reason);
    }

    /** @throws InvalidArgument if the file cannot be used */
    ApiServerConfig read() {
        Config root = parse(file);
        Context context = named(root.getContexts(), NamedContext::getName, root.getCurrentContext())
                .map(NamedContext::getContext)
                .orElseThrow(this::noContext);
        Cluster cluster = named(root.getClusters(), NamedCluster::getName, context.getCluster())
                .map(NamedCluster::getCluster)
                .orElseThrow(this::noContext);
        Optional<NamedAuthInfo> entry = named(root.getUsers(), NamedAuthInfo::getName, context.getUser());
        if (entry.isEmpty() && text(context.getUser()).isPresent()) {
            warnOnce(file + " does not define the user of its current context, so no credentials are sent");
        }
        AuthInfo user = entry.map(NamedAuthInfo::getUser).orElseGet(AuthInfo::new);
        warnOfUnknown(cluster.getAdditionalProperties());
        warnOfUnknown(user.getAdditionalProperties());

        Optional<PemSource> authority =
                pem("certificate-authority", cluster.getCertificateAuthority(), cluster.getCertificateAuthorityData());
        Optional<Credentials.KeyPair> keyPair = keyPair(user);
        boolean insecure = Boolean.TRUE.equals(cluster.getInsecureSkipTlsVerify());
        if (insecure && authority.isPresent()) {
            throw refusal(
                    "insecure-skip-tls-verify", "cannot be used with a certificate authority; remove one of them");
        }
        String address = text(cluster.getServer()).orElseThrow(this::noContext);
        boolean isLocal = Proxies.isLoopback(server(address, "http"))
                && text(cluster.getProxyUrl()).isEmpty();
        boolean needsTls = !isLocal && (keyPair.isPresent() || hasAuthorization(user));
        boolean prefersTls = needsTls || authority.isPresent() || keyPair.isPresent() || insecure;
        URI server = server(address, prefersTls ? "https" : "http");
        Credentials.Source credentials;
        if (needsTls && server.getScheme().equals("http")) {
            warnOnce(file + ": server does not start with https://, so no credentials are sent");
            credentials = patience -> new Credentials(Optional.empty(), Optional.empty());
        } else {
            credentials = credentials(context.getUser(), user, keyPair, cluster, authority);
        }
        return new ApiServerConfig(
                server,
                text(cluster.getProxyUrl())
                        .map(url -> Proxies.parse("proxy-url", url))
                        .or(() -> Proxies.of(server, variables)),
                authority,
                text(cluster.getTlsServerName()),
                insecure,
                impersonation(user),
                credentials,
                Optional.empty(),
                warnings);
    }

    private static boolean hasAuthorization(AuthInfo user) {
        return user.getExec() != null
                || user.getAuthProvider() != null
                || Stream.of(user.getToken(), user.getTokenFile(), user.getUsername())
                        .anyMatch(value -> text(value).isPresent());
    }

    static Config parse(Path file) {
        try {
            String text = TextFile.read(file, ApiServerConfig.FILE_BYTES_MAX).textWithLineFeeds();
            Object document = yaml().loadAll(JsonText.asYaml(text).orElse(text))
                    .iterator()
                    .next();
            return Objects.requireNonNull(new KubernetesSerialization().convertValue(document, Config.class));
        } catch (BadTextFile e) {
            throw new InvalidArgument(e.location(), e.reason());
        } catch (RuntimeException e) {
            // The parser's message may quote a secret.
            throw refusal(
                    file.toString(),
                    "is not a valid kubeconfig" + position(e) + "; check it with 'kubectl config view'");
        }
    }

    /** kubectl reads YAML 1.1, but leaves dates as text. */
    private static Yaml yaml() {
        LoaderOptions options = new LoaderOptions();
        options.setWarnOnDuplicateKeys(false);
        // A kubeconfig is trusted even to run commands, so its aliases need no limit.
        options.setMaxAliasesForCollections(Integer.MAX_VALUE);
        return new Yaml(new SafeConstructor(options) {
            {
                yamlConstructors.put(Tag.TIMESTAMP, new ConstructYamlStr());
            }
        });
    }

    /** Returns where the parser found a syntax error. Its message first gives the start of the enclosing construct. */
    private static String position(RuntimeException error) {
        return Stream.<Throwable>iterate(error, Objects::nonNull, Throwable::getCause)
                .map(cause -> POSITION.matcher(String.valueOf(cause.getMessage()))
                        .results()
                        .toList())
                .filter(marks -> !marks.isEmpty())
                .findFirst()
                .map(marks -> " at " + marks.get(marks.size() - 1).group(1))
                .orElse("");
    }

    private InvalidArgument noContext() {
        return refusal(file.toString(), "has no current context with a cluster; run 'kubectl config use-context'");
    }

    /** A reload that fails is retried, and must not repeat its warnings. */
    private void warnOnce(String message) {
        if (warned.add(message)) {
            warnings.accept(message);
        }
    }

    /** kubectl ignores such a field. */
    private void warnOfUnknown(Map<String, Object> fields) {
        fields.keySet().forEach(key -> warnOnce(file + ": the field " + key + " is unknown and has no effect"));
    }

    private static URI server(String text, String defaultScheme) {
        try {
            URI url = Urls.parse(text.strip(), defaultScheme);
            if (Urls.hasAddress(url) && Set.of("http", "https").contains(String.valueOf(url.getScheme()))) {
                return url;
            }
        } catch (URISyntaxException e) {
            // Its message quotes the URL.
        }
        throw refusal("server", "must be an HTTP or HTTPS URL, such as https://HOST:6443");
    }

    private Optional<PemSource> pem(String field, @Nullable String path, @Nullable String base64) {
        String dataField = field + "-data";
        Optional<String> data = text(base64);
        if (data.isEmpty()) {
            return text(path).map(name -> PemSource.file(file.resolveSibling(name)));
        }
        if (text(path).isPresent()) {
            warnOnce(file + ": " + field + " has no effect, because " + dataField + " is set too");
        }
        try {
            return Optional.of(PemSource.embedded(
                    dataField, Base64.getDecoder().decode(data.get().replaceAll("\\s", ""))));
        } catch (IllegalArgumentException e) {
            throw refusal(dataField, "must be a PEM file in Base64");
        }
    }

    private Optional<Credentials.KeyPair> keyPair(AuthInfo user) {
        return pem("client-certificate", user.getClientCertificate(), user.getClientCertificateData())
                .map(certificate -> new Credentials.KeyPair(
                        certificate,
                        pem("client-key", user.getClientKey(), user.getClientKeyData())
                                .orElseThrow(() ->
                                        refusal("client-certificate", "requires client-key or client-key-data"))));
    }

    private static List<Map.Entry<String, String>> impersonation(AuthInfo user) {
        List<Map.Entry<String, String>> headers = new ArrayList<>();
        text(user.getAsUid()).ifPresent(uid -> headers.add(Map.entry("Impersonate-Uid", uid)));
        items(user.getAsGroups()).forEach(group -> headers.add(Map.entry("Impersonate-Group", group)));
        if (user.getAsUserExtra() != null) {
            user.getAsUserExtra()
                    .forEach((key, values) -> items(values)
                            .forEach(value ->
                                    headers.add(Map.entry("Impersonate-Extra-" + ApiServer.encoded(key), value))));
        }
        if (!headers.isEmpty() && text(user.getAs()).isEmpty()) {
            throw refusal("as-uid, as-groups and as-user-extra", "require the field 'as'");
        }
        text(user.getAs()).ifPresent(name -> headers.add(Map.entry("Impersonate-User", name)));
        return headers;
    }

    /** As in kubectl, a plugin runs only if there are no other credentials. */
    private Credentials.Source credentials(
            String userName,
            AuthInfo user,
            Optional<Credentials.KeyPair> keyPair,
            Cluster cluster,
            Optional<PemSource> authority) {
        Optional<Path> tokenFile = text(user.getTokenFile()).map(file::resolveSibling);
        Optional<String> token = text(user.getToken());
        Optional<String> username = text(user.getUsername());
        if (username.isPresent() && (token.isPresent() || tokenFile.isPresent())) {
            throw refusal("username", "cannot be used with a token; remove one of them");
        }
        if (tokenFile.isPresent()) {
            TokenFile tokens = new TokenFile(tokenFile.get(), token, warnings);
            return patience -> Credentials.bearer(tokens.current(), keyPair);
        }
        if (token.isPresent()) {
            return patience -> Credentials.bearer(token.get(), keyPair);
        }
        if (username.isPresent()) {
            String secret = username.get() + ":" + text(user.getPassword()).orElse("");
            String header = "Basic " + Base64.getEncoder().encodeToString(secret.getBytes(StandardCharsets.UTF_8));
            return patience -> new Credentials(Optional.of(header), keyPair);
        }
        if (user.getAuthProvider() != null) {
            if (!"oidc".equals(user.getAuthProvider().getName())) {
                throw refusal("auth-provider", "must be oidc; use your cloud's credential plugin under 'exec'");
            }
            return new OidcTokens(
                    file,
                    userName,
                    authority,
                    variables,
                    warnings,
                    Optional.ofNullable(user.getAuthProvider().getConfig()).map(config -> config.get("id-token")),
                    keyPair);
        }
        if (user.getExec() != null && keyPair.isEmpty()) {
            warnOfUnknown(user.getExec().getAdditionalProperties());
            return new CredentialPlugin(
                    user.getExec(), CredentialPlugin.clusterInfo(cluster, authority), file, variables, warnings);
        }
        return patience -> new Credentials(Optional.empty(), keyPair);
    }
}
