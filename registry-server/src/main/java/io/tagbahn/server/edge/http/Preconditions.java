// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.tagbahn.model.InvalidArgument;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The If-Match and If-None-Match headers of a request (RFC 9110, section 13). */
public final class Preconditions {

    private static final String ANY = "*";
    private static final Pattern ELEMENT = Pattern.compile("[ \t,]*+((?:W/)?\"[^\" \t]*+\")[ \t]*+(?:,[ \t,]*+|$)");

    private final Optional<List<String>> ifMatch;
    private final Optional<List<String>> ifNoneMatch;
    private final boolean acceptsGzip;

    private Preconditions(Optional<List<String>> ifMatch, Optional<List<String>> ifNoneMatch, boolean acceptsGzip) {
        this.ifMatch = ifMatch;
        this.ifNoneMatch = ifNoneMatch;
        this.acceptsGzip = acceptsGzip;
    }

    /** @throws InvalidArgument if a header is malformed, unless it can only save a download */
    public static Preconditions of(WebRequest request) {
        boolean reads = request.method().equals("GET") || request.method().equals("HEAD");
        return new Preconditions(
                request.header("if-match").map(text -> parse(text).orElseThrow(() -> malformed("if-match"))),
                request.header("if-none-match")
                        .map(text -> reads
                                ? parse(text).orElse(List.of())
                                : parse(text).orElseThrow(() -> malformed("if-none-match"))),
                Accepted.lists(request.header("accept-encoding").orElse(""), ResponseCompressor.GZIP));
    }

    private static InvalidArgument malformed(String header) {
        return new InvalidArgument(header, "must be * or a list of entity tags, each in double quotes as in ETag");
    }

    private static Optional<List<String>> parse(String text) {
        if (text.strip().equals(ANY)) {
            return Optional.of(List.of(ANY));
        }
        List<String> tags = new ArrayList<>();
        Matcher element = ELEMENT.matcher(text);
        int end = 0;
        while (element.region(end, text.length()).lookingAt()) {
            tags.add(element.group(1));
            end = element.end();
        }
        return end == text.length() && !tags.isEmpty() ? Optional.of(tags) : Optional.empty();
    }

    /** Returns true if the request has neither header. */
    public boolean isEmpty() {
        return ifMatch.isEmpty() && ifNoneMatch.isEmpty();
    }

    /**
     * Returns true if a write may proceed.
     *
     * @param current the strong entity tags of the resource's representations; empty if it does not exist
     */
    public boolean allowWrite(List<String> current) {
        return ifMatchHolds(current) && ifNoneMatchHolds(current);
    }

    /**
     * Returns the response to a GET: the given one, or 304 if the client already has it.
     *
     * @param full has a strong entity tag in its {@code etag} header
     * @throws Failed if If-Match is false
     */
    public WebResponse read(WebResponse full) {
        String tag = String.valueOf(full.headers().get("etag"));
        if (!ifMatchHolds(List.of(tag))) {
            throw new Failed("the current entity tag is " + tag);
        }
        if (ifNoneMatchHolds(List.of(tag))) {
            return full;
        }
        // A 304 has the ETag and Vary that the 200 would have (RFC 9110, section 15.4.5).
        Map<String, String> headers = new LinkedHashMap<>(ResponseCompressor.encodedHeaders(full, acceptsGzip));
        headers.remove("content-encoding");
        return new WebResponse(304, "", ByteBuffer.allocate(0), headers);
    }

    /** Compares strongly: a weak tag never matches. */
    private boolean ifMatchHolds(List<String> current) {
        return ifMatch.map(tags -> current.stream().anyMatch(tag -> tags.contains(ANY) || tags.contains(tag)))
                .orElse(true);
    }

    /** Compares weakly, because a proxy that compresses a response weakens its tag. */
    private boolean ifNoneMatchHolds(List<String> current) {
        return ifNoneMatch
                .map(tags -> current.stream()
                        .noneMatch(tag -> tags.contains(ANY) || tags.contains(tag) || tags.contains("W/" + tag)))
                .orElse(true);
    }

    /** Thrown if a precondition is false. It is sent as 412. */
    public static final class Failed extends RuntimeException {

        /** @param state describes the resource as it is now */
        public Failed(String state) {
            super("the condition in If-Match or If-None-Match is false: " + state, null, false, false);
        }
    }
}
