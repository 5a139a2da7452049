// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.hosts;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.internal.transport.PollingContext;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps calls from a host that has refused a connection and is <em>displaced</em>: another service has registered at its address since.
 * Thread-safe.
 *
 * <p>The registry is asked before each attempt at such a host, until one has been answered. A service usually listens before it registers, so
 * the questions continue for a while after that. If the registry cannot be asked, the host is called.
 */
public final class RefusedHosts {

    /** For hosts that come from no registry. */
    public static final RefusedHosts NONE = new RefusedHosts(
            (host, sinceRefusal) -> CompletableFuture.completedFuture(false), (delay, task) -> () -> {}, () -> 0);

    /** The pause between questions about a host that accepts connections. */
    public static final Duration RECHECK = Duration.ofMillis(250);

    /** Covers a default lease, and the time for which a vanished host is retained. */
    private static final Duration FOLLOWED_FOR = Duration.ofMinutes(1);

    private static final Duration WAIT_MAX = Duration.ofSeconds(1);

    /** A call waits for the registry for at most one of this many parts of its time. */
    private static final int WAIT_PARTS = 4;

    private static final int HOSTS_MAX = 10_000;

    private static final Logger log = LoggerFactory.getLogger(RefusedHosts.class);

    /** Answers whether a host is displaced. */
    @FunctionalInterface
    public interface Registry {
        CompletionStage<Boolean> isDisplaced(Instance host, Supplier<Duration> sinceRefusal);
    }

    private record Key(Namespace namespace, InstanceId id, HostPort address) {
        Key(Instance host) {
            this(host.namespace(), host.id(), host.address());
        }
    }

    private enum State {
        REFUSING,
        /** Something at the address has answered since the last refusal. */
        ANSWERING,
        DISPLACED
    }

    private final Registry registry;
    private final Scheduler timer;
    private final LongSupplier nanos;
    private final Map<Key, Refusal> refusals = new ConcurrentHashMap<>();

    /** False from a failed or late response until the next timely one. Calls do not wait meanwhile. */
    private volatile boolean isRegistryResponsive = true;

    public RefusedHosts(Registry registry, Scheduler timer, LongSupplier nanos) {
        this.registry = registry;
        this.timer = timer;
        this.nanos = nanos;
    }

    public static RefusedHosts of(PollingContext polling) {
        Registry registry = (host, sinceRefusal) -> polling.calls()
                .refresh((node, context) -> node.inventory()
                        .isDisplaced(
                                host,
                                sinceRefusal.get(),
                                context.withNamespace(host.namespace()).inBackground()));
        return new RefusedHosts(registry, polling.timer(), polling.nanos());
    }

    /** Records that a host has given no connection. */
    public void refused(Instance host) {
        if (equals(NONE)) {
            return;
        }
        if (refusals.size() >= HOSTS_MAX) {
            refusals.keySet().stream().findAny().ifPresent(refusals::remove);
        }
        Refusal first = new Refusal();
        Refusal current = refusals.compute(
                new Key(host), (key, known) -> known == null || known.state == State.ANSWERING ? first : known);
        if (first.equals(current)) {
            // While the host is down, the registry can still see which services have shared its address.
            var _ = CompletableFuture.completedFuture(host).thenCompose(same -> registry.isDisplaced(same, first::age));
        }
    }

    /** Records that something at a host's address has answered. */
    public void answered(Instance host) {
        Refusal refusal = find(host);
        if (refusal != null) {
            refusal.answered();
        }
    }

    /** Returns whether {@link #isDisplaced} may become true without a further refusal. */
    public boolean follows(Instance host) {
        return find(host) != null;
    }

    /** Like {@link #isDisplaced(Instance, Duration)}, for a call whose timeout is unknown. */
    public CompletableFuture<Boolean> isDisplaced(Instance host) {
        return isDisplaced(host, WAIT_MAX.multipliedBy(WAIT_PARTS));
    }

