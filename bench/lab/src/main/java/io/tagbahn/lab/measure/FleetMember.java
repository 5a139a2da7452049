// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.lab.measure;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;

/** One instance of a service, which watches five other services, and what its client has observed. Thread-safe. */
final class FleetMember {

    static final int WATCHES = 5;
    static final int INSTANCES_PER_SERVICE = 10;

    final AtomicInteger failedCalls = new AtomicInteger();
    final AtomicInteger lostConnections = new AtomicInteger();
    final AtomicInteger lostLeases = new AtomicInteger();
    /** Responses with a changed result. */
    final AtomicInteger results = new AtomicInteger();
    /** Responses that lacked an instance. All instances are alive throughout a run. */
    final AtomicInteger incompleteResults = new AtomicInteger();
    /** Times that an instance was missing for longer than the client retains it. */
    final AtomicInteger drops = new AtomicInteger();

    private final int number;
    private final int services;
    /** For each watch, when a node last confirmed that it has all instances, or 0 if it lacks one. */
    private final AtomicLongArray completeNanos = new AtomicLongArray(WATCHES);

    FleetMember(int number, int members) {
        this.number = number;
        this.services = members / INSTANCES_PER_SERVICE;
    }

    int number() {
        return number;
    }

    Instance instance() {
        HostPort address =
                HostPort.parse("10." + number / 62_500 + "." + number / 250 % 250 + "." + (1 + number % 250) + ":8080");
        return Instance.of(new ServiceName(service(0)), address);
    }

    /** Returns the name of the service that a watch follows. */
    String watched(int watch) {
        return service(1 + watch);
    }

    private String service(int offset) {
        return "service-" + (number + offset) % services;
    }

    /** Records how many instances a watch has after a response. */
    void confirmed(int watch, int instances) {
        boolean complete = instances == INSTANCES_PER_SERVICE;
        completeNanos.set(watch, complete ? System.nanoTime() : 0);
        if (!complete) {
            incompleteResults.incrementAndGet();
        }
    }

    boolean isCompleteSince(long nanos) {
        for (int watch = 0; watch < WATCHES; watch++) {
            long confirmedNanos = completeNanos.get(watch);
            if (confirmedNanos == 0 || confirmedNanos - nanos < 0) {
                return false;
            }
        }
        return true;
    }
}
