// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.netty.channel.EventLoop;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.CatalogPage;
import io.tagbahn.model.RegistryException;
import io.tagbahn.server.service.WatchService;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a {@link NamesByCase} index in sync with the catalog. Confined to one event loop. */
final class NamesFollower {

    private static final Logger log = LoggerFactory.getLogger(NamesFollower.class);

    private static final Duration WAIT = Duration.ofSeconds(30);

    /** Delay between two polls, so that changes are read in batches. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    private static final Duration RETRY = Duration.ofSeconds(1);

    private final WatchService watches;
    private final EventLoop loop;
    private final DnsCounts counts;
    private @Nullable NamesByCase current;
    /** The index that is being rebuilt. The previous index is served until this one is complete. */
    private @Nullable NamesByCase partial;

    private Optional<String> token = Optional.empty();
    private boolean closed;
    private @Nullable Future<?> next;

    NamesFollower(WatchService watches, EventLoop loop, DnsCounts counts) {
        this.watches = watches;
        this.loop = loop;
        this.counts = counts;
    }

    /** Returns the index, or empty until the catalog has been read once. */
    Optional<NamesByCase> names() {
        return Optional.ofNullable(current);
    }

    void start() {
        loop.execute(this::read);
    }

    void close() {
        loop.execute(() -> {
            closed = true;
            Future<?> waiting = next;
            if (waiting != null) {
                waiting.cancel(false);
            }
        });
    }

    private void read() {
        if (!closed) {
            watches.catalog(token, OptionalInt.empty(), Optional.of(WAIT), CallContext.NONE)
                    .whenCompleteAsync(this::onPage, loop);
        }
    }

    private void onPage(@Nullable CatalogPage page, @Nullable Throwable error) {
        if (page == null) {
            Throwable cause = Futures.cause(Objects.requireNonNull(error));
            if (!(cause instanceof RegistryException)) {
                log.error("failed to read the catalog", cause);
            }
            scheduleRead(RETRY);
            return;
        }
        NamesByCase into = indexFor(page);
        page.added().forEach(into::add);
        page.removed().forEach(into::remove);
        token = Optional.of(page.token());
        if (page.more()) {
            read();
            return;
        }
        current = into;
        counts.names = into.size();
        partial = null;
        scheduleRead(PAUSE);
    }

    /** Returns the index to apply a page to: a new one after a reset, otherwise the partial or the current one. */
    private NamesByCase indexFor(CatalogPage page) {
        NamesByCase index = partial != null ? partial : current;
        if (index == null || page.reset()) {
            index = new NamesByCase();
            partial = index;
        }
        return index;
    }

    private void scheduleRead(Duration pause) {
        if (!closed) {
            next = loop.schedule(this::read, pause.toNanos(), TimeUnit.NANOSECONDS);
        }
    }
}
