// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.eureka;

import io.tagbahn.server.edge.eureka.EurekaInstance.Action;
import io.tagbahn.server.edge.eureka.ResponseCache.Representation;
import io.tagbahn.server.service.gateway.RegistryMirror.Viewer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The index of one namespace as one reader may see it. The routes that read have no other access to the index. */
final class EurekaView {

    /** The recent changes, and the instances that a client should have after applying them. */
    record Delta(List<Listed> changes, List<EurekaInstance> instances) {}

    /** An instance in a response. */
    record Listed(EurekaInstance instance, Action action) {
        static Listed added(EurekaInstance instance) {
            return new Listed(instance, Action.ADDED);
        }
    }

    private final EurekaIndex index;
    private final Viewer viewer;

    EurekaView(EurekaIndex index, Viewer viewer) {
        this.index = index;
        this.viewer = viewer;
    }

    /** Returns the cache key of a response that is built from these views of one reader. */
    static ResponseCache.Key key(List<EurekaView> sources, Representation representation, List<String> resource) {
        return new ResponseCache.Key(
                sources.stream().map(view -> view.index).toList(),
                resource,
                representation,
                sources.get(0).viewer.limitedToken());
    }

    Viewer viewer() {
        return viewer;
    }

    Stream<EurekaInstance> instances() {
        return visible(index.snapshot().instances().stream());
    }

    /** See {@link EurekaIndex#find(String, String)}. */
    Optional<EurekaInstance> find(String app, String id) {
        return visible(index.find(app, id).stream()).findFirst();
    }

    /** Returns the delta, or empty if the log does not cover a whole window. */
    Optional<Delta> delta() {
        EurekaIndex.Snapshot snapshot = index.snapshot();
        Predicate<String> isApp = visibleApps();
        return snapshot.changes()
                .map(changes -> new Delta(
                        changes.stream()
                                .flatMap(change -> change
                                        .instance()
                                        .visibleTo(viewer, isApp)
                                        .map(seen -> new Listed(seen, change.action()))
                                        .stream())
                                .toList(),
                        visible(snapshot.instances().stream()).toList()));
    }

    boolean isLogComplete() {
        return index.isLogComplete();
    }

    /** See {@link EurekaIndex#version}. */
    long version() {
        return index.version();
    }

    /** See {@link EurekaIndex#deltaVersion}. */
    long deltaVersion() {
        return index.deltaVersion();
    }

    private Stream<EurekaInstance> visible(Stream<EurekaInstance> instances) {
        Predicate<String> isApp = visibleApps();
        return instances.flatMap(instance -> instance.visibleTo(viewer, isApp).stream());
    }

    /** An application that the reader cannot see must not take the VIP from the concept of the same name. */
    private Predicate<String> visibleApps() {
        Map<String, Boolean> known = new HashMap<>();
        return name -> known.computeIfAbsent(
                name,
                app -> index.instancesOf(app)
                        .anyMatch(each -> each.visibleTo(viewer, any -> false).isPresent()));
    }
}
