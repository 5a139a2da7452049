// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.client.calls.CallFailure;
import io.tagbahn.client.calls.HttpCaller;
import io.tagbahn.concurrent.Futures;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpCookie;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DataBufferFactory;
import org.springframework.core.io.buffer.DataBufferUtils;
import org.springframework.core.io.buffer.DefaultDataBufferFactory;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.ResponseCookie;
import org.springframework.http.client.reactive.AbstractClientHttpRequest;
import org.springframework.http.client.reactive.AbstractClientHttpResponse;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.http.client.reactive.ClientHttpRequest;
import org.springframework.http.client.reactive.ClientHttpResponse;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.SynchronousSink;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Sends the requests of a {@code WebClient} through an {@link HttpCaller}, as {@link TagbahnRequestFactory} does for the blocking clients. It
 * collects a request's body in memory, so that another provider can get it too. Cancelling the subscription abandons the call.
 *
 * <p>A call without a response fails with a {@code WebClientRequestException} whose cause is a {@link CallFailure}. Thread-safe.
 *
 * @since 0.10.0
 */
public final class TagbahnConnector implements ClientHttpConnector {

    private static final Logger log = LoggerFactory.getLogger(TagbahnConnector.class);
    private static final DataBufferFactory BUFFERS = DefaultDataBufferFactory.sharedInstance;

    private final HttpCaller caller;

    private TagbahnConnector(HttpCaller caller) {
        this.caller = Objects.requireNonNull(caller, "caller");
    }

    /** Creates a connector for a caller, which other clients may share and which the application closes. */
    public static TagbahnConnector of(HttpCaller caller) {
        return new TagbahnConnector(caller);
    }

    @Override
    public Mono<ClientHttpResponse> connect(
            HttpMethod method, URI uri, Function<? super ClientHttpRequest, Mono<Void>> writer) {
        return Mono.defer(() -> {
            Request request = new Request(method, uri);
            return writer.apply(request)
                    .then(Mono.defer(() -> subscribeTo(send(request))))
                    .map(response -> new Response(new CallerResponse(response, /* isBuffering= */ false), response));
        });
    }

    private CompletableFuture<HttpResponse<InputStream>> send(Request request) {
        HttpRequest outgoing = request.toJdkRequest();
        return TagbahnCalls.selectorOf(request.getAttributes())
                .map(selector -> caller.sendAsync(selector, outgoing, ReadAhead::new))
                .orElseGet(() -> caller.sendAsync(outgoing, ReadAhead::new));
    }

    /** A cancellation abandons the call, or closes the stream of a response that has arrived just before. */
    private static Mono<HttpResponse<InputStream>> subscribeTo(CompletableFuture<HttpResponse<InputStream>> call) {
        return Mono.create(sink -> {
            AtomicBoolean isCancelled = new AtomicBoolean();
            sink.onCancel(() -> {
                isCancelled.set(true);
                call.cancel(true);
            });
            var _ = call.whenComplete((response, error) -> {
                if (error == null && isCancelled.get()) {
                    new CallerResponse(response, /* isBuffering= */ false).close();
                } else if (error == null) {
                    sink.success(response);
                } else if (!isCancelled.get()) {
                    sink.error(Futures.cause(error));
                }
            });
        });
    }

    private static final class Request extends AbstractClientHttpRequest {
        private final HttpMethod method;
        private final URI uri;
        private final ByteArrayOutputStream body = new ByteArrayOutputStream();

        Request(HttpMethod method, URI uri) {
            this.method = method;
            this.uri = uri;
        }

        HttpRequest toJdkRequest() {
            HttpHeaders headers = new HttpHeaders();
            getHeaders().forEach((name, values) -> values.forEach(value -> headers.add(name, value)));
            if (!getCookies().isEmpty()) {
                headers.add(
                        HttpHeaders.COOKIE,
                        getCookies().values().stream()
                                .flatMap(List::stream)
                                .map(cookie -> cookie.getName() + "=" + cookie.getValue())
                                .collect(Collectors.joining("; ")));
            }
            return TagbahnCalls.toJdkRequest(method, uri, headers, body.toByteArray());
        }

        @Override
        public HttpMethod getMethod() {
            return method;
        }

