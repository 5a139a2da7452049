// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer.kubernetes;

import io.fabric8.kubernetes.api.model.AuthInfo;
import io.fabric8.kubernetes.api.model.AuthProviderConfig;
import io.fabric8.kubernetes.api.model.NamedAuthInfo;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.http.BasicBuilder;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.Interceptor;
import io.fabric8.kubernetes.client.internal.KubeConfigUtils;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import io.fabric8.kubernetes.client.utils.OpenIDConnectionUtils;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NotReady;
import io.tagbahn.text.Causes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** The {@code auth-provider} named {@code oidc}. As in kubectl, refreshing the token also updates the kubeconfig. */
final class OidcTokens implements Credentials.Source {

    private static final String AUTHORITY_DATA = "idp-certificate-authority-data";

    private final Path kubeconfig;
    private final String userName;
    private final Optional<PemSource> clusterAuthority;
    private final Map<String, String> variables;
    private final Consumer<String> warnings;
    private final Optional<Credentials.KeyPair> keyPair;
    private Optional<Credentials> cached;

    /** @param userName the user that the import started with; the file's current context may change later */
    OidcTokens(
            Path kubeconfig,
            String userName,
            Optional<PemSource> clusterAuthority,
            Map<String, String> variables,
            Consumer<String> warnings,
            Optional<String> idToken,
            Optional<Credentials.KeyPair> keyPair) {
        this.kubeconfig = kubeconfig;
        this.userName = userName;
        this.clusterAuthority = clusterAuthority;
        this.variables = variables;
        this.warnings = warnings;
        this.keyPair = keyPair;
        this.cached = idToken.map(token -> Credentials.bearer(token, keyPair));
    }

    @Override
    public synchronized Credentials current(Duration patience) throws InterruptedException {
        if (cached.isEmpty()) {
            cached = Optional.of(Credentials.bearer(refresh(patience), keyPair));
        }
        return cached.get();
    }

    private String refresh(Duration patience) throws InterruptedException {
        String reason = "there is none";
        try {
            Map<String, String> settings = settings(Kubeconfig.parse(kubeconfig).getUsers());
            settings.put(
                    AUTHORITY_DATA,
                    Kubeconfig.text(settings.get(AUTHORITY_DATA)).orElseGet(() -> authority(settings)));
            // The library puts the new tokens into this map. It gets none of the API server's settings.
            Map<String, String> tokens = new HashMap<>();
            Config config = Config.empty();
            config.setAuthProvider(new AuthProviderConfig(tokens, "oidc"));
            String token = OpenIDConnectionUtils.resolveOIDCTokenFromAuthConfig(config, settings, client(settings))
                    .whenComplete((idToken, failure) -> save(tokens))
                    .get(patience.toMillis(), TimeUnit.MILLISECONDS);
            if (token != null) {
                return token;
            }
        } catch (ExecutionException | TimeoutException | RuntimeException e) {
            reason = Causes.reason(e);
        }
        throw new NotReady(
                "cannot get an id-token for the auth-provider oidc: " + reason + "; log in again", Optional.empty());
    }

    /** As in kubectl, the environment chooses the issuer's proxy; {@code proxy-url} applies only to the API server. */
    private HttpClient.Builder client(Map<String, String> settings) {
        HttpClient.Builder client = new SecureRedirects().newBuilder();
        URI issuer = URI.create(settings.getOrDefault("idp-issuer-url", ""));
        if (issuer.getScheme() == null || issuer.getHost() == null) {
            return client; // the token in the file may still be valid
        }
        if (issuer.getScheme().equalsIgnoreCase("https")) {
            client.addOrReplaceInterceptor("https-only", new HttpsOnly());
        }
        Proxies.of(issuer, variables).ifPresent(proxy -> {
            if (!proxy.getScheme().equals("http")) {
                throw Kubeconfig.refusal(
                        "idp-issuer-url", "needs an http:// proxy; use one, or add the issuer to NO_PROXY");
            }
            client.proxyAddress(InetSocketAddress.createUnresolved(Urls.host(proxy), Urls.port(proxy)));
            HttpGet.proxyAuthorization(proxy).ifPresent(header -> client.proxyAuthorization(header.getValue()));
        });
        return client;
    }

    private Map<String, String> settings(List<NamedAuthInfo> users) {
        return Kubeconfig.named(users, NamedAuthInfo::getName, userName)
                .map(NamedAuthInfo::getUser)
                .map(AuthInfo::getAuthProvider)
                .map(AuthProviderConfig::getConfig)
                .orElseThrow(() -> Kubeconfig.refusal("auth-provider", "is not configured for the user " + userName));
    }

    /** Returns the issuer's CA in Base64. An empty value makes the library trust the public CAs. */
    private String authority(Map<String, String> settings) {
        return Kubeconfig.text(settings.get("idp-certificate-authority"))
                .map(name -> PemSource.file(kubeconfig.resolveSibling(name)))
                .or(() -> clusterAuthority)
                .map(pem -> Base64.getEncoder().encodeToString(pem.bytes()))
                .orElse("");
    }

    private void save(Map<String, String> tokens) {
        // If the issuer sends no new refresh token, the old one stays valid.
        tokens.values().removeIf(token -> Kubeconfig.text(token).isEmpty());
        if (tokens.isEmpty()) {
            return;
        }
        try {
            var document = Kubeconfig.parse(kubeconfig);
            settings(document.getUsers()).putAll(tokens);
            KubeConfigUtils.persistKubeConfigIntoFile(document, kubeconfig.toFile());
        } catch (IOException | InvalidArgument e) {
            warnings.accept("cannot save the refreshed tokens in " + kubeconfig + ": " + Causes.reason(e));
        }
    }

    @Override
    public synchronized boolean rejected(Credentials credentials) {
        cached = cached.filter(current -> !current.equals(credentials));
        return true;
    }

    /** Follows redirects, except from HTTPS to HTTP. */
    private static final class SecureRedirects extends JdkHttpClientFactory {
        @Override
        protected void additionalConfig(java.net.http.HttpClient.Builder builder) {
            builder.followRedirects(java.net.http.HttpClient.Redirect.NORMAL);
        }
    }

    /** Refuses an unencrypted endpoint that the issuer names. */
    private static final class HttpsOnly implements Interceptor {
        @Override
        public void before(BasicBuilder builder, HttpRequest request, RequestTags tags) {
            if (!"https".equalsIgnoreCase(request.uri().getScheme())) {
                throw Kubeconfig.refusal(
                        "idp-issuer-url",
                        "names a token endpoint without HTTPS, where others on the network could read the refresh token;"
                                + " correct the issuer, or give its URL with http://");
            }
        }
    }
}
