// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.leases;

import io.tagbahn.client.RegistrationState;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.internal.transport.Callbacks;
import io.tagbahn.client.internal.transport.ClientCounters;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.RegistryCalls;
import io.tagbahn.client.internal.transport.Timing;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.Instance;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Unreachable;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains a client's registrations. Thread-safe: it passes the application's requests to the timer thread, where the
 * {@link Registrar} and {@link Deregistrations} carry them out.
 */
public final class LeaseKeeper {

    /** Concurrent deregistrations during close. */
    public static final int DEREGISTERING_MAX = 256;

    private static final Logger log = LoggerFactory.getLogger(LeaseKeeper.class);

    private final ClientCounters counters;
    private final RegistryClientConfig config;
    private final Timing timing;
    private final Callbacks callbacks;
    private final Generations generations;
    private final ActiveLeases leases;
    private final Registrar registrar;
    private final Deregistrations deregistrations;

    public LeaseKeeper(
            RegistryCalls registryCalls,
            RegistryClientConfig config,
            Timing timing,
            Callbacks callbacks,
            InstantSource clock,
            boolean hasFixedToken) {
        this.counters = registryCalls.counters();
        this.config = config;
        this.timing = timing;
        this.callbacks = callbacks;
        this.generations = new Generations(clock);
        this.leases = new ActiveLeases(config.lease().registrationsMax());
        this.registrar = new Registrar(leases, generations, config, timing, hasFixedToken, registryCalls);
        this.deregistrations = new Deregistrations(new RegisteringCalls(registryCalls, config, timing), timing);
    }

    /**
     * Starts maintaining a registration. The first attempt completes a future of the returned handle.
     *
     * @throws IllegalStateException if this client has already registered the instance, or has too many registrations
     */
    public LeaseHandle keep(Instance instance, List<Tag> tags, Function<LeaseState, LeaseHandle> newHandle) {
        LeaseData data = new LeaseData(instance, tags, generations.next());
        LeaseState lease = new LeaseState(newHandle, callbacks.inOrder(), data);
        lease.await(lease.wanted.generation(), lease.firstResponse());
        leases.add(lease);
        counters.observers.forEach(observer -> observer.opened(namespace(), lease.handle));
        timing.post(() -> registrar.start(lease));
        return lease.handle;
    }

    /** Returns the state of a lease, which is {@code LOST} as soon as it has run out. */
    public RegistrationState state(LeaseState lease) {
        LeaseState.View now = lease.view();
        boolean expired = now.state() == RegistrationState.REGISTERED
                && nanos() - now.renewedAtNanos()
                        > now.grant().orElseThrow().lease().toNanos();
        return expired ? RegistrationState.LOST : now.state();
    }

    public CompletableFuture<LeaseGrant> update(LeaseState lease, Instance instance, List<Tag> tags) {
        return update(lease, current -> new LeaseData(instance, tags, generations.next()));
    }

    public CompletableFuture<LeaseGrant> update(LeaseState lease, Instance instance) {
        return update(lease, current -> new LeaseData(instance, current.tags(), generations.next()));
    }

    public CompletableFuture<LeaseGrant> updateTags(LeaseState lease, List<Tag> tags) {
        return update(lease, current -> new LeaseData(current.instance(), tags, generations.next()));
    }

    private CompletableFuture<LeaseGrant> update(LeaseState lease, Function<LeaseData, LeaseData> change) {
        CompletableFuture<LeaseGrant> result = new CompletableFuture<>();
        if (!timing.post(() -> registrar.update(lease, change, result))) {
            result.completeExceptionally(new Unreachable("the client is closed"));
        }
        return result;
    }

    /** Ends a registration. Succeeds immediately if it has already ended. */
    public CompletableFuture<Void> deregister(LeaseState lease, Duration timeout) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        boolean posted = timing.post(() -> end(lease, timeout).whenComplete((nothing, error) -> {
            if (error == null) {
                done.complete(null);
            } else {
                done.completeExceptionally(Futures.cause(error));
            }
        }));
        if (!posted) {
            done.complete(null); // closing the client already ended it
        }
        return done;
    }

    /**
     * Abandons a registration that was not granted in time. The instance can be registered again immediately. It is
     * deregistered in the background, because the request may have reached the registry after all.
     */
    public void abandon(LeaseState lease) {
        leases.remove(lease);
        CompletionStage<Void> deregistered = deregister(lease, writeTimeout());
        deregistered.whenComplete((nothing, error) -> {
            if (error != null) {
                log.debug("abandoned the registration of {}; it may remain until its lease expires", lease.id, error);
            }
        });
    }

    /**
     * Ends all registrations. Completes when every deregistration has succeeded or failed, within about the timeout.
     */
    public CompletableFuture<Void> close(Duration timeout) {
        leases.close();
        CompletableFuture<Void> done = new CompletableFuture<>();
        boolean posted = timing.post(() -> {
            registrar.stopHeartbeat();
            List<LeaseState> rest = List.copyOf(leases.all());
            rest.forEach(this::markClosed);
            deregistrations.sendAll(rest, timeout, done);
        });
        if (!posted) {
            done.complete(null);
        }
        return done;
    }

    private CompletionStage<Void> end(LeaseState lease, Duration timeout) {
        if (lease.state.isFinal()) {
            reportClosed(lease);
            return CompletableFuture.completedFuture(null);
        }
        markClosed(lease);
        return deregistrations.send(lease, timeout);
    }

    private void markClosed(LeaseState lease) {
        registrar.finish(lease, RegistrationState.CLOSED, new Unreachable("the registration was closed"));
        reportClosed(lease);
    }

    private void reportClosed(LeaseState lease) {
        counters.observers.forEach(observer -> observer.closed(namespace(), lease.handle));
    }

    public Collection<LeaseState> leases() {
        return leases.all();
    }

    public Optional<Namespace> namespace() {
        return config.namespace();
    }

    // ------------------------------------------------------------ used by Registration

    public Callbacks callbacks() {
        return callbacks;
    }

    public long nanos() {
        return timing.nowNanos();
    }

    public Duration writeTimeout() {
        return config.call().writeTimeout();
    }

    public Duration closeTimeout() {
        return config.lease().closeTimeout();
    }

    public <T> T await(CompletableFuture<T> result) {
        return Failures.await(result, writeTimeout());
    }
}
