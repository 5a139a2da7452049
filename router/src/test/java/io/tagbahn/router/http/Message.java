// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A request or response, independent of the HTTP version. Text has one character per byte.
 *
 * @param start a method and a target, or a status with an optional reason
 * @param headers lines such as {@code Name: value}
 */
record Message(String start, List<String> headers, String body, List<String> trailers) {

    static Message of(String start, String... headers) {
        return new Message(start, List.of(headers), "", List.of());
    }

    static String name(String field) {
        return field.substring(0, field.indexOf(':')).toLowerCase(Locale.ROOT);
    }

    static String value(String field) {
        return field.substring(field.indexOf(':') + 1).strip();
    }

    Message with(String header) {
        return new Message(
                start, Stream.concat(headers.stream(), Stream.of(header)).toList(), body, trailers);
    }

    /** Returns a copy with a body and its length. */
    Message sized(String newBody) {
        return with("Content-Length: " + newBody.length()).streamed(newBody, List.of());
    }

    Message streamed(String newBody, List<String> newTrailers) {
        return new Message(start, headers, newBody, newTrailers);
    }

    Optional<String> header(String name) {
        return headers.stream()
                .filter(field -> name(field).equals(name))
                .map(Message::value)
                .reduce((one, other) -> one + ", " + other);
    }

    boolean isResponse() {
        return Character.isDigit(start.charAt(0));
    }

    boolean isInterim() {
        return start.startsWith("1");
    }

    boolean isEmpty() {
        return body.isEmpty() && trailers.isEmpty();
    }
}
