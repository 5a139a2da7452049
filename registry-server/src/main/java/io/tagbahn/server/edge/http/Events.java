// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The source of an event stream.
 *
 * @param query identifies the query and its credentials; streams with equal values can share events
 * @param source serves all of those streams, and so does not know their callers
 * @param opening returns the source of one stream's first event, given the end of that stream
 */
public record Events(Object query, Source source, Function<CompletionStage<?>, Source> opening) {

    /** Fetches events by long polling. */
    @FunctionalInterface
    public interface Source {
        /**
         * Waits for the event after a token.
         *
         * @param token the previous event's token; for the first event, the client's resume token if it sent one
         * @param wait the maximum wait
         * @return fails with {@link io.tagbahn.model.RegistryException} to end the stream
         */
        CompletionStage<Event> next(Optional<String> token, Duration wait);
    }

    /**
     * The result of one poll.
     *
     * @param token resumes after this event
     * @param data empty if nothing changed
     */
    public record Event(String token, Optional<Data> data) {}

    /**
     * The payload of an event.
     *
     * @param key the cache key; equal keys must produce the same JSON
     * @param part writes the JSON
     */
    public record Data(Object key, Json.Part part) {}
}
