// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.routes;

import io.micrometer.core.instrument.Counter;
import io.tagbahn.concurrent.ThreadScheduler;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.router.Dispatcher;
import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.TextFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads a routes file and reloads it when its content changes. A bad file leaves the old rules active. It polls,
 * because file notifications miss bind mounts and the symbolic links that Kubernetes swaps.
 */
public final class RoutesFile implements AutoCloseable {

    private static final int BYTES_MAX = 1 << 20;
    private static final Duration POLL = Duration.ofMillis(250);
    private static final Logger log = LoggerFactory.getLogger(RoutesFile.class);

    private final Path file;
    private final RoutesParser parser;
    private final Consumer<List<Route>> listener;
    private final Counter failures;
    private final ThreadScheduler timer = new ThreadScheduler("router-routes", ThreadScheduler.OnClose.DISCARD);
    /** The text that was last applied or rejected, or the reason why the file was unreadable. Null to reload. */
    private @Nullable String handled = "";
    /** The same for the last poll. */
    private String seen = "";

    private RoutesFile(Path file, Dispatcher dispatcher, Consumer<List<Route>> listener) {
        this.file = file;
        this.parser = new RoutesParser(dispatcher.config().rateLimit(), dispatcher.nanos());
        this.listener = listener;
        this.failures = Counter.builder("tagbahn.router.reload.failures")
                .description("Versions of the routes file that were rejected")
                .register(dispatcher.meters());
    }

    /**
     * Passes the file's routes to the listener, now and after each change.
     *
     * @throws InvalidArgument if the file is invalid now
     */
    public static RoutesFile watch(Path file, Dispatcher dispatcher, Consumer<List<Route>> listener) {
        RoutesFile routes = new RoutesFile(file, dispatcher, listener);
        try {
            TextFile text = TextFile.read(file, BYTES_MAX);
            listener.accept(routes.parser.parse(text, log::warn));
            routes.handled = text.text();
        } catch (BadTextFile e) {
            throw new InvalidArgument(e.location(), e.reason());
        }
        routes.timer.after(POLL, routes::poll);
        return routes;
    }

    /** Makes the next polls apply or reject the file, even if it is unchanged. */
    public void reload() {
        timer.execute(() -> handled = null);
    }

    private void poll() {
        timer.after(POLL, this::poll);
        TextFile text;
        try {
            text = TextFile.read(file, BYTES_MAX);
        } catch (BadTextFile e) {
            if (isNewAndStable(e.reason())) {
                reject(e);
            }
            return;
        }
        if (isNewAndStable(text.text())) {
            try {
                List<Route> routes = parser.parse(text, log::warn);
                listener.accept(routes);
                log.info("reloaded {}; routes: {}", file, routes.size());
            } catch (BadTextFile e) {
                reject(e);
            }
        }
    }

    /** Waits for two equal polls, because half of a file that is being written may be valid too. */
    private boolean isNewAndStable(String content) {
        boolean due = content.equals(seen) && !content.equals(handled);
        seen = content;
        if (due) {
            handled = content;
        }
        return due;
    }

    private void reject(BadTextFile why) {
        failures.increment();
        log.warn("keeping the old routes: {}", why.getMessage());
    }

    @Override
    public void close() {
        timer.close();
    }
}
