// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.client.ProviderRow;
import io.tagbahn.client.calls.HttpCaller;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.net.http.HttpResponse;
import java.util.Locale;
import java.util.Set;
import java.util.zip.GZIPInputStream;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.client.ClientHttpResponse;

/**
 * The response of an {@link HttpCaller}, as Spring's clients get it. Its body is decompressed, and the row from the query takes the place of
 * any that the provider has sent. It has one reader, but any thread may close it.
 */
final class CallerResponse implements ClientHttpResponse {

    private static final Logger log = LoggerFactory.getLogger(CallerResponse.class);
    private static final Set<String> CODINGS = Set.of("gzip", "x-gzip", "deflate");
    private static final Set<String> ABOUT_THE_CODING = Set.of("content-encoding", "content-length");

    private final HttpStatusCode status;
    private final HttpHeaders headers = new HttpHeaders();
    private final InputStream received;
    private final boolean isBuffering;

    /** The content coding that is still to be undone. */
    private @Nullable String coding;

    private volatile InputStream body;
    private byte @Nullable [] buffered;

    /** @param isBuffering whether each {@link #getBody} starts at the first byte */
    CallerResponse(HttpResponse<InputStream> response, boolean isBuffering) {
        this.status = HttpStatusCode.valueOf(response.statusCode());
        this.received = response.body();
        this.body = received;
        this.isBuffering = isBuffering;
        String stated = String.join(",", response.headers().allValues(HttpHeaders.CONTENT_ENCODING))
                .toLowerCase(Locale.ROOT);
        // A range of the compressed bytes cannot be decompressed.
        this.coding = CODINGS.contains(stated) && status != HttpStatus.PARTIAL_CONTENT ? stated : null;
        response.headers().map().forEach((name, values) -> {
            boolean isOutdated = coding != null && ABOUT_THE_CODING.contains(name.toLowerCase(Locale.ROOT));
            if (!isOutdated && !name.equalsIgnoreCase(ProviderRow.HEADER)) {
                values.forEach(value -> headers.add(name, value));
            }
        });
        String row = HttpCaller.rowOf(response).toQueryString();
        if (!row.isEmpty()) {
            headers.set(ProviderRow.HEADER, row);
        }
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

    /** Returns whether the whole body has arrived, so that reading it does not block. */
    boolean isInMemory() {
        return received instanceof ByteArrayInputStream;
    }

    @Override
    public InputStream getBody() throws IOException {
        if (coding != null) {
            body = decompress(coding);
            coding = null;
        }
        if (isBuffering && buffered == null) {
            buffered = body.readAllBytes();
        }
        return buffered == null ? body : new ByteArrayInputStream(buffered);
    }

    /** A response without a body, such as that to a HEAD request, may also state a coding. */
    private InputStream decompress(String format) throws IOException {
        PushbackInputStream compressed = new PushbackInputStream(received);
        int first = compressed.read();
        if (first < 0) {
            return received;
        }
        compressed.unread(first);
        return format.equals("deflate") ? new InflaterInputStream(compressed) : new GZIPInputStream(compressed);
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
