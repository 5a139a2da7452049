// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.WatchListener;
import io.tagbahn.client.internal.hosts.InstanceChanges;
import io.tagbahn.client.internal.runtime.ClientEngine;
import io.tagbahn.client.internal.runtime.Subscription;
import io.tagbahn.model.Availability;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.RankedInstance;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.TagPeers;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reduces the watch of a name, which also finds the plain tag of that spelling, to the instances of the service.
 *
 * <p>Instances with the tag can keep that watch from falling back, although the service has none to call. For as long as that lasts,
 * the lists come from a query for the service, which does fall back but costs the registry more.
 */
final class ServiceFilter implements AutoCloseable {

    private final ClientEngine registry;
    private final ServiceName name;
    private final BiConsumer<List<Instance>, Boolean> sink;
    private volatile @Nullable ServiceQuery query;
    private volatile boolean closed;
    /** The service's instances in the last result, which need not be checked again. */
    private volatile List<Instance> previous = List.of();

    /**
     * @param registry must run its callbacks one at a time
     * @param sink gets the instances, and whether they are complete
     */
    ServiceFilter(ClientEngine registry, ServiceName name, BiConsumer<List<Instance>, Boolean> sink) {
        this.registry = registry;
        this.name = name;
        this.sink = sink;
    }

    /** Receives a result of the watch of the name. */
    void listed(TagPeers peers, boolean complete) {
        List<Instance> found = RegistryFeed.instancesOf(peers);
        boolean addedOnlyOwnInstances = InstanceChanges.between(previous, found)
                .filter(changes -> changes.added().stream().allMatch(this::isOwn))
                .isPresent();
        List<Instance> own = addedOnlyOwnInstances
                ? found
                : found.stream().filter(this::isOwn).toList();
        previous = own;
        if (own.size() < found.size()
                && Availability.ofBest(found.stream()).isBetterThan(Availability.ofBest(own.stream()))) {
            startQuery();
        } else {
            stopQuery();
            sink.accept(own, complete);
        }
    }

    private boolean isOwn(Instance instance) {
        return instance.serviceName().equals(name);
    }

    private void startQuery() {
        if (query != null) {
            return;
        }
        ServiceQuery started = new ServiceQuery();
        query = started;
        started.watch = registry.rawWatches()
                .watch(
                        InstanceQuery.builder()
                                .all(name.value())
                                .where("service", name.value())
                                .limit(InstanceQuery.LIMIT_MAX)
                                .build(),
                        started);
        if (closed) {
            started.close();
        }
    }

    private void stopQuery() {
        ServiceQuery running = query;
        query = null;
        if (running != null) {
            running.close();
        }
    }

    @Override
    public void close() {
        closed = true;
        stopQuery();
    }

    private final class ServiceQuery implements WatchListener<QueryResult> {
        private volatile @Nullable Subscription watch;
        private boolean answered;

        @Override
        public void changed(QueryResult result) {
            answered = true;
            if (query == this) {
                sink.accept(
                        result.instances().stream()
                                .map(RankedInstance::instance)
                                .toList(),
                        !result.mayBeIncomplete());
            }
        }

        /** The watch of the name reports outages. Its result stands until the query has had one. */
        @Override
        public void failed(RegistryException error) {
            if (query == this && !answered) {
                sink.accept(previous, true);
            }
        }

        void close() {
            Subscription running = watch;
            if (running != null) {
                running.close();
            }
        }
    }
}
