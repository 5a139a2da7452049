// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.ServicesQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The registered service names, without tags. Keeps the last list through outages. Thread-safe. */
final class ServiceNames {

    private static final Logger log = LoggerFactory.getLogger(ServiceNames.class);

    private static final int NAMES_MAX = 100_000;
    private static final ServicesQuery BY_NAME =
            new ServicesQuery("", "name", OptionalInt.of(10_000), Optional.empty());

    private final RegistryClient registry;
    private final Runnable onChange;
    private volatile @Nullable List<String> last;
    private volatile @Nullable Set<String> lastInLowerCase;

    ServiceNames(RegistryClient registry, Runnable onChange) {
        this.registry = registry;
        this.onChange = onChange;
    }

    /** Returns the last list, or empty if the registry has never returned one. */
    Optional<List<String>> last() {
        return Optional.ofNullable(last);
    }

    /** Returns whether the registry has returned a list that does not have this name in any letter case. */
    boolean lacks(String name) {
        Set<String> known = lastInLowerCase;
        return known != null && !known.contains(name.toLowerCase(Locale.ROOT));
    }

    /** Asks the registry. The future fails only if the registry has never returned a list. */
    CompletableFuture<List<String>> fetch() {
        return fetch(BY_NAME, new ArrayList<>(), true).toCompletableFuture().exceptionallyCompose(error -> {
            log.debug("cannot list the services: {}", error.getMessage());
            return last().map(CompletableFuture::completedFuture)
                    .orElseGet(() -> CompletableFuture.failedFuture(error));
        });
    }

    private CompletionStage<List<String>> fetch(ServicesQuery query, List<String> names, boolean completeSoFar) {
        return registry.inventory().servicesAsync(query).thenCompose(page -> {
            if (page.total() > NAMES_MAX) {
                throw new RegistryFault("cannot list more than " + NAMES_MAX + " services, got " + page.total());
            }
            page.services().stream()
                    .filter(service -> service.counts().total() > 0)
                    .forEach(service -> names.add(service.name()));
            boolean complete = completeSoFar && !page.mayBeIncomplete();
            return page.nextCursor()
                    .map(cursor -> fetch(query.after(cursor), names, complete))
                    .orElseGet(() -> CompletableFuture.completedFuture(update(names, complete)));
        });
    }

    private synchronized List<String> update(List<String> names, boolean complete) {
        List<String> before = last;
        List<String> now = before == null || complete
                ? List.copyOf(names)
                : Stream.concat(before.stream(), names.stream()).distinct().toList();
        last = now;
        if (!now.equals(before)) {
            lastInLowerCase =
                    now.stream().map(name -> name.toLowerCase(Locale.ROOT)).collect(Collectors.toSet());
            onChange.run();
        }
        return now;
    }
}
