// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import java.io.ByteArrayOutputStream;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscriber;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the start of a response's body before the call ends, and streams the rest. The call's timeout thus covers an ordinary body, and
 * a provider that hangs after its headers counts as failed.
 *
 * @param <T> the type of the stream
 */
final class ReadAhead<T> implements BodySubscriber<ReadAhead.Body<T>> {

    /** @param rest empty if the start is the whole body */
    @SuppressWarnings("ArrayRecordComponent") // is never compared, and has one reader
    record Body<T>(byte[] start, Optional<T> rest) {}

    private static final int BYTES_MAX = 1 << 20;

    /** The media types whose parts the application expects as they arrive. */
    private static final Pattern STREAMING = Pattern.compile(
            "(text/event-stream|application/(x-ndjson|jsonl|json-seq|stream\\+))", Pattern.CASE_INSENSITIVE);

    private final Supplier<BodySubscriber<T>> streams;
    private final int bytesMax;
    private final CompletableFuture<Body<T>> body = new CompletableFuture<>();

    // The signals of a subscription are serial, so these need no lock.
    private final ByteArrayOutputStream start = new ByteArrayOutputStream();
    private Flow.@Nullable Subscription subscription;
    private @Nullable BodySubscriber<T> rest;

    private ReadAhead(Supplier<BodySubscriber<T>> streams, int bytesMax) {
        this.streams = streams;
        this.bytesMax = bytesMax;
    }

    /** @param streams creates a subscriber that gives its result without waiting for the body */
    static <T> BodyHandler<Body<T>> handler(Supplier<BodySubscriber<T>> streams) {
        return response -> {
            String type = response.headers().firstValue("Content-Type").orElse("");
            return new ReadAhead<>(streams, STREAMING.matcher(type).lookingAt() ? 0 : BYTES_MAX);
        };
    }

    @Override
    public CompletionStage<Body<T>> getBody() {
        return body;
    }

    @Override
    public void onSubscribe(Flow.Subscription given) {
        subscription = given;
        readOrStream();
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
        if (rest != null) {
            rest.onNext(buffers);
            return;
        }
        for (ByteBuffer buffer : buffers) {
            byte[] bytes = new byte[buffer.remaining()];
            buffer.get(bytes);
            start.writeBytes(bytes);
        }
        readOrStream();
    }

    private void readOrStream() {
        Flow.Subscription source = Objects.requireNonNull(subscription);
        if (start.size() < bytesMax) {
            source.request(1);
            return;
        }
        BodySubscriber<T> stream = streams.get();
        rest = stream;
        stream.onSubscribe(source);
        stream.getBody().thenAccept(opened -> body.complete(new Body<>(start.toByteArray(), Optional.of(opened))));
    }

    @Override
    public void onError(Throwable error) {
        if (rest == null) {
            body.completeExceptionally(error);
        } else {
            rest.onError(error);
        }
    }

    @Override
    public void onComplete() {
        if (rest == null) {
            body.complete(new Body<>(start.toByteArray(), Optional.empty()));
        } else {
            rest.onComplete();
        }
    }
}
