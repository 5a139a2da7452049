// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Unauthorized;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Logs why a copy cannot start or follow the registry. A cause is logged once, however many parts of the copy it
 * affects and however often they retry. It is logged again only if it returns after all of them have recovered. Not
 * thread-safe.
 */
final class CopyFailures {

    private final Consumer<RegistryException> log;

    /** The parts that have failed for each cause since they last worked. */
    private final Map<String, Set<Object>> partsByCause = new HashMap<>();

    CopyFailures(Consumer<RegistryException> log) {
        this.log = log;
    }

    /** Notes the outcome of a part's last attempt. */
    void update(Object part, Optional<RegistryException> failure) {
        if (failure.isPresent()) {
            Set<Object> parts = partsByCause.computeIfAbsent(causeOf(failure.get()), first -> new HashSet<>());
            if (parts.isEmpty()) {
                log.accept(failure.get());
            }
            parts.add(part);
        } else if (!partsByCause.isEmpty()) {
            partsByCause.values().forEach(parts -> parts.remove(part));
            partsByCause.values().removeIf(Set::isEmpty);
        }
    }

    /** Ignores the message, which names the node, the method or the time of one attempt. */
    private static String causeOf(RegistryException error) {
        if (error instanceof Unauthorized denied) {
            return denied.reason().name();
        }
        return error instanceof InvalidArgument invalid
                ? invalid.field()
                : error.getClass().getName();
    }
}
