// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistrationState;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.text.Causes;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.springframework.beans.factory.ObjectProvider;

/**
 * Probes the registry in the background, so that a health check never waits for it. Independent of Spring Boot's health
 * API, which moved in Boot 4. Thread-safe.
 */
final class RegistryHealth implements AutoCloseable {

    /** @param status {@code UP}, {@code UNKNOWN} or {@code DOWN} */
    record Report(String status, Map<String, String> details) {}

    private final RegistryClient registry;
    private final ObjectProvider<TagbahnServiceRegistry> registrations;
    private final Duration interval;
    private volatile Report connection = unknown("no response yet");
    private volatile boolean closed;

    private RegistryHealth(
            RegistryClient registry, ObjectProvider<TagbahnServiceRegistry> registrations, Duration interval) {
        this.registry = registry;
        this.registrations = registrations;
        this.interval = interval;
    }

    static RegistryHealth start(
            RegistryClient registry,
            ObjectProvider<TagbahnServiceRegistry> registrations,
            TagbahnProperties properties) {
        RegistryHealth health = new RegistryHealth(
                registry, registrations, properties.discovery().heartbeatInterval());
        health.probe();
        return health;
    }

    private static Report unknown(String reason) {
        return new Report("UNKNOWN", Map.of("registry", reason));
    }

    private void probe() {
        if (closed) {
            return;
        }
        registry.statusAsync().whenComplete((node, error) -> {
            connection = error == null ? new Report("UP", Map.of("node", node.id())) : unknown(Causes.reason(error));
            // Jitter, so that applications that have started together drift apart.
            registry.engine()
                    .after(
                            interval.multipliedBy(ThreadLocalRandom.current().nextInt(80, 101))
                                    .dividedBy(100),
                            this::probe);
        });
    }

    /** Returns the result of the last probe, with the current states of this application's registrations. */
    Report report() {
        Report last = connection;
        Map<String, String> details = new LinkedHashMap<>(last.details());
        String status = last.status();
        TagbahnServiceRegistry own = registrations.getIfAvailable();
        for (Registration registration : own == null ? List.<Registration>of() : own.kept()) {
            RegistrationState state = registration.state();
            details.put(registration.id().toString(), state.name());
            Map<String, String> pending = registration.pendingConcepts();
            pending.forEach((concept, reason) -> details.put("concept " + concept, reason));
            boolean waiting =
                    state == RegistrationState.LOST || state == RegistrationState.STANDBY || !pending.isEmpty();
            if (state == RegistrationState.SUPERSEDED || state == RegistrationState.REFUSED) {
                status = "DOWN";
            } else if (waiting && status.equals("UP")) {
                status = "UNKNOWN";
            }
        }
        return new Report(status, details);
    }

    @Override
    public void close() {
        closed = true;
    }
}
