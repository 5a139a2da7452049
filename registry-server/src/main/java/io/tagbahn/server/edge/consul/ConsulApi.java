// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.HostPort;
import io.tagbahn.server.edge.ConsulDirectory;
import io.tagbahn.server.edge.InstanceWrites;
import io.tagbahn.server.edge.http.Route;
import io.tagbahn.server.service.Services;
import io.tagbahn.server.service.gateway.Mirrored;
import io.tagbahn.server.service.gateway.RegistryMirror;
import io.tagbahn.server.service.registration.CheckService;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Consul's service discovery API. Writes go to the same services as those of any other API. */
public final class ConsulApi implements AutoCloseable {

    private final BlockingQueries queries;
    private final List<Route> routes = new ArrayList<>();
    private final ConsulDirectory directory;

    /**
     * Builds the API on a mirror that has not started yet.
     *
     * @param advertised this node's address; not called before the node is ready
     * @param thread computes results that are not cached
     */
    public ConsulApi(
            ConsulConfig config,
            Services services,
            CheckService checks,
            RegistryMirror mirror,
            Supplier<HostPort> advertised,
            Scheduler thread,
            LongSupplier ticker,
            InstantSource clock) {
        ConsulCatalog catalog = new ConsulCatalog();
        Documents documents = new Documents(config.datacenter());
        Mirrored<ConsulCatalog> mirrored = new Mirrored<>(mirror, catalog);
        this.queries = new BlockingQueries(mirror, mirrored, config, thread, ticker, clock);
        this.directory = new ConsulLookups(
                config.datacenter(),
                context -> mirrored.read(context, (current, viewer) -> current.views(viewer, viewer.lookupOrder())),
                advertised,
                CallContext.NONE);
        mirror.follow((namespace, updated, removed) -> queries.changed(catalog.apply(namespace, updated, removed)));
        services.guard().namespaces().onChange(queries::namespacesChanged);
        routes.addAll(new CatalogRoutes(mirror, queries, documents).routes());
        routes.addAll(new AgentRoutes(mirror, queries, documents).routes());
        routes.addAll(new MemberRoutes(services, mirror, config, advertised).routes());
        routes.addAll(new WriteRoutes(services, checks, mirror, mirrored, config, new InstanceWrites()).routes());
        routes.addAll(new UnsupportedRoutes(queries).routes());
        routes.replaceAll(new Tenancy(config, services.guard())::guarded);
    }

    public List<Route> routes() {
        return List.copyOf(routes);
    }

    /** Returns the lookups for the DNS server. */
    public ConsulDirectory directory() {
        return directory;
    }

    /** Returns the number of requests that wait for a change or for their result. */
    public int waiting() {
        return queries.waiting();
    }

    /** Answers the waiting requests. */
    @Override
    public void close() {
        queries.close();
    }
}
