// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.client.calls.CallFailure;
import io.tagbahn.client.calls.HttpCaller;
import io.tagbahn.semantics.SparqlSelector;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscribers;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpRequest;
import org.springframework.http.HttpStatus;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;

/**
 * Sends the requests of a {@code RestClient} or a {@code RestTemplate} through an {@link HttpCaller}, whose timeout and rules for repeating a
 * request apply. Each request may {@linkplain TagbahnCalls#SELECTOR bring its own selector}, and its response has {@linkplain
 * TagbahnCalls#rowOf the provider's row}.
 *
 * <p><b>Add it last.</b> It sends the request itself, so later interceptors and the request factory are not used. A factory's own retries and
 * redirects could execute a POST twice.
 *
 * <p>A call without a response throws a {@code ResourceAccessException} that has a {@link CallFailure} among its causes. Thread-safe.
 *
 * @since 0.9.0
 */
public final class TagbahnInterceptor implements ClientHttpRequestInterceptor {

    private static final Logger log = LoggerFactory.getLogger(TagbahnInterceptor.class);
    private static final BodyHandler<ReadAhead.Body<InputStream>> BODY =
            ReadAhead.handler(BodySubscribers::ofInputStream);

    private final HttpCaller caller;

    private TagbahnInterceptor(HttpCaller caller) {
        this.caller = Objects.requireNonNull(caller, "caller");
    }

    /** Creates an interceptor for a caller, which other clients may share and which the application closes. */
    public static TagbahnInterceptor of(HttpCaller caller) {
        return new TagbahnInterceptor(caller);
    }

    @Override
    public ClientHttpResponse intercept(HttpRequest request, byte[] body, ClientHttpRequestExecution execution)
            throws IOException {
        Optional<SparqlSelector> selector = TagbahnCalls.selectorOf(request.getAttributes());
        var outgoing = TagbahnCalls.toJdkRequest(request.getMethod(), request.getURI(), request.getHeaders(), body);
        try {
            return new Response(
                    selector.isPresent() ? caller.send(selector.get(), outgoing, BODY) : caller.send(outgoing, BODY));
        } catch (CallFailure e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static final class Response implements ClientHttpResponse {
        private final HttpStatusCode status;
        private final HttpHeaders headers;
        private final InputStream body;

        Response(HttpResponse<ReadAhead.Body<InputStream>> response) {
            InputStream start = new ByteArrayInputStream(response.body().start());
            this.status = HttpStatusCode.valueOf(response.statusCode());
            this.headers = TagbahnCalls.headersOf(response);
            this.body = response.body()
                    .rest()
                    .<InputStream>map(rest -> new SequenceInputStream(start, rest))
                    .orElse(start);
        }

        @Override
        public HttpStatusCode getStatusCode() {
            return status;
        }

        @Override
        public String getStatusText() {
            return status instanceof HttpStatus known ? known.getReasonPhrase() : "";
        }

        @Override
        public HttpHeaders getHeaders() {
            return headers;
        }

        @Override
        public InputStream getBody() {
            return body;
        }

        @Override
        public void close() {
            try {
                body.close();
            } catch (IOException e) {
                log.debug("cannot close the body of a response", e);
            }
        }
    }
}
