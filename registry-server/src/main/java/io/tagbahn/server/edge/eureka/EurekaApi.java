// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.eureka;

import io.tagbahn.server.edge.InstanceWrites;
import io.tagbahn.server.edge.http.Route;
import io.tagbahn.server.namespace.Namespaces;
import io.tagbahn.server.service.Services;
import io.tagbahn.server.service.gateway.Mirrored;
import io.tagbahn.server.service.gateway.RegistryMirror;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Eureka's API. Reads come from the mirror; writes go to the same services as those of any other API. */
public final class EurekaApi {

    private final List<Route> routes;
    private final WarmUp warmUp;

    /**
     * Builds the API on a mirror that has not started yet.
     *
     * @param lastRun a time at which the node ran before, if it did; clients may then hold a registry that it has lost
     * @param warmUpTime how long a restarted node withholds listings if the leases were lost
     * @param thread renders responses that are not cached
     */
    public EurekaApi(
            Services services,
            RegistryMirror mirror,
            Optional<Instant> lastRun,
            Duration warmUpTime,
            Executor thread,
            LongSupplier ticker,
            InstantSource clock) {
        Namespaces namespaces = services.guard().namespaces();
        EurekaIndexes indexes = new EurekaIndexes(namespaces, ticker);
        namespaces.onChange(() -> thread.execute(indexes::dropDeleted));
        this.warmUp = new WarmUp(warmUpTime, lastRun, clock.instant(), ticker);
        if (lastRun.isPresent()) {
            indexes.markGap();
        }
        mirror.onLoad(loaded -> {
            indexes.markGap();
            warmUp.loaded(loaded);
        });
        mirror.follow(indexes::apply);
        Mirrored<EurekaIndexes> mirrored = new Mirrored<>(mirror, indexes);
        this.routes = Stream.concat(
                        new ReadRoutes(
                                        context -> mirrored.read(context, EurekaIndexes::views),
                                        warmUp,
                                        new ResponseCache(thread))
                                .routes().stream(),
                        new WriteRoutes(services, mirrored, warmUp, new InstanceWrites()).routes().stream())
                .flatMap(EurekaDialect::atEveryPath)
                .toList();
    }

    /** Call once the node has joined its cluster. */
    public void start() {
        warmUp.begin();
    }

    public List<Route> routes() {
        return routes;
    }
}
