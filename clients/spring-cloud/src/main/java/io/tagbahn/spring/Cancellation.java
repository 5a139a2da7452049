// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.RequestData;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;

/**
 * An attribute of a reactive request that signals its cancellation, as by Reactor's {@code timeout}. Spring's load balancer reports no end
 * of such a request, and a timer could not tell it from one that is only slow. Thread-safe.
 */
final class Cancellation {

    static final String ATTRIBUTE = Cancellation.class.getName();

    private final CompletableFuture<Void> signalled = new CompletableFuture<>();

    static Optional<Cancellation> of(Request<?> request) {
        return request.getContext() instanceof RequestDataContext context
                ? Optional.ofNullable(context.getClientRequest())
                        .map(RequestData::getAttributes)
                        .map(attributes -> (Cancellation) attributes.get(ATTRIBUTE))
                : Optional.empty();
    }

    void signal() {
        signalled.complete(null);
    }

    void thenRun(Runnable action) {
        var _ = signalled.thenRun(action);
    }
}
