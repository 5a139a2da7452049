// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpResponse.ResponseInfo;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the start of a response's body before the call ends, and streams the rest. The call's timeout thus covers an ordinary body, and
 * a provider that hangs after its headers counts as failed.
 */
final class ReadAhead implements BodySubscriber<InputStream> {

    private static final int BYTES_MAX = 1 << 20;

    /** The media types whose parts the application expects as they arrive. */
    private static final Pattern STREAMING = Pattern.compile(
            "(text/event-stream|application/(x-ndjson|jsonl|json-seq|stream\\+))", Pattern.CASE_INSENSITIVE);

    private final int bytesMax;
    private final CompletableFuture<InputStream> body = new CompletableFuture<>();

    // The signals of a subscription are serial, so these need no lock.
    private final ByteArrayOutputStream start = new ByteArrayOutputStream();
    private Flow.@Nullable Subscription subscription;
    private @Nullable BodySubscriber<InputStream> rest;

    ReadAhead(ResponseInfo response) {
        String type = response.headers().firstValue("Content-Type").orElse("");
        this.bytesMax = STREAMING.matcher(type).lookingAt() ? 0 : BYTES_MAX;
    }

    @Override
    public CompletionStage<InputStream> getBody() {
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
        BodySubscriber<InputStream> stream = BodySubscribers.ofInputStream();
        rest = stream;
        stream.onSubscribe(source);
        stream.getBody().thenAccept(opened -> body.complete(afterStart(opened)));
    }

    private InputStream afterStart(InputStream opened) {
        return new SequenceInputStream(new ByteArrayInputStream(start.toByteArray()), opened) {
            // Unlike the inherited method, this is safe while another thread reads.
            @Override
            public void close() throws IOException {
                opened.close();
            }
        };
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
            body.complete(new ByteArrayInputStream(start.toByteArray()));
        } else {
            rest.onComplete();
        }
    }
}
