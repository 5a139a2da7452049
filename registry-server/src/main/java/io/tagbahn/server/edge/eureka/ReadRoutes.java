// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.eureka;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.Selector;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.edge.Operation;
import io.tagbahn.server.edge.eureka.EurekaView.Listed;
import io.tagbahn.server.edge.eureka.ResponseCache.Representation;
import io.tagbahn.server.edge.http.DegradedHeaders;
import io.tagbahn.server.edge.http.HttpCall;
import io.tagbahn.server.edge.http.HttpReply;
import io.tagbahn.server.edge.http.Route;
import io.tagbahn.server.edge.http.WebResponse;
import io.tagbahn.server.service.gateway.Finding;
import io.tagbahn.server.service.gateway.RegistryMirror.Viewer;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The fetches: the whole registry, its delta, a VIP, an application and an instance. They include every status.
 *
 * @param reads authorizes a read, and returns the views of its namespace and then of its fallback list
 */
record ReadRoutes(Function<CallContext, CompletionStage<List<EurekaView>>> reads, WarmUp warmUp, ResponseCache cache) {

    /** Makes the Java clients fetch the whole registry. */
    private static final WebResponse NO_DELTA = EurekaDialect.empty(403);

    private static final Comparator<EurekaInstance> BY_ID =
            Comparator.comparing(each -> each.instance().id());

    private interface Read {
        CompletionStage<WebResponse> run(HttpCall call, List<EurekaView> views);
    }

    List<Route> routes() {
        return List.of(
                get(
                        "apps",
                        Operation.LIST_INSTANCES,
                        (call, views) -> listing(
                                call,
                                RecordedQuery.Everything.WITH_CONCEPTS,
                                views.subList(0, 1),
                                List.of("apps"),
                                any -> true)),
                // The first route that matches wins, so this one precedes that of an application.
                get("apps/delta", Operation.LIST_INSTANCES, this::delta),
                get("apps/{app}", Operation.DISCOVER, this::application),
                get("apps/{app}/{id}", Operation.GET_INSTANCE, this::instanceOfApplication),
                get("instances/{id}", Operation.GET_INSTANCE, this::instance),
                get("vips/{vip}", Operation.DISCOVER, (call, views) -> vip(call, views, EurekaKeys.VIP)),
                get("svips/{vip}", Operation.DISCOVER, (call, views) -> vip(call, views, EurekaKeys.SECURE_VIP)));
    }

    private Route get(String path, Operation operation, Read read) {
        return EurekaDialect.route(
                "GET",
                path,
                operation,
                call -> reads.apply(call.context())
                        .thenCompose(views -> read.run(call, views)
                                .thenApply(response ->
                                        marked(response, views.get(0).viewer())))
                        .thenApply(response -> HttpReply.of(() -> response)));
    }

    private static WebResponse marked(WebResponse response, Viewer viewer) {
        DegradedReason reason = viewer.degradedReason();
        if (!reason.isDegraded()) {
            return response;
        }
        Map<String, String> headers = new HashMap<>(response.headers());
        headers.putAll(DegradedHeaders.of(reason));
        return new WebResponse(response.status(), response.contentType(), response.body(), headers);
    }

    /** Serves a document that is built from the selected instances of the first source in which one of them is up. */
    private CompletionStage<WebResponse> selection(
            HttpCall call,
            Optional<RecordedQuery> query,
            List<EurekaView> sources,
            List<String> resource,
            Predicate<EurekaInstance> selected,
            Function<List<Listed>, Element> document) {
        Function<EurekaView, Stream<EurekaInstance>> matches =
                view -> view.instances().filter(selected);
        Function<EurekaView, Stream<Instance>> available = view -> matches.apply(view)
                .filter(each -> each.status() == EurekaStatus.UP)
                .map(each -> each.registration().effective());
        Viewer viewer = sources.get(0).viewer();
        Optional<Runnable> answered = query.map(viewer::asked);
        // Only in doubt, because this scan is not cached.
        if (query.isPresent() && viewer.mayBeIncomplete()) {
            viewer.checkMayAnswer(finding(query.get(), matches.apply(Viewer.answering(sources, available))));
        }
        return cache.get(
                        EurekaView.key(sources, Representation.of(call), resource),
                        () -> sources.stream().mapToLong(EurekaView::version).sum(),
                        representation -> {
                            EurekaView source = Viewer.answering(sources, available);
                            query.ifPresent(asked -> viewer.found(asked, () -> available.apply(source)));
                            return representation.render(document.apply(matches.apply(source)
                                    .sorted(BY_ID)
                                    .map(Listed::added)
                                    .toList()));
                        })
                .whenComplete((response, error) -> answered.ifPresent(Runnable::run));
    }

