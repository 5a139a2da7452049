// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValidationUtil;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.util.AsciiString;
import java.util.Map;

/** Builds the headers of a response. Only those that come from a route are validated; the others are constants. */
final class ResponseHeaders {

    private static final HttpHeadersFactory UNVALIDATED =
            DefaultHttpHeadersFactory.headersFactory().withValidation(false);

    private static final AsciiString CONTENT_TYPE_OPTIONS = AsciiString.cached("x-content-type-options");
    private static final AsciiString NOSNIFF = AsciiString.cached("nosniff");

    private ResponseHeaders() {}

    /**
     * @param contentType empty for none
     * @param ofRoute these replace the default headers of the same names
     * @throws IllegalArgumentException if a name or value could split the response
     */
    static HttpHeaders of(AsciiString date, String contentType, Map<String, String> ofRoute) {
        HttpHeaders headers = UNVALIDATED
                .newHeaders()
                .add(HttpHeaderNames.DATE, date)
                .add(CONTENT_TYPE_OPTIONS, NOSNIFF)
                .add(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE);
        if (!ofRoute.isEmpty()) {
            ofRoute.forEach((name, value) -> setValidated(headers, name, value));
        }
        if (contentType.equals(Json.TYPE)) {
            headers.set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_JSON);
        } else if (!contentType.isEmpty()) {
            setValidated(headers, HttpHeaderNames.CONTENT_TYPE, contentType);
        }
        return headers;
    }

    private static void setValidated(HttpHeaders headers, CharSequence name, String value) {
        if (name.isEmpty()
                || HttpHeaderValidationUtil.validateToken(name) >= 0
                || HttpHeaderValidationUtil.validateValidHeaderValue(value) >= 0) {
            throw new IllegalArgumentException("invalid response header " + name);
        }
        headers.set(name, value);
    }
}
