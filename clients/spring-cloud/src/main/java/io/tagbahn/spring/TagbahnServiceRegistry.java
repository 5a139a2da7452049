// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistrationListener;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagsWithAxioms;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.text.Causes;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ResponseStatus;

/**
 * Spring Cloud's {@link ServiceRegistry}, backed by the registry client. Each instance stays registered until it is
 * deregistered or this object is closed.
 *
 * <p>The statuses are {@code UP}, {@code DRAINING} and {@code OUT_OF_SERVICE}, in any letter case. {@code DOWN},
 * {@code STARTING} and {@code UNKNOWN}, which scripts for Eureka send, mean {@code OUT_OF_SERVICE}.
 *
 * <p>It takes a {@link TagbahnRegistration} or the application's {@code Registration} bean. The interface is therefore
 * raw, and Spring injects it as a {@code ServiceRegistry} of either type.
 */
@SuppressWarnings("rawtypes")
public final class TagbahnServiceRegistry implements ServiceRegistry {

    private static final Logger log = LoggerFactory.getLogger(TagbahnServiceRegistry.class);

    private final RegistryClient registry;
    private final Duration closeTimeout;
    private final Map<InstanceId, Registration> kept = new ConcurrentHashMap<>();

    /** @param closeTimeout how long a status change waits for the registry */
    public TagbahnServiceRegistry(RegistryClient registry, Duration closeTimeout) {
        this.registry = registry;
        this.closeTimeout = closeTimeout;
    }

    /** Logs the lifecycle events of a registration. */
    private static final RegistrationListener LOGGING = new RegistrationListener() {

        @Override
        public void onLost(Registration registration) {
            log.warn("lost the lease of {}; registering again", registration.id());
        }

        @Override
        public void onSuperseded(Registration registration) {
            log.error("{} was superseded by another process; this one is no longer discoverable", registration.id());
        }

        @Override
        public void onStandby(Registration registration) {
            log.warn(
                    "{} was superseded by another process; this one registers again once the id is free",
                    registration.id());
        }

        @Override
        public void onRefused(Registration registration, RegistryException reason) {
            log.error("registration of {} was rejected: {}", registration.id(), reason.getMessage());
        }
    };

    /**
     * Registers an instance in the background, or updates it if it is already registered. The registry need not be
     * running yet.
     */
    public void register(TagbahnRegistration registration) {
        kept.compute(registration.instance().id(), (id, before) -> {
            if (before == null || before.state().isFinal()) {
                return registry.keepRegistered(registration.instance(), registration.tags(), LOGGING);
            }
            before.updateAsync(registration.instance(), registration.tags()).whenComplete((grant, error) -> {
                if (error != null) {
                    log.warn("the update of {} has not been applied yet: {}", id, error.getMessage());
                }
            });
            return before;
        });
    }

    @Override
    public void register(org.springframework.cloud.client.serviceregistry.Registration registration) {
        register(resolve(registration));
    }

    private static TagbahnRegistration resolve(
            org.springframework.cloud.client.serviceregistry.Registration registration) {
        return registration instanceof OwnRegistration own ? own.current() : (TagbahnRegistration) registration;
    }

    /** Adds concepts to a registered instance, as soon as the registry can resolve their names. */
    void addConcepts(TagbahnRegistration registration, List<String> concepts) {
        Registration running = kept.get(registration.instance().id());
        if (running != null) {
            registry.ontologies().addConcepts(running, concepts);
        }
    }

    /**
     * Changes a running registration, but keeps its status and the tags that its concepts have added. If the registry
     * is unavailable, the client sends the change later.
     *
     * @throws RegistryException if the registry refuses the change; the previous values then stay
     */
    synchronized void update(TagbahnRegistration before, TagbahnRegistration after) {
        Registration running = kept.get(before.instance().id());
        if (running == null || running.state().isFinal()) {
            return;
        }
        Instance previous = running.instance();
        List<Tag> previousTags = running.tags();
        Set<Tag> tags = new LinkedHashSet<>(previousTags);
        before.tags().forEach(tags::remove);
        tags.addAll(after.tags());
        // A new weight alone must not have the description's axioms checked again.
        List<Tag> changed =
                TagsWithAxioms.derive(tags, after.tags().equals(before.tags()) ? previousTags : after.tags());
        Throwable error = failureOf(running.updateAsync(after.instance().withStatus(previous.status()), changed))
                .orElse(null);
        if (error == null) {
            log.info("updated the registration of {}", running.id());
        } else if (error instanceof InvalidArgument || error instanceof Unauthorized) {
            // The client would keep retrying a forbidden change, and every later status would be refused with it.
            failureOf(running.updateAsync(previous, previousTags)).ifPresent(error::addSuppressed);
            throw (RegistryException) error;
        } else {
            log.warn("the update of {} has not been applied yet: {}", running.id(), Causes.reason(error));
        }
    }

