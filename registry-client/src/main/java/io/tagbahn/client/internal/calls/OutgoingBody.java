// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.calls.CallFailed;
import io.tagbahn.text.Causes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest.BodyPublisher;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The body of one attempt's request. It proves whether the request was sent, and keeps a host from receiving a part as if it were the whole.
 *
 * <p>The JDK's client asks for the length of a body only once it has a connection, and cannot write the headers without it. So its request
 * is unsent until somebody asks for the length or the body, and {@link #withdraw} makes that final. Thread-safe.
 */
final class OutgoingBody implements BodyPublisher {

    private enum Delivery {
        UNSENT,
        SENT,
        WITHDRAWN
    }

    private final BodyPublisher source;
    private final long length;
    private final AtomicReference<Delivery> delivery = new AtomicReference<>(Delivery.UNSENT);
    private volatile Runnable onFirstUse = () -> {};
    private volatile @Nullable Transfer transfer;
    private volatile @Nullable CallFailed failure;

    @GuardedBy("this")
    private boolean isClosed;

    OutgoingBody(BodyPublisher source) {
        this.source = source;
        try {
            this.length = source.contentLength();
        } catch (RuntimeException e) {
            throw unreadable(e);
        }
    }

    private static CallFailed unreadable(Throwable cause) {
        return new CallFailed("cannot read the request's body: " + Causes.describe(cause), cause);
    }

    /** Returns true if nobody has asked for the body or its length, in which case nobody will get them. Idempotent. */
    boolean withdraw() {
        return delivery.compareAndExchange(Delivery.UNSENT, Delivery.WITHDRAWN) != Delivery.SENT;
    }

    /** Runs an action when somebody first asks for the body or its length. */
    void onFirstUse(Runnable action) {
        onFirstUse = action;
    }

    boolean isUntouched() {
        return delivery.get() != Delivery.SENT;
    }

    /** Keeps the client from starting to read a stream, which makes the result of {@link #isRepeatable} final. */
    synchronized void close() {
        isClosed = true;
    }

    /** Ends a transfer, so that the host cannot get the rest of a request whose call has failed. */
    void abort(Throwable cause) {
        Optional.ofNullable(transfer).ifPresent(running -> running.end(cause));
    }

    /** Returns whether the JDK's client has begun to send this body, as opposed to a wrapper that has read it. */
    boolean wasReadByJdk() {
        Transfer running = transfer;
        return running != null && HttpTransport.isOfJdk(running.client);
    }

    /** A stream may be shorter the second time, and only a known length would reveal that. */
    boolean isRepeatable() {
        return length >= 0 || transfer == null;
    }

    /** Returns whether the client has asked for more than the application has supplied. */
    boolean isAwaitingSource() {
        Transfer running = transfer;
        return running != null
                && !running.isEnded
                && (running.upstream == null || running.demand.get() > 0 || running.reads.get() > 0);
    }

    Optional<CallFailed> failure() {
        return Optional.ofNullable(failure);
    }

    @Override
    public long contentLength() {
        Delivery before = delivery.compareAndExchange(Delivery.UNSENT, Delivery.SENT);
        if (before == Delivery.WITHDRAWN) {
            throw new UncheckedIOException(new HttpConnectTimeoutException("no connection in time"));
        } else if (before == Delivery.UNSENT) {
            onFirstUse.run();
        }
        return length;
    }

    /** The client subscribes again after a redirect or a challenge. */
    @Override
    public void subscribe(Flow.Subscriber<? super ByteBuffer> subscriber) {
        Transfer next = new Transfer(subscriber);
        try {
            contentLength();
        } catch (UncheckedIOException e) {
            next.end(e);
            return;
        }
        next.guarded(() -> {
            start(next);
            source.subscribe(next);
        });
    }

    private synchronized void start(Transfer next) {
        if (length < 0 && (isClosed || transfer != null)) {
            throw new IllegalStateException("a body of unknown length can be sent only once");
        }
        transfer = next;
    }

    /** One reading of the source. It holds the last bytes back until the source has ended, because they make the host execute the request. */
    private final class Transfer implements Flow.Subscriber<ByteBuffer>, Flow.Subscription {
        private final Flow.Subscriber<? super ByteBuffer> client;
        private final AtomicLong demand = new AtomicLong();
        /** The calls into the source that have not returned. It may read ahead of the demand. */
        private final AtomicInteger reads = new AtomicInteger();

        private final AtomicBoolean hasSubscribedClient = new AtomicBoolean();
        private volatile Flow.@Nullable Subscription upstream;
        private volatile boolean isEnded;
        private @Nullable ByteBuffer last;
        private long readBytes;

        Transfer(Flow.Subscriber<? super ByteBuffer> client) {
            this.client = client;
        }

        void guarded(Runnable applicationCode) {
            try {
                applicationCode.run();
            } catch (RuntimeException e) {
                onError(e);
            }
        }

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            upstream = subscription;
            if (hasSubscribedClient.getAndSet(true)) {
                subscription.cancel();
            } else {
                client.onSubscribe(this);
            }
        }

        @Override
        public void request(long buffers) {
            demand.addAndGet(buffers);
            read(buffers);
        }

        private void read(long buffers) {
            Flow.Subscription subscription = upstream;
            if (subscription != null && !isEnded) {
                reads.incrementAndGet();
                guarded(() -> subscription.request(buffers));
                reads.decrementAndGet();
            }
        }

        @Override
        public void cancel() {
            isEnded = true;
            Optional.ofNullable(upstream).ifPresent(Flow.Subscription::cancel);
        }

        @Override
        public void onNext(ByteBuffer buffer) {
            readBytes += buffer.remaining();
            if (length >= 0 && readBytes > length) {
                onError(new IOException("it is longer than its stated " + length + " bytes"));
            } else if (!buffer.hasRemaining()) {
                read(1); // the JDK would send an empty chunk, which ends the body
            } else if (readBytes == length) {
                last = buffer;
                read(1);
            } else if (!isEnded) {
                demand.decrementAndGet();
                client.onNext(buffer);
            }
        }

        @Override
        public void onError(Throwable cause) {
            if (!isEnded) {
                failure = unreadable(cause);
                end(cause);
            }
        }

        void end(Throwable cause) {
            if (!isEnded) {
                cancel();
                if (!hasSubscribedClient.getAndSet(true)) {
                    client.onSubscribe(this);
                }
                // The JDK would take a bare ConnectException for its own, and retry.
                client.onError(new IOException(cause));
            }
        }

        @Override
        public void onComplete() {
            if (readBytes < length) {
                onError(new IOException("it ended after " + readBytes + " of " + length + " bytes"));
            } else if (!isEnded) {
                isEnded = true;
                Optional.ofNullable(last).ifPresent(client::onNext);
                client.onComplete();
            }
        }
    }
}
