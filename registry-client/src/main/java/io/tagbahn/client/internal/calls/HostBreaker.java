// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.calls.BreakerConfig;
import io.tagbahn.client.calls.FailureKind;
import java.util.function.LongSupplier;

/** The default circuit breaker of one host, for a load balancer that neither makes nor repeats the calls itself. Thread-safe. */
public final class HostBreaker {

    private final LongSupplier nanos;
    private final CircuitBreaker breaker;
    private volatile long answeredNanos;

    public HostBreaker(LongSupplier nanos) {
        this.nanos = nanos;
        this.breaker = new CircuitBreaker(BreakerConfig.defaults(), nanos, (from, to) -> {});
        this.answeredNanos = nanos.getAsLong();
    }

    public boolean admits() {
        return breaker.admits(nanos.getAsLong());
    }

    /** Returns whether the breaker has opened, and no probe has succeeded since. */
    public boolean isFailing() {
        return breaker.state() != CircuitBreaker.State.CLOSED && !breaker.isRecovering();
    }

    /** Records the start of a call. Its outcome is ignored if the breaker would have refused it. */
    public Call start() {
        return new Call();
    }

    /** A call that has started. */
    public final class Call {
        private final long permit = breaker.acquire();
        private final long startNanos = nanos.getAsLong();

        private Call() {}

        public boolean isProbe() {
            return CircuitBreaker.isProbe(permit);
        }

        /** Records the outcome. A rejection counts as a failure, because nothing else would move the next calls. */
        public void ended(FailureKind outcome) {
            switch (outcome) {
                case ANSWERED -> {
                    answeredNanos = nanos.getAsLong();
                    breaker.succeeded(permit);
                }
                case CALLER_FAILED -> {
                    boolean timedOut = nanos.getAsLong() - startNanos >= HostFeedback.SILENCE_MIN.toNanos()
                            && answeredNanos - startNanos <= 0;
                    if (timedOut) {
                        breaker.failed(permit);
                    } else {
                        breaker.released(permit);
                    }
                }
                case NOT_SENT, REJECTED, HOST_FAILED -> breaker.failed(permit);
            }
        }
    }
}
