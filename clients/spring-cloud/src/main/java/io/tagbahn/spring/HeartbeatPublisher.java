// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.model.RegistryException;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.GenericApplicationListenerAdapter;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/**
 * Publishes a {@link HeartbeatEvent} when the service names or a watched service's instances have changed, at most once
 * per interval. Spring Cloud Gateway rebuilds its routes on this event.
 *
 * <p>The registry has no watch for names, so they are polled. Most applications never need them, so polling starts only
 * once the application has listed the services, or if it has a listener for this event.
 */
final class HeartbeatPublisher implements SmartLifecycle {

    private static final Logger log = LoggerFactory.getLogger(HeartbeatPublisher.class);

    /** The event's value. Unlike a plain number, it never equals the value from another discovery client. */
    private record Version(long number) {}

    private final WatchedServices services;
    private final ApplicationContext context;
    private final Duration interval;
    private volatile @Nullable ScheduledExecutorService thread;
    private volatile long published;

    HeartbeatPublisher(WatchedServices services, ApplicationContext context, Duration interval) {
        this.services = services;
        this.context = context;
        this.interval = interval;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // tick() logs its failures, and stop() cancels it
    public void start() {
        CustomizableThreadFactory threads = new CustomizableThreadFactory("tagbahn-heartbeat-event-");
        threads.setDaemon(true);
        ScheduledExecutorService started = Executors.newSingleThreadScheduledExecutor(threads);
        thread = started;
        // A random start, so that applications that have started together list the services at different times.
        long firstMillis = ThreadLocalRandom.current().nextLong(interval.toMillis() / 2, interval.toMillis() + 1);
        started.scheduleWithFixedDelay(this::tick, firstMillis, interval.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void tick() {
        try {
            if (services.idsRequested() || hasListener()) {
                pollNames();
            }
            long version = services.version();
            if (version != published && isRunning()) {
                published = version;
                context.publishEvent(new HeartbeatEvent(this, new Version(version)));
            }
        } catch (RuntimeException e) {
            log.warn("a listener for HeartbeatEvent failed", e);
        }
    }

    private void pollNames() {
        try {
            services.ids();
        } catch (RegistryException e) {
            log.debug("the services are not known yet: {}", e.getMessage());
        }
    }

    /** Ignores listeners for all events, of which every application has some. */
    private boolean hasListener() {
        return context instanceof AbstractApplicationContext known
                && known.getApplicationListeners().stream()
                        .map(GenericApplicationListenerAdapter::new)
                        .anyMatch(listener -> listener.supportsEventType(HeartbeatEvent.class)
                                && !listener.supportsEventType(ApplicationEvent.class));
    }

    @Override
    public void stop() {
        ScheduledExecutorService running = thread;
        thread = null;
        if (running != null) {
            running.shutdownNow();
        }
    }

    @Override
    public boolean isRunning() {
        return thread != null;
    }
}
