// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.NamesPage;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The registered service names, without tags. Keeps the last list through outages. Thread-safe. */
final class ServiceNames {

    private static final Logger log = LoggerFactory.getLogger(ServiceNames.class);

    private final RegistryClient registry;
    private final Runnable onChange;
    private volatile @Nullable List<String> last;

    ServiceNames(RegistryClient registry, Runnable onChange) {
        this.registry = registry;
        this.onChange = onChange;
    }

    /** Asks the registry. The future fails only if the registry has never returned a list. */
    CompletableFuture<List<String>> fetch() {
        return registry.allNamesAsync()
                .toCompletableFuture()
                .thenApply(this::update)
                .exceptionallyCompose(error -> {
                    log.debug("cannot list the services: {}", error.getMessage());
                    List<String> known = last;
                    return known == null
                            ? CompletableFuture.failedFuture(error)
                            : CompletableFuture.completedFuture(known);
                });
    }

    private synchronized List<String> update(NamesPage page) {
        Stream<String> names = page.names().stream().filter(entry -> Tag.parse(entry) instanceof ServiceName);
        List<String> before = last;
        if (before != null && page.mayBeIncomplete()) {
            names = Stream.concat(before.stream(), names).distinct();
        }
        List<String> now = names.toList();
        last = now;
        if (!now.equals(before)) {
            onChange.run();
        }
        return now;
    }
}
