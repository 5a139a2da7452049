// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.client.calls.CallFailure;
import io.tagbahn.client.calls.HttpCaller;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Modifier;
import java.net.URI;
import java.net.http.HttpRequest;
import java.util.Map;
import java.util.Objects;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.AbstractClientHttpRequest;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpResponse;

/**
 * Sends the requests of a {@code RestClient} or a {@code RestTemplate} through an {@link HttpCaller}, whose timeout and rules for repeating a
 * request apply. Each request may {@linkplain TagbahnCalls#SELECTOR bring its own selector}, and its response has {@linkplain
 * TagbahnCalls#rowOf the provider's row}. The client's interceptors and observations run first, once for all attempts.
 *
 * <p>A call without a response throws a {@code ResourceAccessException} that has a {@link CallFailure} among its causes. Thread-safe.
 *
 * @since 0.10.0
 */
public final class TagbahnRequestFactory implements ClientHttpRequestFactory {

    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    private final HttpCaller caller;
    private final boolean isBuffering;

    private TagbahnRequestFactory(HttpCaller caller, boolean isBuffering) {
        this.caller = Objects.requireNonNull(caller, "caller");
        this.isBuffering = isBuffering;
    }

    /** Creates a factory for a caller, which other clients may share and which the application closes. */
    public static TagbahnRequestFactory of(HttpCaller caller) {
        return new TagbahnRequestFactory(caller, /* isBuffering= */ false);
    }

    /**
     * Returns a factory that keeps each response's whole body in memory, so that an interceptor can read it too. Use it in place of {@code
     * BufferingClientHttpRequestFactory}, which drops a request's selector and is therefore refused.
     */
    public TagbahnRequestFactory buffering() {
        return new TagbahnRequestFactory(caller, /* isBuffering= */ true);
    }

    @Override
    public ClientHttpRequest createRequest(URI uri, HttpMethod method) {
        return new Request(uri, method);
    }

    private final class Request extends AbstractClientHttpRequest {
        private final URI uri;
        private final HttpMethod method;
        private final ByteArrayOutputStream body = new ByteArrayOutputStream();
        private boolean wereAttributesUsed;

        Request(URI uri, HttpMethod method) {
            this.uri = uri;
            this.method = method;
        }

        @Override
        public URI getURI() {
            return uri;
        }

        @Override
        public HttpMethod getMethod() {
            return method;
        }

        @Override
        public Map<String, Object> getAttributes() {
            wereAttributesUsed = true;
            return super.getAttributes();
        }

        @Override
        protected OutputStream getBodyInternal(HttpHeaders headers) {
            return body;
        }

        @Override
        protected ClientHttpResponse executeInternal(HttpHeaders headers) throws IOException {
            if (!wereAttributesUsed && isWrapped()) {
                throw new IllegalStateException("TagbahnRequestFactory is wrapped in a factory that drops the"
                        + " attributes of a request, and with them its selector. Use TagbahnRequestFactory.buffering()"
                        + " in place of BufferingClientHttpRequestFactory or bufferContent");
            }
            HttpRequest outgoing = TagbahnCalls.toJdkRequest(method, uri, headers, body.toByteArray());
            try {
                return new CallerResponse(
                        TagbahnCalls.selectorOf(getAttributes())
                                .map(selector -> caller.send(selector, outgoing, ReadAhead::new))
                                .orElseGet(() -> caller.send(outgoing, ReadAhead::new)),
                        isBuffering);
            } catch (CallFailure e) {
                throw new IOException(e.getMessage(), e);
            }
        }

        /** Returns whether another request is executing this one. Only the stack tells a dropped selector from none. */
        private static boolean isWrapped() {
            return STACK.walk(frames -> frames.map(StackWalker.StackFrame::getDeclaringClass)
                    .filter(type -> type != Request.class && !Modifier.isAbstract(type.getModifiers()))
                    .limit(1)
                    .anyMatch(ClientHttpRequest.class::isAssignableFrom));
        }
    }
}
