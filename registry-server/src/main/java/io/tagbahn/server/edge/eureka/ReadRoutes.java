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
import io.tagbahn.server.service.RegistryMirror;
import io.tagbahn.server.service.RegistryMirror.Viewer;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The fetches: the whole registry, its delta, a VIP, an application and an instance. They include every status. */
record ReadRoutes(RegistryMirror mirror, EurekaIndex index, WarmUp warmUp, ResponseCache cache) {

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
                        (call, viewer) -> listing(call, viewer, List.of("apps"), any -> true)),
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

    private CompletionStage<WebResponse> cached(
            HttpCall call,
            Viewer viewer,
            List<String> resource,
            LongSupplier version,
            Function<Representation, WebResponse> render) {
        return cache.get(
                new ResponseCache.Key(resource, Representation.of(call), viewer.limitedToken()), version, render);
    }

    /** Serves a document that is built from the selected instances. */
    private CompletionStage<WebResponse> selection(
            HttpCall call,
            Viewer viewer,
            List<String> resource,
            Predicate<EurekaInstance> selected,
            Function<List<Listed>, Element> document) {
        return cached(
                call,
                viewer,
                resource,
                index::version,
                representation ->
                        representation.render(document.apply(visible(index.snapshot().instances().stream(), viewer)
                                .filter(selected)
                                .sorted(BY_ID)
                                .map(Listed::added)
                                .toList())));
    }

    private Stream<EurekaInstance> visible(Stream<EurekaInstance> instances, Viewer viewer) {
        Predicate<String> isApp = visibleApps(viewer);
        return instances.flatMap(instance -> instance.visibleTo(viewer, isApp).stream());
    }

    /** An application that the reader cannot see must not take the VIP from the concept of the same name. */
    private Predicate<String> visibleApps(Viewer viewer) {
        Map<String, Boolean> known = new HashMap<>();
        return name -> known.computeIfAbsent(
                name,
                app -> index.instancesOf(app)
                        .anyMatch(each -> each.visibleTo(viewer, any -> false).isPresent()));
    }

    private CompletionStage<WebResponse> listing(
            HttpCall call, Viewer viewer, List<String> resource, Predicate<EurekaInstance> selected) {
        refuseRegions(call);
        warmUp.check();
        return selection(call, viewer, resource, selected, all -> applications(all, all));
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
                List.of(key, vip),
                instance -> instance.vips(key).stream().anyMatch(vip::equalsIgnoreCase));
    }

    private CompletionStage<WebResponse> delta(HttpCall call, Viewer viewer) {
        refuseRegions(call);
        warmUp.check();
        if (!index.isLogComplete()) {
            return CompletableFuture.completedFuture(NO_DELTA);
        }
        return cached(call, viewer, List.of("delta"), index::deltaVersion, representation -> {
            EurekaIndex.Snapshot snapshot = index.snapshot();
            if (snapshot.changes().isEmpty()) {
                return NO_DELTA;
            }
            Predicate<String> isApp = visibleApps(viewer);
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
                    visible(snapshot.instances().stream(), viewer)
                            .map(Listed::added)
                            .toList()));
        });
    }

    private CompletionStage<WebResponse> application(HttpCall call, Viewer viewer) {
        String app = EurekaRegistration.upperCase(call.pathVariable());
        return selection(
                call, viewer, List.of("app", app), instance -> instance.app().equals(app), found -> {
                    if (found.isEmpty()) {
                        throw new NotFound("unknown application");
                    }
                    return new Element().put("application", application(app, found));
                });
    }

    private CompletionStage<WebResponse> instanceOfApplication(HttpCall call, Viewer viewer) {
        List<Listed> found = visible(
                        index.find(call.pathVariable(), call.pathVariables().get(1)).stream(), viewer)
                .map(Listed::added)
                .toList();
        return CompletableFuture.completedFuture(Representation.of(call).render(instance(found)));
    }

    private CompletionStage<WebResponse> instance(HttpCall call, Viewer viewer) {
        String id = call.pathVariable();
        return selection(
                call, viewer, List.of("instance", id), each -> each.id().equals(id), ReadRoutes::instance);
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
