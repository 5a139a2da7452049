// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.client.calls.HttpCaller;
import io.tagbahn.concurrent.Futures;
import java.io.ByteArrayOutputStream;
import java.net.HttpCookie;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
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
import org.springframework.http.HttpStatusCode;
import org.springframework.http.ResponseCookie;
import org.springframework.http.client.reactive.AbstractClientHttpRequest;
import org.springframework.http.client.reactive.AbstractClientHttpResponse;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.http.client.reactive.ClientHttpRequest;
import org.springframework.http.client.reactive.ClientHttpResponse;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;
import reactor.adapter.JdkFlowAdapter;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Converts between the reactive messages of Spring and those of an {@link HttpCaller}. */
final class CallerConnector implements ClientHttpConnector {

    private static final Logger log = LoggerFactory.getLogger(CallerConnector.class);
    private static final DataBufferFactory BUFFERS = DefaultDataBufferFactory.sharedInstance;
    private static final BodyHandler<ReadAhead.Body<Flux<ByteBuffer>>> BODY =
            ReadAhead.handler(() -> BodySubscribers.mapping(BodySubscribers.ofPublisher(), CallerConnector::toFlux));

    private final HttpCaller caller;

    CallerConnector(HttpCaller caller) {
        this.caller = caller;
    }

    private static Flux<ByteBuffer> toFlux(Flow.Publisher<List<ByteBuffer>> body) {
        return JdkFlowAdapter.flowPublisherToFlux(body).flatMapIterable(Function.identity(), 1);
    }

    @Override
    public Mono<ClientHttpResponse> connect(
            HttpMethod method, URI uri, Function<? super ClientHttpRequest, Mono<Void>> writer) {
        return Mono.defer(() -> {
            Request request = new Request(method, uri);
            return writer.apply(request)
                    .then(Mono.defer(() -> subscribeTo(send(request))))
                    .map(Response::new);
        });
    }

    private CompletableFuture<HttpResponse<ReadAhead.Body<Flux<ByteBuffer>>>> send(Request request) {
        HttpRequest outgoing = request.toJdkRequest();
        return TagbahnCalls.selectorOf(request.getAttributes())
                .map(selector -> caller.sendAsync(selector, outgoing, BODY))
                .orElseGet(() -> caller.sendAsync(outgoing, BODY));
    }

    /** A cancellation abandons the call, or closes the stream of a response that has arrived just before. */
    private static Mono<HttpResponse<ReadAhead.Body<Flux<ByteBuffer>>>> subscribeTo(
            CompletableFuture<HttpResponse<ReadAhead.Body<Flux<ByteBuffer>>>> call) {
        return Mono.create(sink -> {
            AtomicBoolean isCancelled = new AtomicBoolean();
            sink.onCancel(() -> {
                isCancelled.set(true);
                call.cancel(true);
            });
            var _ = call.whenComplete((response, error) -> {
                if (error == null && isCancelled.get()) {
                    response.body()
                            .rest()
                            .ifPresent(
                                    rest -> rest.onErrorComplete().subscribe().dispose());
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

        Response(HttpResponse<ReadAhead.Body<Flux<ByteBuffer>>> response) {
            super(
                    HttpStatusCode.valueOf(response.statusCode()),
                    TagbahnCalls.headersOf(response),
                    cookiesOf(response),
                    buffersOf(response.body()));
        }

        /** Subscribes to the rest at once, so that a cancellation during the start closes its connection. */
        private static Flux<DataBuffer> buffersOf(ReadAhead.Body<Flux<ByteBuffer>> body) {
            Flux<ByteBuffer> start = body.start().length == 0 ? Flux.empty() : Flux.just(ByteBuffer.wrap(body.start()));
            return body.rest()
                    .map(rest -> Flux.mergeSequential(List.of(start, rest), 2, 1))
                    .orElse(start)
                    .map(BUFFERS::wrap);
        }

        private static MultiValueMap<String, ResponseCookie> cookiesOf(HttpResponse<?> response) {
            MultiValueMap<String, ResponseCookie> cookies = new LinkedMultiValueMap<>();
            for (String header : response.headers().allValues(HttpHeaders.SET_COOKIE)) {
                try {
                    HttpCookie.parse(header).forEach(cookie -> cookies.add(cookie.getName(), toSpringCookie(cookie)));
                } catch (IllegalArgumentException e) {
                    log.debug(
                            "ignoring a malformed cookie from {}",
                            response.uri().getAuthority());
                }
            }
            return cookies;
        }

        private static ResponseCookie toSpringCookie(HttpCookie cookie) {
            return ResponseCookie.fromClientResponse(cookie.getName(), cookie.getValue())
                    .domain(cookie.getDomain())
                    .path(cookie.getPath())
                    .maxAge(cookie.getMaxAge())
                    .secure(cookie.getSecure())
                    .httpOnly(cookie.isHttpOnly())
                    .build();
        }
    }
}
