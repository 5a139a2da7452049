// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.internal.calls.TrackedHost.Outcome;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/** Reports what one attempt, and the fate of its call, say about its host. Thread-safe. */
final class HostFeedback {

    /** An attempt that is abandoned sooner says nothing. It is just below a second, because the client's clock starts earlier. */
    static final Duration SILENCE_MIN = Duration.ofMillis(950);

    /** A refusal that takes less time is not the reason why its call runs out of time. */
    private static final Duration DELAY_MIN = Duration.ofMillis(100);

    /** Once a pause has excused a host, a later attempt counts if the caller has run for this long. */
    private static final Duration RUNNING_MIN = Duration.ofMillis(250);

    private final CallerContext context;
    private final HostPicker.Chosen chosen;
    final TrackedHost host;
    private final HostSet hosts;
    private final long sentNanos;
    /** The other attempts that the host had in flight when this one was sent. */
    private final int ahead;

    private final long pausedBeforeNanos;
    private final AtomicBoolean isReleased = new AtomicBoolean();
    private final AtomicBoolean isCallReported = new AtomicBoolean();
    private volatile int inFlight;
    private volatile boolean isConnected;
    private volatile Outcome outcome = Outcome.NOTHING;
    private volatile long tookNanos;

    /** @param hosts the set from which the host was chosen */
    HostFeedback(CallerContext context, HostPicker.Chosen chosen, HostSet hosts) {
        this.context = context;
        this.chosen = chosen;
        this.host = chosen.host();
        this.hosts = hosts;
        this.sentNanos = now();
        this.ahead = host.pending() - 1;
        context.pauses().attemptStarted();
        this.pausedBeforeNanos = context.pauses().pausedNanos();
    }

    private long now() {
        return context.nanos().getAsLong();
    }

    long elapsedNanos() {
        return now() - sentNanos;
    }

    /** Returns whether this process was paused for a quarter of the attempt, whose duration then says nothing about the host. */
    boolean wasCallerPaused() {
        return context.pauses().pausedNanos() - pausedBeforeNanos > elapsedNanos() / 4;
    }

    /** Returns whether a pause explains a timeout. It does not if another host has answered, or if this one stays silent. */
    boolean excusesTimeout() {
        long runningNanos = elapsedNanos() - (context.pauses().pausedNanos() - pausedBeforeNanos);
        return wasCallerPaused()
                && !hosts.anyMember(other -> other.answeredAfter(sentNanos))
                && (host.excuse(sentNanos, now()) || runningNanos < RUNNING_MIN.toNanos());
    }

    /** @param isTimed whether the connection has just been established */
    void connected(boolean isTimed) {
        if (!isReleased.get()) {
            isConnected = true;
            host.connected();
            if (isTimed && !wasCallerPaused()) {
                host.connectTime().connected(elapsedNanos());
            }
        }
    }

    /** Stops counting the attempt as in flight. Returns true only the first time, after which exactly one outcome must be recorded. */
    boolean release() {
        if (!isReleased.compareAndSet(false, true)) {
            return false;
        }
        inFlight = host.release();
        context.pauses().attemptEnded();
        return true;
    }

    void record(Outcome found, boolean timedOut) {
        long now = now();
        outcome = found;
        tookNanos = now - sentNanos;
        if (found.isFailure() && !isConnected) {
            host.connectTime().failed(tookNanos, now);
        }
        if (found == Outcome.UNREACHABLE) {
            context.refused().refused(host.instance());
        } else if (found.isSuccess()) {
            context.refused().answered(host.instance());
        }
        boolean wasAlone = ahead == 0 || !host.respondedAfter(sentNanos);
        host.record(chosen.permit(), found, inFlight, sentNanos, now, timedOut);
        if (found.isTimed()) {
            SpillOver.adjustLimit(host, hosts, chosen.priority(), ahead, wasAlone, inFlight, now);
        }
        if (!found.isSuccess()) {
            chosen.probe().ifPresent(probe -> probe.failed(host.prospect()));
        } else if (CircuitBreaker.isProbe(chosen.permit())) {
            context.pool().probes().succeeded(hosts.providerOf(host));
        }
    }

    void noteFailure(Throwable cause) {
        host.noteFailure(new HostFailure(hosts.providerOf(host), host.instance(), cause));
    }

    /** Records that the client has given up. That is a timeout if the host was silent for unusually long, and another host could take its calls. */
    void recordAbandoned(boolean wasAwaitingHost) {
        boolean timedOut = wasAwaitingHost
                && elapsedNanos() >= host.longSilenceNanos().orElse(SILENCE_MIN.toNanos())
                && !excusesTimeout()
                && !host.respondedAfter(sentNanos)
                && hasAvailablePeer();
        if (timedOut) {
            noteFailure(new TimeoutException("no response before the client gave up"));
        }
        record(timedOut ? Outcome.ABANDONED : Outcome.NOTHING, timedOut);
    }

    /** Moves the next calls to other hosts for a while, if there are any. */
    void avoidHostFor(Duration pause) {
        if (hasAvailablePeer()) {
            host.avoidFor(pause, now());
        }
    }

    /** Records that the call has gone on to another attempt. A quick refusal has then cost it nothing. */
    void callMovedOn() {
        if (outcome.isRefusal() && tookNanos < DELAY_MIN.toNanos()) {
            callSucceeded();
        }
    }

    void callSucceeded() {
        if (!isCallReported.getAndSet(true)) {
            chosen.probe().ifPresent(probe -> probe.end(false));
        }
    }

    /**
     * Records that the call has got no answer from any host.
     *
     * @param isLast whether this was the call's last attempt
     * @param ranOutOfTime whether the last attempt timed out or was abandoned
     */
    void callLost(boolean isLast, boolean ranOutOfTime) {
        if (isCallReported.getAndSet(true)) {
            return;
        }
        boolean isCause = isLast || !outcome.isRefusal() || ranOutOfTime;
        chosen.probe().ifPresent(probe -> probe.end(isCause));
        // Only the breaker can move the calls that cannot be repeated. If all replicas reject some calls, moving them
        // helps nobody.
        if (isLast
                && outcome == Outcome.REJECTION
                && (hosts.backups().isEmpty() ? hosts.anyMatch(other -> other.isHealthy(now())) : hasAcceptingPeer())) {
            host.recordLostCall(chosen.permit());
        }
    }

    private boolean hasAvailablePeer() {
        long now = now();
        return hosts.anyMatch(other -> !other.equals(host) && other.isAvailable(now));
    }

    private boolean hasAcceptingPeer() {
        long now = now();
        return hosts.anyMatch(other -> other.isAvailable(now)
                && !other.equals(host)
                && !(other.isRefusing() && other.limit().wasOverloaded(now)));
    }
}