    private static Finding finding(RecordedQuery query, Stream<EurekaInstance> found) {
        if (found.findAny().isEmpty()) {
            return query instanceof RecordedQuery.EurekaVip ? Finding.NOTHING_BY_CONCEPT : Finding.NOTHING;
        }
        return query instanceof RecordedQuery.Everything ? Finding.LISTING : Finding.INSTANCES;
    }

    private CompletionStage<WebResponse> listing(
            HttpCall call,
            RecordedQuery query,
            List<EurekaView> sources,
            List<String> resource,
            Predicate<EurekaInstance> selected) {
        refuseRegions(call);
        warmUp.check();
        return selection(call, Optional.of(query), sources, resource, selected, all -> applications(all, all));
    }

    private static void refuseRegions(HttpCall call) {
        if (call.nonEmpty("regions").isPresent()) {
            throw new InvalidArgument(
                    "regions", "remote regions are not supported; unset the client's fetchRemoteRegionsRegistry");
        }
    }

    private CompletionStage<WebResponse> vip(HttpCall call, List<EurekaView> views, String key) {
        String vip = call.pathVariable();
        RecordedQuery.EurekaVip query = new RecordedQuery.EurekaVip(
                vip.toLowerCase(Locale.ROOT),
                key.equals(EurekaKeys.VIP) ? RecordedQuery.EurekaVip.Kind.PLAIN : RecordedQuery.EurekaVip.Kind.SECURE);
        return listing(call, query, views, List.of(key, vip), instance -> EurekaRules.selects(query, instance));
    }

    private CompletionStage<WebResponse> delta(HttpCall call, List<EurekaView> views) {
        refuseRegions(call);
        warmUp.check();
        EurekaView own = views.get(0);
        own.viewer().asked(RecordedQuery.Everything.WITH_CONCEPTS);
        own.viewer().checkMayAnswer(Finding.LISTING);
        if (!own.isLogComplete()) {
            return CompletableFuture.completedFuture(NO_DELTA);
        }
        return cache.get(
                EurekaView.key(List.of(own), Representation.of(call), List.of("delta")),
                own::deltaVersion,
                representation -> own.delta()
                        .map(delta -> representation.render(applications(
                                delta.changes(),
                                delta.instances().stream().map(Listed::added).toList())))
                        .orElse(NO_DELTA));
    }

    private CompletionStage<WebResponse> application(HttpCall call, List<EurekaView> views) {
        String app = EurekaRegistration.upperCase(call.pathVariable());
        RecordedQuery query = new RecordedQuery.Service(app.toLowerCase(Locale.ROOT), true, Selector.NONE);
        return selection(
                call,
                Optional.of(query),
                views,
                List.of("app", app),
                instance -> instance.app().equals(app),
                found -> {
                    if (found.isEmpty()) {
                        throw views.get(0).viewer().notFound("unknown application");
                    }
                    return new Element().put("application", application(app, found));
                });
    }

    private CompletionStage<WebResponse> instanceOfApplication(HttpCall call, List<EurekaView> views) {
        List<Listed> found = views
                .get(0)
                .find(call.pathVariable(), call.pathVariables().get(1))
                .stream()
                .map(Listed::added)
                .toList();
        return CompletableFuture.completedFuture(Representation.of(call).render(instance(found)));
    }

    private CompletionStage<WebResponse> instance(HttpCall call, List<EurekaView> views) {
        String id = call.pathVariable();
        return selection(
                call,
                Optional.empty(),
                views.subList(0, 1),
                List.of("instance", id),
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
