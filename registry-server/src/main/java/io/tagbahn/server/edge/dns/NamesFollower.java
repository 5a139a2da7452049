// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.netty.channel.EventLoop;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.CatalogPage;
import io.tagbahn.model.RegistryException;
import io.tagbahn.server.service.WatchService;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps {@link NamesByCase} as the catalogue has them. Lives on one event loop. */
final class NamesFollower {

    private static final Logger log = LoggerFactory.getLogger(NamesFollower.class);

    private static final Duration WAIT = Duration.ofSeconds(30);

    /** Between two pages of changes, so that many changes are read together. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    private static final Duration RETRY = Duration.ofSeconds(1);

    private final WatchService watches;
    private final EventLoop loop;
    private final DnsCounts counts;
    private @Nullable NamesByCase whole;
    /** A copy that is being read; what was known before holds until then. */
    private @Nullable NamesByCase partial;

    private Optional<String> token = Optional.empty();
    private boolean closed;
    private @Nullable Future<?> next;

    NamesFollower(WatchService watches, EventLoop loop, DnsCounts counts) {
        this.watches = watches;
        this.loop = loop;
        this.counts = counts;
    }

    /** Absent until they have been read once. */
    Optional<NamesByCase> names() {
        return Optional.ofNullable(whole);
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
                    .whenCompleteAsync(this::took, loop);
        }
    }

    private void took(@Nullable CatalogPage page, @Nullable Throwable error) {
        if (page == null) {
            Throwable cause = Futures.cause(error);
            if (!(cause instanceof RegistryException)) {
                log.error("the catalogue can't be read", cause);
            }
            again(RETRY);
            return;
        }
        NamesByCase into = inWork(page);
        page.added().forEach(into::add);
        page.removed().forEach(into::remove);
        token = Optional.of(page.token());
        if (page.more()) {
            read();
            return;
        }
        whole = into;
        counts.names = into.size();
        partial = null;
        again(PAUSE);
    }

    /** What a page goes into: a new copy where one begins, else the one that is being read or held. */
    private NamesByCase inWork(CatalogPage page) {
        NamesByCase held = partial != null ? partial : whole;
        if (held == null || page.reset()) {
            held = new NamesByCase();
            partial = held;
        }
        return held;
    }

    private void again(Duration pause) {
        if (!closed) {
            next = loop.schedule(this::read, pause.toNanos(), TimeUnit.NANOSECONDS);
        }
    }
}
