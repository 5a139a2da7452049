// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.sync;

import io.tagbahn.cli.console.StopSignal;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.cli.sync.ImportCommand.Product;
import io.tagbahn.concurrent.Progress;
import io.tagbahn.importer.remote.ClusterSource;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NotReady;
import io.tagbahn.net.BadPem;
import io.tagbahn.net.Pem;
import io.tagbahn.server.edge.http.LenientJson;
import io.tagbahn.text.Causes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/**
 * Fetches JSON from the registry that is being imported. To keep the credentials secret, it follows no redirect, and its
 * errors quote neither the URL as it was typed nor the body of an error response.
 */
final class SourceClient {

    static final int RESPONSE_BYTES_MAX = 64 << 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** A source that takes longer is reported, although its response is still awaited. */
    private static final Duration SLOW = Duration.ofSeconds(10);

    private static final String CHECK_SOURCE = "; check the network, and the source's health";

    /**
     * @param filtered whether Consul says that its ACLs have removed results
     * @param deniesByDefault whether Consul's ACLs hide whatever no policy allows
     */
    record Response(LenientJson document, boolean filtered, boolean deniesByDefault) {}

    private final Product kind;
    private final String base;
    private final HttpRequest.Builder requests = HttpRequest.newBuilder()
            .header("Accept", "application/json")
            .header("Tagbahn-Caller", ClusterSource.CALLER);
    private final HttpClient http;
    private final boolean hasCredentials;
    private final StopSignal stop;
    private final Progress progress;
    private final Consumer<String> warnings;

    /** @param credentials Consul's token, or Eureka's {@code USER:PASSWORD} */
    SourceClient(
            Product kind,
            String url,
            Optional<String> credentials,
            Optional<Path> authorities,
            StopSignal stop,
            Progress progress,
            Consumer<String> warnings) {
        this.kind = kind;
        this.stop = stop;
        this.progress = progress;
        this.warnings = warnings;
        this.hasCredentials = credentials.isPresent();
        URI uri = parse(url);
        String path = uri.getRawPath().replaceFirst(kind == Product.CONSUL ? "(/v1)?/*$" : "(/apps)?/*$", "");
        base = uri.getScheme() + "://" + uri.getHost() + (uri.getPort() < 0 ? "" : ":" + uri.getPort())
                + (path.isEmpty() && kind == Product.EUREKA ? "/eureka" : path);
        Optional.ofNullable(uri.getUserInfo()).ifPresent(this::authenticateBasic);
        credentials.ifPresent(kind == Product.CONSUL ? this::authenticateToken : this::authenticateBasic);
        HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
        authorities.map(SourceClient::trusting).ifPresent(builder::sslContext);
        http = builder.build();
    }

    private URI parse(String url) {
        try {
            URI uri = new URI(url).parseServerAuthority();
            if (url.matches("https?://[^?#]+") && uri.getHost() != null && uri.getPort() <= 65_535) {
                return uri;
            }
        } catch (URISyntaxException e) {
            // Its message quotes the URL.
        }
        throw new InvalidArgument("URL", "must be an HTTP or HTTPS URL without a query, such as " + kind.example());
    }

    private void authenticateBasic(String userAndPassword) {
        if (!userAndPassword.contains(":")) {
            throw new UsageError("the source's credentials must have the form USER:PASSWORD");
        }
        byte[] bytes = userAndPassword.getBytes(StandardCharsets.UTF_8);
        requests.setHeader("Authorization", "Basic " + Base64.getEncoder().encodeToString(bytes));
    }

    private void authenticateToken(String token) {
        if (!token.matches("[!-~]+")) {
            throw new UsageError("the source's token must be printable ASCII without spaces");
        }
        requests.setHeader("X-Consul-Token", token);
    }