        @Override
        public URI getURI() {
            return uri;
        }

        @Override
        @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // Spring's signature
        public <T> T getNativeRequest() {
            return (T) toJdkRequest();
        }

        @Override
        public DataBufferFactory bufferFactory() {
            return BUFFERS;
        }

        @Override
        public Mono<Void> writeWith(Publisher<? extends DataBuffer> buffers) {
            return doCommit(() -> Flux.from(buffers).doOnNext(this::append).then());
        }

        private void append(DataBuffer buffer) {
            byte[] bytes = new byte[buffer.readableByteCount()];
            buffer.read(bytes);
            DataBufferUtils.release(buffer);
            body.writeBytes(bytes);
        }

        @Override
        public Mono<Void> writeAndFlushWith(Publisher<? extends Publisher<? extends DataBuffer>> parts) {
            return writeWith(Flux.from(parts).concatMap(part -> part));
        }

        @Override
        public Mono<Void> setComplete() {
            return doCommit();
        }

        /** {@link #toJdkRequest} reads the headers. */
        @Override
        protected void applyHeaders() {}

        /** {@link #toJdkRequest} reads the cookies. */
        @Override
        protected void applyCookies() {}
    }

    private static final class Response extends AbstractClientHttpResponse {

        private static final int CHUNK_BYTES = 8_192;
        private static final Scheduler STREAM_READERS = Schedulers.fromExecutor(Thread::startVirtualThread);

        // HttpCookie does not know these attributes.
        private static final Pattern SAME_SITE = Pattern.compile("(?i);\\s*SameSite\\s*=\\s*(\\w+)");
        private static final Pattern PARTITIONED = Pattern.compile("(?i);\\s*Partitioned\\s*(;|$)");

        Response(CallerResponse response, HttpResponse<?> original) {
            super(response.getStatusCode(), response.getHeaders(), cookiesOf(original), buffersOf(response));
        }

        /** A cancellation closes the body, which fails a read that is waiting. Reactor would log that failure. */
        private static Flux<DataBuffer> buffersOf(CallerResponse response) {
            AtomicBoolean isCancelled = new AtomicBoolean();
            Flux<DataBuffer> buffers = Flux.generate(sink -> read(response, sink));
            return (response.isInMemory() ? buffers : buffers.subscribeOn(STREAM_READERS))
                    .onErrorComplete(_ -> isCancelled.get())
                    .doOnCancel(() -> isCancelled.set(true))
                    .doFinally(_ -> response.close());
        }

        private static void read(CallerResponse response, SynchronousSink<DataBuffer> sink) {
            try {
                byte[] chunk = new byte[CHUNK_BYTES];
                int length = response.getBody().read(chunk);
                if (length < 0) {
                    sink.complete();
                } else {
                    sink.next(BUFFERS.wrap(ByteBuffer.wrap(chunk, 0, length)));
                }
            } catch (IOException e) {
                sink.error(e);
            }
        }

        private static MultiValueMap<String, ResponseCookie> cookiesOf(HttpResponse<?> response) {
            MultiValueMap<String, ResponseCookie> cookies = new LinkedMultiValueMap<>();
            for (String header : response.headers().allValues(HttpHeaders.SET_COOKIE)) {
                try {
                    HttpCookie.parse(header).forEach(cookie -> cookies.add(cookie.getName(), toSpring(cookie, header)));
                } catch (IllegalArgumentException e) {
                    log.debug(
                            "ignoring a malformed cookie from {}",
                            response.uri().getAuthority());
                }
            }
            return cookies;
        }

        private static ResponseCookie toSpring(HttpCookie cookie, String header) {
            Matcher sameSite = SAME_SITE.matcher(header);
            return ResponseCookie.fromClientResponse(cookie.getName(), cookie.getValue())
                    .domain(cookie.getDomain())
                    .path(cookie.getPath())
                    .maxAge(cookie.getMaxAge())
                    .secure(cookie.getSecure())
                    .httpOnly(cookie.isHttpOnly())
                    .sameSite(sameSite.find() ? sameSite.group(1) : null)
                    .partitioned(PARTITIONED.matcher(header).find())
                    .build();
        }
    }
}
