// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.annotation.Internal;
import io.tagbahn.client.internal.leases.LeaseHandle;
import io.tagbahn.client.internal.leases.LeaseKeeper;
import io.tagbahn.client.internal.leases.LeaseState;
import io.tagbahn.client.internal.runtime.ClientRuntime;
import io.tagbahn.client.internal.runtime.PendingConcepts;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Tag;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A handle to an instance that the client keeps registered until the handle is closed or another process supersedes it.
 * With {@code lease.standby}, a superseded registration stands by instead. Thread-safe.
 *
 * <p>The client renews the lease. If the registry loses the registration, the client registers it again with the newest
 * data.
 *
 * <p>An update is a registration with a higher generation. If the registry is unreachable, the update call fails, but
 * the client still sends the new data as soon as it can. If the registry rejects the data as invalid, the previous data
 * stays in effect.
 */
public final class Registration implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(Registration.class);

    private final LeaseKeeper keeper;
    private final LeaseState lease;

    private final Map<String, String> pendingReasons = new ConcurrentHashMap<>();

    private Registration(LeaseKeeper keeper, LeaseState lease) {
        this.keeper = keeper;
        this.lease = lease;
    }

    static Registration keep(LeaseKeeper keeper, Instance instance, List<Tag> tags, RegistrationListener listener) {
        Objects.requireNonNull(listener, "listener");
        return of(keeper.keep(instance, tags, lease -> new Handle(new Registration(keeper, lease), listener)));
    }

    static Registration of(LeaseHandle handle) {
        return ((Handle) handle).registration();
    }

    public InstanceId id() {
        return lease.view().instance().id();
    }

    /** Returns the most recently supplied instance, even if the registry has not accepted it yet. */
    public Instance instance() {
        return lease.view().instance();
    }

    /** Returns the most recently supplied tags, even if the registry has not accepted them yet. */
    public List<Tag> tags() {
        return lease.view().tags();
    }

    /**
     * Returns the concepts from {@link RegistryOntologies#addConcepts} that the instance does not offer yet, each with
     * the reason.
     */
    public Map<String, String> pendingConcepts() {
        return Map.copyOf(pendingReasons);
    }

    /** Returns the current state. It is {@code LOST} as soon as the lease has run out, for example during a pause. */
    public RegistrationState state() {
        return keeper.state(lease);
    }

    /** Returns the most recent lease grant, or empty before the first one. */
    public Optional<LeaseGrant> grant() {
        return lease.view().grant();
    }

    /**
     * Returns a stage that completes with the first grant, however many attempts that takes. It fails if the
     * registration ends without a grant.
     */
    public CompletionStage<LeaseGrant> registered() {
        return keeper.callbacks().on(lease.firstGrant());
    }

    /**
     * Replaces the instance's data and tags, and waits up to {@code call.writeTimeout} for the registry.
     *
     * @throws IllegalArgumentException if the instance has a different id
     * @throws RegistryException {@code StaleGeneration} if another process has superseded this registration, in
     *     which case a standby keeps the new data for its return; {@code Unreachable} if it is closed
     */
    public LeaseGrant update(Instance instance, List<Tag> tags) {
        return keeper.await(keeper.update(lease, checked(instance), tags));
    }

    /** Asynchronous version of {@link #update(Instance, List)}. */
    public CompletionStage<LeaseGrant> updateAsync(Instance instance, List<Tag> tags) {
        return keeper.callbacks().on(keeper.update(lease, checked(instance), tags));
    }

    /** Replaces the instance's data and keeps its tags; see {@link #update(Instance, List)}. */
    public LeaseGrant update(Instance instance) {
        return keeper.await(keeper.update(lease, checked(instance)));
    }

    /** Asynchronous version of {@link #update(Instance)}. */
    public CompletionStage<LeaseGrant> updateAsync(Instance instance) {
        return keeper.callbacks().on(keeper.update(lease, checked(instance)));
    }

    /**
     * Replaces all tags, for example with those of a new {@link io.tagbahn.semantics.Description}, and waits up to {@code
     * call.writeTimeout} for the registry. Callers learn of the change shortly afterwards, so a few calls can still arrive that only the
     * former tags match.
     *
     * <p>During an outage this method throws, but the update is not undone. The client registers the new tags as soon as the
     * registry is back, so you need not repeat the call. Until then, callers select this instance by its former tags.
     *
     * @throws RegistryException if the registry has not accepted the tags; see {@link #update(Instance, List)}
     */
    public LeaseGrant updateTags(List<Tag> tags) {
        return keeper.await(keeper.updateTags(lease, tags));
    }

    /**
     * Replaces the tags; see {@link #update(Instance, List)}.
     *
     * @throws InvalidArgument if a tag is invalid; the error gives its index
     */
    public LeaseGrant updateTags(String... tags) {
        return updateTags(Tag.parseAll("tags", List.of(tags)));
    }

    /** Asynchronous version of {@link #updateTags(List)}. */
    public CompletionStage<LeaseGrant> updateTagsAsync(List<Tag> tags) {
        return keeper.callbacks().on(keeper.updateTags(lease, tags));
    }

    /**
     * Deregisters the instance and waits up to {@code call.writeTimeout} for the registry. Requests still in flight
     * cannot bring the instance back.
     *
     * @throws RegistryException if the call fails; the lease then expires on its own
     */
    public void deregister() {
        keeper.await(keeper.deregister(lease, keeper.writeTimeout()));
    }

    /** Asynchronous version of {@link #deregister}. */
    public CompletionStage<Void> deregisterAsync() {
        return keeper.callbacks().on(keeper.deregister(lease, keeper.writeTimeout()));
    }

    /**
     * Deregisters the instance and waits up to {@code lease.closeTimeout} for the registry. A failure is logged, not
     * thrown, and the lease then expires on its own.
     */
    @Override
    public void close() {
        try {
            Failures.await(keeper.deregister(lease, keeper.closeTimeout()), keeper.closeTimeout());
        } catch (RegistryException e) {
            log.warn("cannot deregister {}; its lease will expire: {}", id(), e.getMessage());
        }
    }

    @Override
    public String toString() {
        return id() + " " + state();
    }

    /**
     * Returns the outcome of the first attempt. After a failure, the client may keep trying.
     *
     * @hidden
     */
    @Internal
    public CompletionStage<LeaseGrant> firstResponse() {
        return keeper.callbacks().on(lease.firstResponse());
    }

    /** Waits for the first attempt. If that throws, the caller gets no handle, so the registration is abandoned. */
    Registration acceptedOrAbandoned() {
        try {
            keeper.await(lease.firstResponse());
            return this;
        } catch (RegistryException e) {
            keeper.abandon(lease);
            throw e;
        }
    }

    /** Asynchronous version of {@link #acceptedOrAbandoned}. Cancelling the stage abandons the registration too. */
    CompletionStage<Registration> acceptedOrAbandonedAsync() {
        CompletionStage<Registration> stage = keeper.callbacks()
                .on(lease.firstResponse().handle((grant, error) -> {
                    if (error != null) {
                        keeper.abandon(lease); // before the stage fails, so that a continuation can register again
                        throw Failures.of(error);
                    }
                    return this;
                }));
        stage.whenComplete((handle, error) -> {
            if (!equals(handle)) {
                keeper.abandon(lease);
            }
        });
        return stage;
    }

    void addConcepts(ClientRuntime runtime, Function<String, CompletableFuture<Iri>> resolver, List<String> concepts) {
        new PendingConcepts(resolver, runtime, keeper, lease, pendingReasons, concepts).start();
    }

    LeaseState lease() {
        return lease;
    }

    private Instance checked(Instance instance) {
        if (!instance.id().equals(id())) {
            throw new IllegalArgumentException("cannot update " + id() + " with a different instance, " + instance.id()
                    + "; register it separately");
        }
        return instance;
    }

    private record Handle(Registration registration, RegistrationListener listener) implements LeaseHandle {
        @Override
        public Instance instance() {
            return registration.instance();
        }

        @Override
        public RegistrationState state() {
            return registration.state();
        }

        @Override
        public void onRegistered(LeaseGrant grant) {
            listener.onRegistered(registration, grant);
        }

        @Override
        public void onReregistered() {
            listener.onReregistered(registration);
        }

        @Override
        public void onRefused(RegistryException error) {
            listener.onRefused(registration, error);
        }

        @Override
        public void onSuperseded() {
            listener.onSuperseded(registration);
        }

        @Override
        public void onStandby() {
            listener.onStandby(registration);
        }

        @Override
        public void onLost() {
            listener.onLost(registration);
        }
    }
}