    private static SSLContext trusting(Path authorities) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, Pem.trustManagers(Pem.certificates(authorities, "pass the CA's PEM file")), null);
            return context;
        } catch (BadPem | GeneralSecurityException | IOException e) {
            throw new InvalidArgument("--source-ca", Causes.describe(e));
        }
    }

    Product kind() {
        return kind;
    }

    boolean hasCredentials() {
        return hasCredentials;
    }

    /** Returns the source's URL without credentials. */
    String base() {
        return base;
    }

    /**
     * Returns the document at a path below the URL.
     *
     * @throws NotReady if the source is down, or the command was stopped
     * @throws UsageError if the URL or the credentials seem to be wrong
     * @throws InvalidArgument if the response is not JSON
     */
    Response get(String path) {
        progress.advance();
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        HttpResponse<Void> response =
                fetch(requests.copy().uri(URI.create(base + path)).build(), body);
        int status = response.statusCode();
        String answered = "answered GET " + path + " with status " + status;
        if (status == 403 && kind == Product.EUREKA) {
            throw unavailable(base + " " + answered + "; Eureka does so for up to five minutes after it starts."
                    + " If it lasts longer, check the credentials");
        }
        if (status == 401 || status == 403) {
            throw new UsageError(base + " " + answered + "; pass valid credentials with --credentials-file FILE");
        }
        if (status == 408 || status == 429 || status >= 500) {
            throw unavailable(base + " " + answered + CHECK_SOURCE);
        }
        if (status != 200) {
            throw unexpected(answered);
        }
        if (hasHeader(response, "X-Consul-KnownLeader", "false")) {
            throw unavailable(base + " has no leader, so its catalog may be out of date");
        }
        LenientJson document = LenientJson.parse(ByteBuffer.wrap(body.toByteArray()), RESPONSE_BYTES_MAX);
        if (document.isAbsent()) {
            throw unexpected("answered GET " + path + " with an empty document");
        }
        return new Response(
                document,
                hasHeader(response, "X-Consul-Results-Filtered-By-ACLs", "true"),
                hasHeader(response, "X-Consul-Default-ACL-Policy", "deny"));
    }

    private static boolean hasHeader(HttpResponse<?> response, String name, String value) {
        return response.headers().allValues(name).stream().anyMatch(value::equalsIgnoreCase);
    }

    /** Fills the body. Unlike the request's own timeout, the one used here also covers the body. */
    private HttpResponse<Void> fetch(HttpRequest request, ByteArrayOutputStream body) {
        CompletableFuture<Void> abandoned = new CompletableFuture<>();
        CompletableFuture<HttpResponse<Void>> response = http.sendAsync(
                request,
                BodyHandlers.ofByteArrayConsumer(chunk -> chunk.ifPresent(bytes -> {
                    if (bytes.length > RESPONSE_BYTES_MAX - body.size()) {
                        abandoned.complete(null);
                    } else {
                        body.writeBytes(bytes);
                    }
                })));
        try {
            CompletableFuture<Object> ended =
                    CompletableFuture.anyOf(response, abandoned).orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            stop.awaitOr(ended.copy().orTimeout(SLOW.toMillis(), TimeUnit.MILLISECONDS));
            stop.check();
            if (!ended.isDone()) {
                warnings.accept(base + " has not responded for " + UsageError.format(SLOW) + CHECK_SOURCE);
                stop.awaitOr(ended);
            }
            stop.check();
            if (abandoned.isDone()) {
                throw new UsageError(base + " sent a response of more than " + (RESPONSE_BYTES_MAX >> 20) + " MiB");
            }
            if (!response.isDone()) {
                throw unavailable(base + " did not respond within " + UsageError.format(TIMEOUT) + CHECK_SOURCE);
            }
            return response.join();
        } catch (CompletionException e) {
            throw failure(e.getCause() == null ? e : e.getCause());
        } finally {
            response.cancel(true);
        }
    }

    private RuntimeException failure(Throwable cause) {
        if (cause instanceof SSLException) {
            return new UsageError("TLS with " + base + " failed: " + Causes.reason(cause)
                    + "; check that the port uses TLS, and pass a private CA with --source-ca FILE");
        }
        return unavailable(
                cause instanceof ConnectException
                        ? "cannot connect to " + base + "; check the host and port, and that the source is running"
                        : "cannot read " + base + ": " + Causes.reason(cause) + CHECK_SOURCE);
    }

    private static NotReady unavailable(String message) {
        return new NotReady(message, Optional.empty());
    }

    /** Returns the error for a server that does not behave like this kind of registry. */
    UsageError unexpected(String what) {
        return new UsageError(
                base + " " + what + "; check --from and the URL, which should look like " + kind.example());
    }
}
