// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.eureka;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NotFound;
import io.tagbahn.server.edge.Operation;
import io.tagbahn.server.edge.eureka.EurekaInstance.Action;
import io.tagbahn.server.edge.eureka.ResponseCache.Representation;
import io.tagbahn.server.edge.http.HttpCall;
import io.tagbahn.server.edge.http.HttpReply;
import io.tagbahn.server.edge.http.Route;
import io.tagbahn.server.edge.http.WebResponse;
import io.tagbahn.server.service.gateway.RegistryMirror;
import io.tagbahn.server.service.gateway.RegistryMirror.Viewer;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The fetches: the whole registry, its delta, a VIP, an application and an instance. They include every status. */
record ReadRoutes(RegistryMirror mirror, EurekaIndexes indexes, WarmUp warmUp, ResponseCache cache) {

    /** Makes the Java clients fetch the whole registry. */
    private static final WebResponse NO_DELTA = EurekaDialect.empty(403);

    private static final Comparator<EurekaInstance> BY_ID =
            Comparator.comparing(each -> each.instance().id());

    private interface Read {
        CompletionStage<WebResponse> run(HttpCall call, Viewer viewer);
    }

    /** An instance in a response. */
    private record Listed(EurekaInstance instance, Action action) {

        static Listed added(EurekaInstance instance) {
            return new Listed(instance, Action.ADDED);
        }
    }

    List<Route> routes() {
        return List.of(
                get(
                        "apps",
                        Operation.LIST_INSTANCES,
                        (call, viewer) ->
                                listing(call, viewer, key(call, viewer, List.of(own(viewer)), "apps"), any -> true)),
                // The first route that matches wins, so this one precedes that of an application.
                get("apps/delta", Operation.LIST_INSTANCES, this::delta),
                get("apps/{app}", Operation.DISCOVER, this::application),
                get("apps/{app}/{id}", Operation.GET_INSTANCE, this::instanceOfApplication),
                get("instances/{id}", Operation.GET_INSTANCE, this::instance),
                get("vips/{vip}", Operation.DISCOVER, (call, viewer) -> vip(call, viewer, EurekaKeys.VIP)),
                get("svips/{vip}", Operation.DISCOVER, (call, viewer) -> vip(call, viewer, EurekaKeys.SECURE_VIP)));
    }

    private Route get(String path, Operation operation, Read read) {
        return EurekaDialect.route(
                "GET",
                path,
                operation,
                call -> mirror.read(call.context())
                        .thenCompose(viewer -> read.run(call, viewer))
                        .thenApply(response -> HttpReply.of(() -> response)));
    }

    /** Returns the index of the request's namespace. */
    private EurekaIndex own(Viewer viewer) {
        return indexes.of(viewer.namespace());
    }

    /** Returns the indexes that may answer a lookup. */
    private List<EurekaIndex> withFallback(Viewer viewer) {
        return viewer.lookupOrder().stream().map(indexes::of).toList();
    }

    private static ResponseCache.Key key(HttpCall call, Viewer viewer, List<EurekaIndex> sources, String... resource) {
        return new ResponseCache.Key(sources, List.of(resource), Representation.of(call), viewer.limitedToken());
    }

    /** Serves a document that is built from the selected instances of the first source in which one of them is up. */
    private CompletionStage<WebResponse> selection(
            ResponseCache.Key key,
            Viewer viewer,
            Predicate<EurekaInstance> selected,
            Function<List<Listed>, Element> document) {
        Function<EurekaIndex, Stream<EurekaInstance>> matches = index ->
                visible(index, index.snapshot().instances().stream(), viewer).filter(selected);
        return cache.get(
                key,
                () -> key.sources().stream().mapToLong(EurekaIndex::version).sum(),
                representation -> {
                    EurekaIndex source = Viewer.answering(
                            key.sources(),
                            index -> matches.apply(index).anyMatch(each -> each.status() == EurekaStatus.UP));
                    return representation.render(document.apply(matches.apply(source)
                            .sorted(BY_ID)
                            .map(Listed::added)
                            .toList()));
                });
    }

    private static Stream<EurekaInstance> visible(EurekaIndex index, Stream<EurekaInstance> instances, Viewer viewer) {
        Predicate<String> isApp = visibleApps(index, viewer);
        return instances.flatMap(instance -> instance.visibleTo(viewer, isApp).stream());
    }

    /** An application that the reader cannot see must not take the VIP from the concept of the same name. */
    private static Predicate<String> visibleApps(EurekaIndex index, Viewer viewer) {
        Map<String, Boolean> known = new HashMap<>();
        return name -> known.computeIfAbsent(
                name,
                app -> index.instancesOf(app)
                        .anyMatch(each -> each.visibleTo(viewer, any -> false).isPresent()));
    }