    /** Returns whether a host must not be called. The future never fails, and is already complete unless the host has refused a connection. */
    public CompletableFuture<Boolean> isDisplaced(Instance host, Duration timeLeft) {
        Refusal refusal = find(host);
        if (refusal == null) {
            return CompletableFuture.completedFuture(false);
        }
        boolean waits = isRegistryResponsive && !refusal.hasRecentVerdict();
        CompletableFuture<Boolean> verdict = refusal.askIfDue(host).thenApply(done -> refusal.isDisplaced());
        if (!waits) {
            verdict.complete(refusal.isDisplaced());
        } else if (!verdict.isDone()) {
            limitWait(verdict, refusal, timeLeft.dividedBy(WAIT_PARTS));
        }
        return verdict;
    }

    private void limitWait(CompletableFuture<Boolean> verdict, Refusal refusal, Duration share) {
        try {
            timer.after(share.compareTo(WAIT_MAX) < 0 ? share : WAIT_MAX, () -> {
                if (!verdict.isDone()) {
                    isRegistryResponsive = false;
                    verdict.complete(refusal.isDisplaced());
                }
            });
        } catch (RejectedExecutionException e) {
            verdict.complete(refusal.isDisplaced()); // the client is closed
        }
    }

    private @Nullable Refusal find(Instance host) {
        Refusal refusal = refusals.isEmpty() ? null : refusals.get(new Key(host));
        if (refusal != null && refusal.isOver()) {
            refusals.remove(new Key(host), refusal);
            return null;
        }
        return refusal;
    }

    private boolean isWithin(Duration limit, long sinceNanos) {
        return nanos.getAsLong() - sinceNanos < limit.toNanos();
    }

    /** What is known about a host since the first of a run of refusals. */
    private final class Refusal {
        private final long refusedNanos = nanos.getAsLong();
        private volatile State state = State.REFUSING;
        private volatile long answeringSinceNanos;
        private volatile long verdictNanos = refusedNanos - FOLLOWED_FOR.toNanos();

        @GuardedBy("this")
        private CompletableFuture<Void> question = CompletableFuture.completedFuture(null);

        @GuardedBy("this")
        private long askedNanos = verdictNanos;

        synchronized void answered() {
            if (state == State.REFUSING) {
                answeringSinceNanos = nanos.getAsLong();
                state = State.ANSWERING;
            }
        }

        Duration age() {
            return Duration.ofNanos(nanos.getAsLong() - refusedNanos);
        }

        boolean isOver() {
            return state == State.ANSWERING && !isWithin(FOLLOWED_FOR, answeringSinceNanos);
        }

        /** A verdict that the registry cannot confirm lapses, because the host may have returned. */
        boolean isDisplaced() {
            return state == State.DISPLACED && isWithin(FOLLOWED_FOR, verdictNanos);
        }

        /** Steady calls renew the verdict in the background before it gets too old. */
        boolean hasRecentVerdict() {
            return state == State.ANSWERING && isWithin(RECHECK.multipliedBy(2), verdictNanos);
        }

        /** Returns a future that completes when no question is open. */
        CompletableFuture<Void> askIfDue(Instance host) {
            CompletableFuture<Void> next = new CompletableFuture<>();
            long startNanos = nanos.getAsLong();
            synchronized (this) {
                boolean isPaced = state == State.ANSWERING || !isRegistryResponsive;
                if (!question.isDone() || (isPaced && isWithin(RECHECK, askedNanos))) {
                    return question;
                }
                question = next;
                askedNanos = startNanos;
            }
            CompletionStage<Instance> asked = CompletableFuture.completedFuture(host);
            asked.thenCompose(same -> registry.isDisplaced(same, this::age)).whenComplete((isDisplaced, error) -> {
                isRegistryResponsive = error == null && isWithin(WAIT_MAX, startNanos);
                if (error == null) {
                    judge(host, isDisplaced);
                } else {
                    log.debug("cannot ask the registry who is at {}", host.address(), error);
                }
                next.complete(null);
            });
            return next;
        }

        private synchronized void judge(Instance host, boolean isDisplaced) {
            verdictNanos = nanos.getAsLong();
            if (isDisplaced && state != State.DISPLACED) {
                log.warn(
                        "not calling {} until it registers or renews its lease: it has refused a connection, and another service has registered at {}",
                        host.id(),
                        host.address());
                state = State.DISPLACED;
            } else if (!isDisplaced && state == State.DISPLACED) {
                state = State.REFUSING;
            }
        }
    }
}
