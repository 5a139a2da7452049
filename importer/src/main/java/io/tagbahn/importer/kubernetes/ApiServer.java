// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer.kubernetes;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.RegistryException;
import io.tagbahn.text.Causes;
import io.tagbahn.text.Durations;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.json.JsonMapper;

/** Sends requests to the API server, and words each failure with its cause and the next step. Thread-safe. */
final class ApiServer implements AutoCloseable {

    private static final int DOCUMENT_BYTES_MAX = 128 << 20;

    static final JsonMapper JSON = new JsonMapper(JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxDocumentLength(DOCUMENT_BYTES_MAX)
                    .build())
            .build());

    /** A request that timed out gets twice as long the next time, up to this multiple, because the server may just be slow. */
    private static final int PATIENCE_FACTOR_MAX = 4;

    /** A response that keeps trickling in may take this multiple of the patience. */
    private static final int TRICKLE_FACTOR_MAX = 10;

    private static final int ERROR_BYTES_MAX = 4 << 10;

    /** As in kubectl, a request that the server asks to be repeated is repeated this often. */
    private static final int RETRIES_MAX = 10;

    private static final Duration RETRY_AFTER_DEFAULT = Duration.ofSeconds(1);

    /** The waits of one request add up to at most this, which is shorter than the watchdog's limits. */
    private static final Duration RETRY_WAITS_MAX = Duration.ofMinutes(1);

    /** Reads a successful response. */
    interface Reader<T> {
        T read(HttpResponse response, HttpGet request) throws IOException;
    }

    /** The server has responded, but not with what was asked for. */
    static final class Refusal extends Exception {
        private static final long serialVersionUID = 1L;

        final int status;

        /** Present if the server asks for the request to be repeated. */
        private final transient Optional<Duration> retryAfter;

        Refusal(int status, String explanation, Optional<Duration> retryAfter) {
            super("status " + status + (explanation.isEmpty() ? "" : " (" + explanation + ")"));
            this.status = status;
            this.retryAfter = status == 429
                    ? Optional.of(retryAfter.orElse(RETRY_AFTER_DEFAULT))
                    : retryAfter.filter(wait -> status >= 500);
        }
    }

    /** The settings that one request uses together. */
    private record Access(ApiServerConfig config, ApiServerTls tls) {

        Access(ApiServerConfig config) {
            this(config, new ApiServerTls(config));
        }
    }

    private volatile Access access;
    private final Duration patience;
    private final Map<String, Integer> patienceFactors = new ConcurrentHashMap<>();
    private final Set<HttpGet> open = ConcurrentHashMap.newKeySet();

    /** @param patience how long the server may be silent when a response is due */
    ApiServer(ApiServerConfig config, Duration patience) {
        this.access = new Access(config);
        this.patience = patience;
    }

    /**
     * Replaces the configuration. Open requests keep the previous one.
     *
     * @throws RegistryException if its credentials or certificates are unusable; the previous one then stays in use
     */
    void use(ApiServerConfig config) throws InterruptedException {
        Access next = new Access(config);
        next.tls().sockets(config.credentials().current(patience));
        access = next;
    }

    Duration patience() {
        return patience;
    }

    static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /**
     * @param kind is the same for requests that take about equally long
     * @param target the path and query
     * @throws RegistryException if there is no response, or the credentials are rejected
     */
    <T> T get(String kind, String target, Reader<T> reader) throws Refusal, InterruptedException {
        Duration left = RETRY_WAITS_MAX;
        for (int retries = 0; ; retries++) {
            try {
                return getOnce(kind, target, reader);
            } catch (Refusal refusal) {
                Duration wait = refusal.retryAfter.orElseThrow(() -> refusal);
                left = left.minus(wait);
                if (retries == RETRIES_MAX || left.isNegative()) {
                    throw refusal;
                }
                Thread.sleep(wait.toMillis());
            }
        }
    }

    private <T> T getOnce(String kind, String target, Reader<T> reader) throws Refusal, InterruptedException {
        Access used = access;
        ApiServerConfig config = used.config();
        int factor = patienceFactors.getOrDefault(kind, 1);
        Duration allowed = patience.multipliedBy(factor);
        for (boolean isRetry = false; ; isRetry = true) {
            Credentials credentials = config.credentials().current(patience);
            HttpGet request = new HttpGet(config, allowed);
            open.add(request);
            CompletableFuture<Boolean> overdue = new CompletableFuture<Boolean>()
                    .completeOnTimeout(true, allowed.toMillis() * TRICKLE_FACTOR_MAX, TimeUnit.MILLISECONDS);
            CompletionStage<Boolean> ended = overdue;
            ended.thenRun(request::close); // when the request is complete or overdue
            try {
                long startNanos = System.nanoTime();
                HttpResponse response = request.send(
                        target, headers(config, credentials), used.tls().sockets(credentials));
                if (System.nanoTime() - startNanos < patience.toNanos()) {
                    patienceFactors.remove(kind);
                }
                if (response.status() == 200) {
                    return read(reader, response, request);
                }
                if (response.status() != 401) {
                    throw new Refusal(response.status(), explanation(response), response.retryAfter());
                }
                if (!config.credentials().rejected(credentials) || isRetry) {
                    throw new InvalidArgument(
                            "Kubernetes",
                            "the credentials were rejected by " + config.base()
                                    + " (status 401); replace the token or the client certificate, which may have expired");
                }
            } catch (IOException e) {
                if (e instanceof SocketTimeoutException || overdue.isDone()) {
                    patienceFactors.put(kind, Math.min(2 * factor, PATIENCE_FACTOR_MAX));
                    throw unreachable(
                            "no complete response within "
                                    + Durations.format(
                                            overdue.isDone() ? allowed.multipliedBy(TRICKLE_FACTOR_MAX) : allowed),
                            "check the network and the server's load, and that no proxy buffers responses");
                }
                throw describe(e);
            } finally {
                overdue.complete(false);
                open.remove(request);
            }
        }
    }

    private static <T> T read(Reader<T> reader, HttpResponse response, HttpGet request) throws IOException {
        try {
            return reader.read(response, request);
        } catch (JacksonIOException e) {
            throw e.getCause();
        } catch (JacksonException e) {
            throw new ProtocolException("the response is not Kubernetes's JSON, or is too large");
        }
    }

    private static List<Map.Entry<String, String>> headers(ApiServerConfig config, Credentials credentials) {
        List<Map.Entry<String, String>> headers = new ArrayList<>(config.headers());
        headers.addAll(List.of(Map.entry("Accept", "application/json"), Map.entry("User-Agent", "tagbahn-import")));
        credentials.authorization().ifPresent(value -> headers.add(Map.entry("Authorization", value)));
        return headers;
    }

    /** Returns the message of a Status object. Other bodies are not quoted, because a proxy may echo the credentials. */
    private static String explanation(HttpResponse response) {
        try {
            return JSON.readTree(response.readNBytes(ERROR_BYTES_MAX))
                    .path("message")
                    .asString("")
                    .replaceAll("\\p{Cc}", " ");
        } catch (IOException | JacksonException e) {
            return "";
        }
    }

    private RegistryException describe(IOException error) {
        if (error.getCause() instanceof CertificateException invalid) {
            String reason = Causes.reason(invalid);
            return reason.contains("PKIX")
                    ? unreachable(
                            "its certificate has expired or was not issued by a trusted CA (" + reason + ")",
                            "check certificate-authority in the kubeconfig")
                    : unreachable(
                            "its certificate was refused: " + reason,
                            "set tls-server-name in the kubeconfig to a name that it has");
        }
        if (error instanceof SSLException) {
            return unreachable(
                    "TLS failed: " + Causes.reason(error), "check that the port uses TLS, and the client certificate");
        }
        if (error instanceof ProtocolException) {
            return unreachable(Causes.reason(error), "check that the URL leads to an API server, and its scheme");
        }
        return unreachable(
                Causes.reason(error),
                "check the address, and that the "
                        + (access.config().proxy().isPresent()
                                ? "proxy lets the importer through"
                                : "API server is running"));
    }

    NotReady unreachable(String cause, String nextStep) {
        return new NotReady("cannot read Kubernetes at " + where() + ": " + cause + "; " + nextStep, Optional.empty());
    }

    private String where() {
        ApiServerConfig config = access.config();
        return config.base()
                + config.proxy()
                        .map(proxy -> " through the proxy " + Urls.authority(proxy))
                        .orElse("");
    }

    /** Ends the open requests. */
    @Override
    public void close() {
        open.forEach(HttpGet::close);
    }
}
