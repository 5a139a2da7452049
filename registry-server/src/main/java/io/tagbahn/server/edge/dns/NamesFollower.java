// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.CatalogPage;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.namespace.Namespaces;
import io.tagbahn.server.service.lookup.WatchService;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a {@link NamesByCase} index for each namespace in sync with the catalog's names. Confined to one thread. */
final class NamesFollower {

    private static final Logger log = LoggerFactory.getLogger(NamesFollower.class);

    private static final Duration WAIT = Duration.ofSeconds(30);

    /** Delay between two polls, so that changes are read in batches. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    private static final Duration RETRY = Duration.ofSeconds(1);

    private final WatchService watches;
    private final CallContext context;
    private final Namespaces namespaces;
    private final Scheduler loop;
    private final DnsCounts counts;
    private @Nullable Map<Namespace, NamesByCase> current;
    /** The index that is being rebuilt. The previous index is served until this one is complete. */
    private @Nullable Map<Namespace, NamesByCase> partial;

    private Optional<String> token = Optional.empty();
    private boolean following;
    private boolean closed;
    private Scheduler.Scheduled next = () -> {};

    NamesFollower(WatchService watches, CallContext context, Namespaces namespaces, Scheduler loop, DnsCounts counts) {
        this.watches = watches;
        this.context = context;
        this.namespaces = namespaces;
        this.loop = loop;
        this.counts = counts;
    }

    /** Returns the indexes of a namespace and its fallback, or empty until the catalog has been read once. */
    Optional<List<NamesByCase>> names(Namespace namespace) {
        return Optional.ofNullable(current)
                .map(indexes -> Stream.concat(Stream.of(namespace), namespaces.fallback(namespace).stream())
                        .map(indexes::get)
                        .filter(Objects::nonNull)
                        .toList());
    }

    /** Returns false while the catalog cannot be read, so that a name which the indexes lack may exist. */
    boolean isFollowing() {
        return following;
    }

    void start() {
        loop.execute(this::read);
    }

    void close() {
        loop.execute(() -> {
            closed = true;
            next.cancel();
        });
    }

    private void read() {
        if (!closed) {
            watches.catalogOfKeys(token, following ? WAIT : Duration.ZERO, context)
                    .whenCompleteAsync(this::onPage, loop);
        }
    }

    private void onPage(@Nullable CatalogPage page, @Nullable Throwable error) {
        if (page == null) {
            Throwable cause = Futures.cause(Objects.requireNonNull(error));
            if (!(cause instanceof RegistryException)) {
                log.error("failed to read the catalog", cause);
            }
            following = false;
            scheduleRead(RETRY);
            return;
        }
        Map<Namespace, NamesByCase> into = indexFor(page);
        for (String key : page.added()) {
            into.computeIfAbsent(StoreKeys.namespace(key), first -> new NamesByCase())
                    .add(StoreKeys.plain(key));
        }
        for (String key : page.removed()) {
            into.computeIfPresent(StoreKeys.namespace(key), (namespace, index) -> {
                index.remove(StoreKeys.plain(key));
                return index.size() == 0 ? null : index;
            });
        }
        token = Optional.of(page.token());
        if (page.more()) {
            read();
            return;
        }
        current = into;
        following = true;
        counts.names = into.values().stream().mapToInt(NamesByCase::size).sum();
        partial = null;
        scheduleRead(PAUSE);
    }

    /** Returns the index to apply a page to: a new one after a reset, otherwise the partial or the current one. */
    private Map<Namespace, NamesByCase> indexFor(CatalogPage page) {
        Map<Namespace, NamesByCase> index = partial != null ? partial : current;
        if (index == null || page.reset()) {
            index = new HashMap<>();
            partial = index;
        }
        return index;
    }

    private void scheduleRead(Duration pause) {
        if (!closed) {
            next = loop.after(pause, this::read);
        }
    }
}