    private CompletionStage<WebResponse> listing(
            HttpCall call, Viewer viewer, ResponseCache.Key key, Predicate<EurekaInstance> selected) {
        refuseRegions(call);
        warmUp.check();
        return selection(key, viewer, selected, all -> applications(all, all));
    }

    private static void refuseRegions(HttpCall call) {
        if (call.nonEmpty("regions").isPresent()) {
            throw new InvalidArgument(
                    "regions", "remote regions are not supported; unset the client's fetchRemoteRegionsRegistry");
        }
    }

    private CompletionStage<WebResponse> vip(HttpCall call, Viewer viewer, String key) {
        String vip = call.pathVariable();
        return listing(
                call,
                viewer,
                key(call, viewer, withFallback(viewer), key, vip),
                instance -> instance.vips(key).stream().anyMatch(vip::equalsIgnoreCase));
    }

    private CompletionStage<WebResponse> delta(HttpCall call, Viewer viewer) {
        refuseRegions(call);
        warmUp.check();
        EurekaIndex index = own(viewer);
        if (!index.isLogComplete()) {
            return CompletableFuture.completedFuture(NO_DELTA);
        }
        return cache.get(key(call, viewer, List.of(index), "delta"), index::deltaVersion, representation -> {
            EurekaIndex.Snapshot snapshot = index.snapshot();
            if (snapshot.changes().isEmpty()) {
                return NO_DELTA;
            }
            Predicate<String> isApp = visibleApps(index, viewer);
            List<Listed> changes = snapshot.changes().get().stream()
                    .flatMap(
                            change -> change
                                    .instance()
                                    .visibleTo(viewer, isApp)
                                    .map(seen -> new Listed(seen, change.action()))
                                    .stream())
                    .toList();
            return representation.render(applications(
                    changes,
                    visible(index, snapshot.instances().stream(), viewer)
                            .map(Listed::added)
                            .toList()));
        });
    }

    private CompletionStage<WebResponse> application(HttpCall call, Viewer viewer) {
        String app = EurekaRegistration.upperCase(call.pathVariable());
        return selection(
                key(call, viewer, withFallback(viewer), "app", app),
                viewer,
                instance -> instance.app().equals(app),
                found -> {
                    if (found.isEmpty()) {
                        throw new NotFound("unknown application");
                    }
                    return new Element().put("application", application(app, found));
                });
    }

    private CompletionStage<WebResponse> instanceOfApplication(HttpCall call, Viewer viewer) {
        EurekaIndex index = own(viewer);
        List<Listed> found = visible(
                        index,
                        index.find(call.pathVariable(), call.pathVariables().get(1)).stream(),
                        viewer)
                .map(Listed::added)
                .toList();
        return CompletableFuture.completedFuture(Representation.of(call).render(instance(found)));
    }

    private CompletionStage<WebResponse> instance(HttpCall call, Viewer viewer) {
        String id = call.pathVariable();
        return selection(
                key(call, viewer, List.of(own(viewer)), "instance", id),
                viewer,
                each -> each.id().equals(id),
                ReadRoutes::instance);
    }

    // ------------------------------------------------------------ documents

    private static Element instance(List<Listed> found) {
        return new Element()
                .put("instance", elements(found).findFirst().orElseThrow(() -> new NotFound("unknown instance")));
    }

    /** Keeps the order: eureka-js-client tells instances by address, so a successor must follow the deletion. */
    private static Stream<Element> elements(List<Listed> instances) {
        return instances.stream().map(each -> each.instance().element(each.action()));
    }

    private static Element application(String name, List<Listed> instances) {
        return new Element().put("name", name).put("instance", new Element.Repeated(elements(instances)));
    }

    /** @param all what the client should have afterwards; it compares their numbers by status with its own copy's */
    private static Element applications(List<Listed> listed, List<Listed> all) {
        Map<EurekaStatus, Integer> counts = new EnumMap<>(EurekaStatus.class);
        all.forEach(each -> counts.merge(each.instance().status(), 1, Integer::sum));
        StringBuilder hash = new StringBuilder();
        counts.forEach(
                (status, count) -> hash.append(status).append('_').append(count).append('_'));
        Map<String, List<Listed>> byApp = listed.stream()
                .collect(Collectors.groupingBy(each -> each.instance().app(), TreeMap::new, Collectors.toList()));
        Stream<Element> apps = byApp.entrySet().stream().map(app -> application(app.getKey(), app.getValue()));
        return new Element()
                .put(
                        "applications",
                        new Element()
                                .put("versions__delta", "1")
                                .put("apps__hashcode", hash.toString())
                                .put("application", new Element.Repeated(apps)));
    }
}
