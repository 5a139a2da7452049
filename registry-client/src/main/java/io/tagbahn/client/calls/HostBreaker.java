// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.annotation.Internal;
import java.util.function.LongSupplier;

/**
 * The default circuit breaker of one host, for a load balancer that cannot keep a permit with each call. An outcome counts for the
 * call that was admitted last. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class HostBreaker {

    private final LongSupplier nanos;
    private final CircuitBreaker breaker;
    private volatile long permit = CircuitBreaker.BYPASS;

    public HostBreaker(LongSupplier nanos) {
        this.nanos = nanos;
        this.breaker = new CircuitBreaker(BreakerConfig.defaults(), nanos, (from, to) -> {});
    }

    public boolean admits() {
        return breaker.admits(nanos.getAsLong());
    }

    public void started() {
        long acquired = breaker.acquire();
        if (acquired != CircuitBreaker.REFUSED) {
            permit = acquired;
        }
    }

    /** Records an outcome. A rejection counts as a failure, because nothing else would move the next calls. */
    public void ended(FailureKind outcome) {
        switch (outcome) {
            case ANSWERED -> breaker.succeeded(permit);
            case CALLER_FAILED -> breaker.released(permit);
            case NOT_SENT, REJECTED, HOST_FAILED -> breaker.failed(permit);
        }
    }
}
