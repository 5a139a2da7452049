// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Where the events of a stream come from: asked for the next one when the reader has taken the one before.
 *
 * @param question equal where streams may be told the same: what is asked for, and with which credentials
 */
public record Events(Object question, Source source) {

    /** Answers a question. */
    @FunctionalInterface
    public interface Source {
        /**
         * Waits for what comes behind a token.
         *
         * @param token of the event before; that of the first one is the reader's, if it has any
         * @param wait how long at most
         * @return fails with {@link io.tagbahn.model.RegistryException} where the stream is at its end
         */
        CompletionStage<Event> next(Optional<String> token, Duration wait);
    }

    /**
     * What has come.
     *
     * @param token to go on with
     * @param data absent where nothing has happened
     */
    public record Event(String token, Optional<Data> data) {}

    /**
     * What an event tells.
     *
     * @param told equal where what is written is the same
     * @param part writes it
     */
    public record Data(Object told, Json.Part part) {}
}
