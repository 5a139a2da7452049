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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads a routes file with the queries and rules that it names, and reloads them when their content changes. A bad file leaves
 * the old routes active. It polls, because file notifications miss bind mounts and the symbolic links that Kubernetes swaps.
 */
public final class RoutesFile implements AutoCloseable {

    /** Receives the routes. */
    public interface Table {

        /** Returns whether the routes could serve requests now; see {@link Dispatcher#prepare}. */
        boolean prepare(List<Route> routes);

        void replace(List<Route> routes);
    }

    /** One reading of the files. It has no routes if it has an error. */
    private record Version(
            FileSnapshot files, List<Route> routes, List<String> warnings, Optional<InvalidArgument> error) {}

    /** How far the newest version has come. */
    private enum Stage {
        /** The next poll must find the same content, because half of a file that is being written may be valid too. */
        READ,
        /** Its selections are loading, and the old routes serve meanwhile. */
        PREPARING,
        /** It was applied or rejected. */
        DONE
    }

    private static final Duration POLL = Duration.ofMillis(250);
    private static final int POLLS_UNTIL_WARNING = 20;
    private static final Logger log = LoggerFactory.getLogger(RoutesFile.class);

    private final Path file;
    private final Dispatcher dispatcher;
    private final Table table;
    private final Counter failures;
    private final ThreadScheduler timer = new ThreadScheduler("router-routes", ThreadScheduler.OnClose.DISCARD);
    private Version newest;
    private Stage stage = Stage.DONE;
    private long preparingPolls;

    private RoutesFile(Path file, Dispatcher dispatcher, Table table) {
        this.file = file;
        this.dispatcher = dispatcher;
        this.table = table;
        this.failures = Counter.builder("tagbahn.router.reload.failures")
                .description("Versions of the routes file that were rejected")
                .register(dispatcher.meters());
        this.newest = read();
    }

    /**
     * Passes the file's routes to the table, now and after each change.
     *
     * @throws InvalidArgument if a file is invalid now
     */
    public static RoutesFile watch(Path file, Dispatcher dispatcher, Table table) {
        RoutesFile routes = new RoutesFile(file, dispatcher, table);
        routes.validate();
        table.replace(routes.newest.routes());
        routes.timer.after(POLL, routes::poll);
        return routes;
    }

    /** Makes the next polls apply or reject the files, even if they are unchanged. */
    public void reload() {
        timer.execute(() -> stage = Stage.READ);
    }

    private Version read() {
        FileSnapshot files = new FileSnapshot();
        RoutesParser parser = new RoutesParser(
                dispatcher.config().rateLimit(), dispatcher.nanos(), name -> files.read(file.resolveSibling(name)));
        List<String> warnings = new ArrayList<>();
        try {
            List<Route> routes = parser.parse(TextFile.decode(file.toString(), files.read(file)), warnings::add);
            return new Version(files, routes, warnings, Optional.empty());
        } catch (BadTextFile e) {
            return new Version(files, List.of(), warnings, Optional.of(new InvalidArgument(e.location(), e.reason())));
        } catch (InvalidArgument e) {
            return new Version(files, List.of(), warnings, Optional.of(e));
        }
    }

    private void validate() {
        if (newest.error().isPresent()) {
            throw newest.error().get();
        }
        newest.warnings().forEach(log::warn);
    }

    private void poll() {
        try {
            if (!newest.files().isCurrent()) {
                newest = read();
                stage = Stage.READ;
            } else if (stage != Stage.DONE) {
                apply();
            }
        } catch (InvalidArgument e) {
            stage = Stage.DONE;
            failures.increment();
            log.warn("keeping the old routes: {}", e.getMessage());
        } finally {
            timer.after(POLL, this::poll);
        }
    }

    private void apply() {
        if (stage == Stage.READ) {
            validate();
        }
        if (table.prepare(newest.routes())) {
            table.replace(newest.routes());
            stage = Stage.DONE;
            log.info("reloaded {}; routes: {}", file, newest.routes().size());
        } else if (stage == Stage.READ) {
            stage = Stage.PREPARING;
            preparingPolls = 0;
            log.info("keeping the old routes until the new selections of {} have their hosts", file);
        } else if (++preparingPolls == POLLS_UNTIL_WARNING) {
            log.warn(
                    "still keeping the old routes: a new selection of {} has no hosts yet, and the registry is"
                            + " unavailable or may lack some. The change applies as soon as that ends",
                    file);
        }
    }

    @Override
    public void close() {
        timer.close();
    }
}
