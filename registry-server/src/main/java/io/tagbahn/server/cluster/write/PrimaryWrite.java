// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.write;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.Unreachable;
import io.tagbahn.server.cluster.replica.Replica;
import io.tagbahn.server.protocol.FullStore;
import io.tagbahn.server.protocol.WriteRequest;
import io.tagbahn.server.protocol.WriteResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The first phase of a write: tries the homes in order until one has applied the write as primary.
 *
 * <p>A deregistration continues with the next home if the instance is unknown, because another home may know it.
 */
final class PrimaryWrite {

    /** The primary and its response. */
    record Result(Replica primary, WriteResponse response) {}

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final List<Replica> homes;
    private final WriteRequest request;
    private final long deadlineNanos;
    private final long timeoutNanos;
    private final LongSupplier ticker;
    private final CompletableFuture<Result> result = new CompletableFuture<>();

    private @Nullable Result best;
    private @Nullable RegistryException failure;
    private @Nullable RegistryException tooFarAhead;
    private int answered;
    private int notFound;

    private PrimaryWrite(
            List<Replica> homes, WriteRequest request, long deadlineNanos, Duration timeout, LongSupplier ticker) {
        this.homes = homes;
        this.request = request;
        this.deadlineNanos = deadlineNanos;
        this.timeoutNanos = timeout.toNanos();
        this.ticker = ticker;
    }

    static CompletionStage<Result> apply(
            List<Replica> homes, WriteRequest request, long deadlineNanos, Duration timeout, LongSupplier ticker) {
        PrimaryWrite write = new PrimaryWrite(homes, request, deadlineNanos, timeout, ticker);
        write.tryHome(0);
        return write.result;
    }

    private void tryHome(int index) {
        long nowNanos = ticker.getAsLong();
        if (index == homes.size() || (index > 0 && deadlineNanos - nowNanos <= 0)) {
            conclude();
            return;
        }
        Replica home = homes.get(index);
        long untilNanos = Math.min(deadlineNanos - nowNanos, timeoutNanos) + nowNanos;
        home.applyAsPrimary(request, untilNanos).whenComplete((response, error) -> {
            if (error == null) {
                onResponse(new Result(home, response), index);
            } else if (Futures.cause(error) instanceof RegistryException cause) {
                onError(cause, index);
            } else {
                result.completeExceptionally(error);
            }
        });
    }

    private void onResponse(Result next, int index) {
        answered++;
        boolean tryNext = request instanceof WriteRequest.Deregistration
                && !next.response().known();
        if (!tryNext) {
            result.complete(next);
            return;
        }
        Result before = best;
        if (before == null
                || before.response().generation() < next.response().generation()
                || (before.response().generation() == 0 && next.response().persistent())) {
            best = next;
        }
        tryHome(index + 1);
    }

    private void onError(RegistryException cause, int index) {
        if (cause instanceof NotFound) {
            notFound++;
        } else if (isTooFarAhead(cause)) {
            tooFarAhead = cause; // this home's clock may be slow
        } else if (cause instanceof Unreachable
                || cause instanceof OutcomeUnknown
                || cause instanceof NotReady
                || (cause instanceof Overloaded && !FullStore.isRefusal(cause))
                || cause instanceof RegistryFault) {
            RegistryException before = failure;
            if (before == null || cause instanceof OutcomeUnknown) {
                failure = cause;
            }
        } else {
            // Another home would report the same conflict or invalid request, or send the full one a copy.
            result.completeExceptionally(cause);
            return;
        }
        tryHome(index + 1);
    }

    /** Returns true if a home has rejected a generation as too far ahead of its clock. */
    static boolean isTooFarAhead(Throwable error) {
        return error instanceof InvalidArgument invalid && invalid.field().endsWith("generation");
    }

    private void conclude() {
        Result known = best;
        RegistryException failed = failure;
        if (known != null && (known.response().generation() > 0 || answered > homes.size() / 2)) {
            result.complete(known);
        } else if (notFound > homes.size() / 2 || (notFound > 0 && failed == null && tooFarAhead == null)) {
            result.completeExceptionally(new NotFound("instance " + request.id() + " is not registered"));
        } else if (tooFarAhead != null && failed == null) {
            result.completeExceptionally(tooFarAhead);
        } else if (failed instanceof OutcomeUnknown || failed instanceof Overloaded) {
            result.completeExceptionally(failed);
        } else {
            result.completeExceptionally(new NotReady(
                    "no home of instance " + request.id() + " could be reached", Optional.of(RETRY_AFTER)));
        }
    }
}