    /** Deregisters an instance and waits up to the client's {@code lease.closeTimeout} for the registry. */
    public void deregister(TagbahnRegistration registration) {
        Registration ended = kept.remove(registration.instance().id());
        if (ended != null) {
            ended.close();
        }
    }

    @Override
    public void deregister(org.springframework.cloud.client.serviceregistry.Registration registration) {
        deregister(resolve(registration));
    }

    /** @throws IllegalArgumentException if the status is unknown */
    public synchronized void setStatus(TagbahnRegistration registration, String status) {
        InstanceStatus requested = status(status);
        Registration one = kept.get(registration.instance().id());
        if (one == null || one.state().isFinal() || one.instance().status() == requested) {
            return;
        }
        failureOf(one.updateAsync(one.instance().withStatus(requested)))
                .ifPresentOrElse(
                        error -> log.warn(
                                "the registry has not confirmed yet that {} is {}: {}",
                                one.id(),
                                requested,
                                Causes.reason(error)),
                        () -> log.info("status of {} is now {}", one.id(), requested));
    }

    /** Waits for an update up to the timeout, and returns the reason if the registry has not confirmed it. */
    private Optional<Throwable> failureOf(CompletionStage<LeaseGrant> update) {
        try {
            update.toCompletableFuture().get(closeTimeout.toNanos(), TimeUnit.NANOSECONDS);
            return Optional.empty();
        } catch (ExecutionException e) {
            return Optional.of(Objects.requireNonNullElse(e.getCause(), e));
        } catch (TimeoutException e) {
            return Optional.of(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of(e);
        }
    }

    @Override
    public void setStatus(org.springframework.cloud.client.serviceregistry.Registration registration, String status) {
        setStatus(resolve(registration), status);
    }

    private static InstanceStatus status(String requested) {
        String name = requested.strip().toUpperCase(Locale.ROOT).replace('-', '_');
        return switch (name) {
            // Scripts for Eureka end an override with CANCEL_OVERRIDE.
            case "UP", "CANCEL_OVERRIDE" -> InstanceStatus.UP;
            case "DRAINING" -> InstanceStatus.DRAINING;
            case "OUT_OF_SERVICE", "DOWN", "STARTING", "UNKNOWN" -> InstanceStatus.OUT_OF_SERVICE;
            default -> throw new InvalidStatus(requested);
        };
    }

    /** The annotation sets the response of {@code /actuator/serviceregistry}. Without Spring Web, the JVM ignores it. */
    @ResponseStatus(HttpStatus.BAD_REQUEST)
    private static final class InvalidStatus extends IllegalArgumentException {

        private static final long serialVersionUID = 1;

        InvalidStatus(String requested) {
            super("status must be one of UP, DRAINING, OUT_OF_SERVICE, got '" + requested + "'");
        }
    }

    /** Returns the name of the status that the instance reports, or {@code UNKNOWN} if it is not registered. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    public <T> T getStatus(TagbahnRegistration registration) {
        Registration one = kept.get(registration.instance().id());
        return (T) (one == null ? "UNKNOWN" : one.instance().status().name());
    }

    @Override
    public Object getStatus(org.springframework.cloud.client.serviceregistry.Registration registration) {
        return getStatus(resolve(registration));
    }

    /** Returns the registrations of this process. */
    List<Registration> kept() {
        return List.copyOf(kept.values());
    }

    @Override
    public void close() {
        kept.values().forEach(Registration::close);
        kept.clear();
    }
}
