// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/**
 * A call of {@link HttpClient#send} that another thread can cancel. That method avoids a change of threads, but only an interrupt ends
 * it. This class clears its own interrupt again, and passes the application's on.
 */
final class BlockingExchange {

    @GuardedBy("this")
    private @Nullable Thread sender;

    @GuardedBy("this")
    private boolean isCancelled;

    @GuardedBy("this")
    private boolean hasInterrupted;

    /** @throws CancellationException if {@link #cancel} has ended the exchange */
    <T> HttpResponse<T> send(HttpClient client, HttpRequest request, BodyHandler<T> handler)
            throws IOException, InterruptedException {
        enter();
        try {
            return client.send(request, handler);
        } catch (InterruptedException e) {
            if (leave()) {
                throw new CancellationException();
            }
            throw e;
        } finally {
            if (leave()) {
                Thread.interrupted();
            }
        }
    }

    private synchronized void enter() {
        if (isCancelled) {
            throw new CancellationException();
        }
        sender = Thread.currentThread();
    }

    /** Prevents further interrupts. Returns true once if this object has sent one. */
    private synchronized boolean leave() {
        boolean isOwnInterrupt = hasInterrupted;
        hasInterrupted = false;
        sender = null;
        return isOwnInterrupt;
    }

    synchronized void cancel() {
        if (!isCancelled && sender != null && !sender.isInterrupted()) {
            hasInterrupted = true;
            sender.interrupt();
        }
        isCancelled = true;
    }
}
