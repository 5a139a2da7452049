// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.Origin;
import io.tagbahn.model.Selector;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.edge.http.WebResponse;
import io.tagbahn.server.service.lookup.PeersByTag;
import io.tagbahn.server.service.lookup.SemanticDiscoverResult;
import io.tagbahn.server.service.lookup.WatchService;
import io.tagbahn.server.store.InstanceView;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The ways to ask a simulated node for the instances of one service. An instance is known by its host name. */
enum ReadPath {
    LOOKUP,
    STALE_LOOKUP,
    TAGS,
    CONCEPT,
    QUERY,
    LISTING,
    TAG_WATCH,
    CONCEPT_WATCH,
    CATALOG,
    CONSUL,
    CONSUL_CONSISTENT,
    CONSUL_BLOCKING,
    CONSUL_DNS,
    EUREKA_APPLICATION,
    EUREKA_LISTING;

    static final String SERVICE = "cards";
    static final String TAG = "urn:x:card";
    static final Duration WAIT = Duration.ofSeconds(10);

    private static final String DOMAIN = ".test";
    private static final Pattern HOST = Pattern.compile("[a-z]+-\\d+");

    /**
     * @param hosts without their domain; empty if the answer says nothing certain about instances
     * @param position continues a long poll
     */
    record Answer(
            Optional<Set<String>> hosts, Optional<String> position, Map<String, String> headers, boolean incomplete) {
        /** Returns the age that the answer admits. */
        Duration lag() {
            return Duration.ofMillis(Long.parseLong(headers.getOrDefault("X-Consul-LastContact", "0")));
        }
    }

    boolean waits() {
        return this == TAG_WATCH || this == CONCEPT_WATCH || this == CATALOG || this == CONSUL_BLOCKING;
    }

    boolean fallsBack() {
        return this != LISTING && this != CATALOG && this != EUREKA_LISTING;
    }

    /** Returns true if an answer has every write that was acknowledged before the request. */
    boolean isConfirmed() {
        return Set.of(LOOKUP, TAGS, CONCEPT, QUERY, LISTING, CONSUL_CONSISTENT).contains(this);
    }

    /** Returns true if the node relies on its long polls for changes, and asks nobody to confirm an answer. */
    boolean onlyFollowsLogs() {
        return Set.of(TAG_WATCH, CONCEPT_WATCH, CONSUL_DNS, EUREKA_APPLICATION, EUREKA_LISTING)
                .contains(this);
    }

    /** Reads in the namespace of the context. A service without instances is an answer, not an error. */
    CompletionStage<Answer> read(SimulatedApis at, CallContext context, Optional<String> position) {
        return start(at, context, position).exceptionallyCompose(error -> {
            Throwable cause = Futures.cause(error);
            boolean none = cause instanceof NoPeersAvailable
                    || (cause instanceof NotFound && (this == CONSUL_DNS || this == EUREKA_APPLICATION));
            return none
                    ? CompletableFuture.completedFuture(answer(Stream.empty(), DegradedReason.NONE))
                    : CompletableFuture.failedFuture(cause);
        });
    }

