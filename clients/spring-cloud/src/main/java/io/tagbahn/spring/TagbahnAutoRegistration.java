// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.model.Tag;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.EventListener;

/**
 * Registers this application once its web server is listening, and takes it out of traffic before the server stops.
 *
 * <p>At shutdown, the instance is marked DRAINING so that lookups no longer return it, keeps serving for the drain
 * time, and is deregistered. Only then does Spring Boot stop the web server. This lifecycle is therefore the last to
 * start and the first to stop.
 */
public final class TagbahnAutoRegistration implements AutoServiceRegistration, SmartLifecycle {

    private static final Logger log = LoggerFactory.getLogger(TagbahnAutoRegistration.class);

    private final TagbahnServiceRegistry registry;
    private final RegistrationSource source;
    private final ApplicationAvailability availability;
    private final boolean followReadiness;
    private final List<String> concepts;
    private final ApplicationContext context;
    private volatile @Nullable TagbahnRegistration current;
    /** The properties as of the last refresh. */
    private volatile TagbahnProperties.Registered config;

    private volatile List<Tag> descriptionTags;
    private volatile boolean running;
    private volatile boolean draining;

    TagbahnAutoRegistration(
            TagbahnServiceRegistry registry,
            RegistrationSource source,
            ApplicationAvailability availability,
            ApplicationContext context,
            TagbahnProperties.Registered config) {
        this.context = context;
        this.registry = registry;
        this.source = source;
        this.availability = availability;
        this.followReadiness = config.followReadiness();
        this.config = config;
        this.descriptionTags = DescriptionResource.tags(config, context);
        this.concepts = config.concepts();
    }

    @EventListener
    void readinessChanged(AvailabilityChangeEvent<ReadinessState> event) {
        TagbahnRegistration registration = current;
        if (followReadiness && registration != null && !draining) {
            registry.setStatus(registration, status(event.getState()));
        }
    }

    private static String status(ReadinessState state) {
        return state == ReadinessState.ACCEPTING_TRAFFIC ? "UP" : "DRAINING";
    }

    @Override
    public void start() {
        running = true;
        draining = false;
        register();
    }

    private synchronized void register() {
        // Spring Boot sets these properties when its servers start. The event for that differs between Boot 3 and 4.
        Optional<TagbahnRegistration> made = source.registration(
                        port("local.server.port"),
                        managementPort(),
                        !followReadiness || availability.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC)
                .map(initial -> source.described(initial.instance(), managementPort(), config, descriptionTags));
        if (made.isEmpty()) {
            log.info("not registering: there is no web server and tagbahn.registration.port is not set");
            return;
        }
        current = made.get();
        context.publishEvent(new InstancePreRegisteredEvent(this, made.get()));
        registry.register(made.get());
        registry.addConcepts(made.get(), concepts);
        // As with Eureka, the event does not wait for the registry, which may be down.
        context.publishEvent(new InstanceRegisteredEvent<>(this, made.get()));
    }

    /**
     * Applies the weight, metadata, tags, description, named ports and drain time, without a gap in the registration.
     *
     * @throws io.tagbahn.model.RegistryException if a value is invalid or forbidden; the previous values then stay
     */
    synchronized void refresh(TagbahnProperties.Registered changed) {
        List<Tag> changedTags = DescriptionResource.tags(changed, context);
        TagbahnRegistration before = current;
        if (before != null && !draining) {
            TagbahnRegistration after = source.described(before.instance(), managementPort(), changed, changedTags);
            if (!after.equals(before)) {
                registry.update(before, after);
                current = after;
            }
            if (!after.tags().containsAll(before.tags())) {
                registry.addConcepts(after, concepts); // a removed tag may have been the IRI of one of them
            }
        }
        config = changed;
        descriptionTags = changedTags;
    }

    private Optional<Integer> managementPort() {
        Optional<Integer> management = port("local.management.port");
        return management.equals(port("local.server.port")) ? Optional.empty() : management;
    }

    private Optional<Integer> port(String property) {
        return Optional.ofNullable(context.getEnvironment().getProperty(property, Integer.class));
    }

    /** Returns a view of the registration that can be created before the web server starts. */
    OwnRegistration asBean() {
        return new OwnRegistration(this, source, context.getEnvironment());
    }

    /** Returns the current registration, or empty while the application is not registered. */
    public Optional<TagbahnRegistration> registration() {
        return Optional.ofNullable(current);
    }

    @Override
    public void stop() {
        TagbahnRegistration registration = current;
        running = false;
        if (registration == null) {
            return;
        }
        draining = true;
        registry.setStatus(registration, "DRAINING");
        awaitOthers();
        registry.deregister(registration);
        current = null;
    }

    /** Waits for the drain time while the web server keeps serving. */
    private void awaitOthers() {
        Duration drain = config.drain();
        log.info("draining for {}", drain);
        try {
            new CountDownLatch(1).await(drain.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** Returns the highest phase, so that this stops before Spring Boot's web servers. */
    @Override
    public int getPhase() {
        return Integer.MAX_VALUE;
    }
}
