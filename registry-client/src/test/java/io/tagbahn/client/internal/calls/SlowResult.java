// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

/** Reads a whole body, which returns its connection to the pool, but keeps the exchange from completing. */
final class SlowResult implements HttpResponse.BodySubscriber<Void> {
    final CompletableFuture<Void> read = new CompletableFuture<>();
    final CompletableFuture<Void> released = new CompletableFuture<>();

    @Override
    public CompletionStage<Void> getBody() {
        released.join();
        return read;
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
        subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {}

    @Override
    public void onError(Throwable cause) {
        read.completeExceptionally(cause);
    }

    @Override
    public void onComplete() {
        read.complete(null);
    }
}