    private CompletionStage<Answer> start(SimulatedApis at, CallContext context, Optional<String> position) {
        MatchQuery concept = MatchQuery.parse(TAG);
        String health = "/v1/health/service/" + SERVICE;
        return switch (this) {
            case LOOKUP, STALE_LOOKUP ->
                at.services()
                        .discovery()
                        .discover(SERVICE, context.withStale(this == STALE_LOOKUP))
                        .thenApply(found -> answer(instances(found.peers()), found.degradedReason()));
            case TAGS ->
                at.services().discovery().tagDiscover(List.of(TAG), context).thenApply(ReadPath::answer);
            case CONCEPT ->
                at.services()
                        .queries()
                        .matches(concept, Selector.NONE, Optional.empty(), context)
                        .thenApply(ReadPath::answer);
            case QUERY ->
                at.services()
                        .queries()
                        .query(InstanceQuery.builder().all(TAG).build(), context)
                        .thenApply(found -> answer(
                                found.instances().stream().map(ranked -> ranked.instance()), found.degradedReason()));
            case LISTING ->
                at.services()
                        .registrations()
                        .search(InstanceSelector.ALL, Optional.empty(), OptionalInt.empty(), context)
                        .thenApply(page -> answer(
                                page.registrations().stream().map(view -> view.instance()), page.degradedReason()));
            case TAG_WATCH ->
                at.services()
                        .watches()
                        .watchTags(List.of(TAG), new WatchService.Position(position, false), Optional.of(WAIT), context)
                        .thenApply(update -> polled(update.tags().map(ReadPath::answer), update.token()));
            case CONCEPT_WATCH ->
                at.services()
                        .watches()
                        .watchSemantic(
                                concept,
                                Optional.empty(),
                                new WatchService.Position(position, false),
                                Optional.of(WAIT),
                                context)
                        .thenApply(update -> polled(update.semantic().map(ReadPath::answer), update.token()));
            case CATALOG ->
                at.services()
                        .watches()
                        .catalog(position, OptionalInt.empty(), Optional.of(WAIT), context)
                        .thenApply(page -> polled(Optional.empty(), page.token()));
            case CONSUL -> at.get(health, context).thenApply(ReadPath::answer);
            case CONSUL_CONSISTENT -> at.get(health + "?consistent", context).thenApply(ReadPath::answer);
            case CONSUL_BLOCKING ->
                at.get(health + "?wait=" + WAIT.toSeconds() + "s&index=" + position.orElse("0"), context)
                        .thenApply(ReadPath::answer);
            case CONSUL_DNS ->
                at.consul()
                        .directory()
                        .in(context)
                        .service(SERVICE, Optional.empty(), Optional.empty(), Origin.Family.ANY)
                        .thenApply(found -> answer(found.instances().stream(), found.degradedReason()));
            case EUREKA_APPLICATION ->
                at.get("/eureka/apps/" + SERVICE, context).thenApply(ReadPath::answer);
            case EUREKA_LISTING -> at.get("/eureka/apps", context).thenApply(ReadPath::answer);
        };
    }

    private static Stream<Instance> instances(Collection<InstanceView> peers) {
        return peers.stream().map(InstanceView::instance);
    }

    private static Answer answer(PeersByTag found) {
        return answer(found.peers().values().stream().flatMap(ReadPath::instances), found.degradedReason());
    }

    private static Answer answer(SemanticDiscoverResult found) {
        return answer(found.found().stream().flatMap(match -> instances(match.peers())), found.degradedReason());
    }

    private static Answer answer(Stream<Instance> instances, DegradedReason reason) {
        String hosts = instances.map(instance -> instance.host().toString()).collect(Collectors.joining(" "));
        return new Answer(
                reason == DegradedReason.INCOMPLETE ? Optional.empty() : Optional.of(hosts(hosts)),
                Optional.empty(),
                Map.of(),
                reason == DegradedReason.INCOMPLETE);
    }

    private static Answer answer(WebResponse response) {
        return new Answer(
                Optional.of(hosts(StandardCharsets.UTF_8.decode(response.body().duplicate()))),
                Optional.ofNullable(response.headers().get("X-Consul-Index")),
                response.headers(),
                false);
    }

    private static Answer polled(Optional<Answer> changed, String token) {
        return new Answer(
                changed.flatMap(Answer::hosts),
                Optional.of(token),
                Map.of(),
                changed.filter(Answer::incomplete).isPresent());
    }

    private static Set<String> hosts(CharSequence text) {
        // Searching whole responses for the pattern would take half of a simulation's time.
        String all = text.toString();
        Set<String> hosts = new HashSet<>();
        for (int end = all.indexOf(DOMAIN); end >= 0; end = all.indexOf(DOMAIN, end + 1)) {
            int start = Math.max(0, all.lastIndexOf('-', end));
            while (start > 0 && Character.isLowerCase(all.charAt(start - 1))) {
                start--;
            }
            hosts.add(all.substring(start, end));
        }
        hosts.removeIf(HOST.asMatchPredicate().negate());
        return hosts;
    }
}
