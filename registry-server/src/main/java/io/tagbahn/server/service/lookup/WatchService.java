// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.lookup;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.CatalogPage;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Locality;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.Selector;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Where;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.access.Permission;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.inference.Visibility;
import io.tagbahn.server.service.gateway.CatalogPages;
import io.tagbahn.server.service.gateway.RequestGuard;
import io.tagbahn.server.service.gateway.ServiceLimits;
import io.tagbahn.server.store.InstanceView;
import io.tagbahn.server.store.Utf8;
import io.tagbahn.server.watch.WatchAnswer;
import io.tagbahn.server.watch.WatchHub;
import io.tagbahn.server.watch.WatchTarget;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Serves long polls: watches on tags and semantic queries, and the catalog of entries. */
public final class WatchService {

    /** The maximum duration of a long poll. */
    public static final Duration WAIT_MAX = Duration.ofSeconds(60);

    private static final Duration WATCH_WAIT_DEFAULT = Duration.ofSeconds(30);
    /** Added to the wait to get the default deadline of a long poll. */
    private static final Duration DEADLINE_MARGIN = Duration.ofSeconds(5);
    /** The part of the deadline reserved for sending the response. */
    private static final Duration RESPONSE_MARGIN = Duration.ofMillis(50);

    private final RequestGuard guard;
    private final Supplier<Cluster> cluster;
    private final Supplier<WatchHub> hub;
    private final ServiceLimits limits;
    private final LongSupplier ticker;

    public WatchService(
            RequestGuard guard,
            Supplier<Cluster> cluster,
            Supplier<WatchHub> hub,
            ServiceLimits limits,
            LongSupplier ticker) {
        this.guard = guard;
        this.cluster = cluster;
        this.hub = hub;
        this.limits = limits;
        this.ticker = ticker;
        guard.namespaces().onChange(this::endOutdatedPolls);
    }

    /** A poll keeps the fallback list with which it began, so it ends when that list changes. The next one has the new list. */
    private void endOutdatedPolls() {
        if (guard.isReady()) {
            hub.get().endPolls(this::isOutdated);
        }
    }

    private boolean isOutdated(WatchTarget target) {
        Visibility visibility = target.visibility();
        return !guard.namespaces().exists(visibility.namespace())
                || !guard.namespaces()
                        .fallback(visibility.namespace())
                        .equals(visibility.fallback().stream()
                                .map(Visibility::namespace)
                                .toList());
    }

    /**
     * The result of a watch. All results are empty if nothing changed.
     *
     * @param tags the result of a tag watch, keyed by the spelling used in the request
     * @param semantic the result of a semantic watch
     * @param query the result of a query over several terms
     */
    public record Update(
            String token,
            Optional<PeersByTag> tags,
            Optional<SemanticDiscoverResult> semantic,
            Optional<QueryResult> query) {

        public boolean changed() {
            return tags.isPresent() || semantic.isPresent() || query.isPresent();
        }
    }

    // ------------------------------------------------------------ watches

    /**
     * Waits until the instances of the tags differ from the state that the token identifies.
     *
     * @return fails with {@link InvalidArgument} if a tag is malformed
     */
    public CompletionStage<Update> watchTags(
            List<String> tags, Optional<String> token, Optional<Duration> wait, CallContext context) {
        return watchTags(tags, Where.NONE, token, wait, context);
    }

    /** Like {@link #watchTags(List, Optional, Optional, CallContext)}, for the instances that meet the conditions. */
    public CompletionStage<Update> watchTags(
            List<String> tags, Where where, Optional<String> token, Optional<Duration> wait, CallContext context) {
        Duration time = wait(wait, WATCH_WAIT_DEFAULT);
        Permission permission = Permissions.readTags("target.serviceTags", tags);
        return guard.admitted(context, permission, time.plus(DEADLINE_MARGIN), (deadlineNanos, caller) -> {
            if (tags.isEmpty() || tags.size() > limits.tagsPerQueryMax()) {
                throw new InvalidArgument(
                        "target.serviceTags",
                        "must contain between 1 and " + limits.tagsPerQueryMax() + " tags, got " + tags.size());
            }
            Map<String, String> entryOf = new LinkedHashMap<>();
            for (int i = 0; i < tags.size(); i++) {
                entryOf.put(tags.get(i), canonical("target.serviceTags[" + i + "]", tags.get(i)));
            }
            WatchTarget target = new WatchTarget.Entries(
                    List.copyOf(entryOf.values()), where, guard.lookupVisibility(caller, context));
            return poll(target, token, time, deadlineNanos, caller, context)
                    .thenApply(update -> new Update(
                            update.token(),
                            update.answer().map(answer -> byTag(entryOf, answer)),
                            Optional.empty(),
                            Optional.empty()));
        });
    }

    private CompletionStage<WatchHub.Update> poll(
            WatchTarget target,
            Optional<String> token,
            Duration wait,
            long deadlineNanos,
            Principal caller,
            CallContext context) {
        CompletionStage<WatchHub.Update> polled =
                hub.get().watch(target, token, left(wait, deadlineNanos), left(WAIT_MAX, deadlineNanos));
        if (context.fallback() && isOutdated(target)) {
            hub.get().endPolls(target::equals); // the namespace changed while the poll was starting
        }
        return polled.thenApply(update -> {
            guard.recheck(caller);
            return update;
        });
    }

    private static String canonical(String field, String tag) {
        try {
            return Tag.parse(tag).spelling();
        } catch (InvalidArgument e) {
            throw e.at(field);
        }
    }

    private PeersByTag byTag(Map<String, String> entryOf, WatchAnswer answer) {
        if (!(answer instanceof WatchAnswer.Exact found)) {
            throw new IllegalArgumentException("unexpected result for a tag watch: " + answer);
        }
        Map<String, List<InstanceView>> peers = new LinkedHashMap<>();
        long bytes = 0;
        int i = 0;
        for (String tag : entryOf.keySet()) {
            List<InstanceView> under = found.found().peers().get(i++);
            for (InstanceView peer : under) {
                bytes += peer.encodedBytesMax();
            }
            if (!under.isEmpty()) {
                bytes += Utf8.length(tag);
                peers.put(tag, under);
            }
        }
        if (bytes > limits.answerBytesMax()) {
            throw new InvalidArgument(
                    "target.serviceTags",
                    "response would exceed this node's limit of " + limits.answerBytesMax()
                            + " bytes; watch fewer tags per call");
        }
        return new PeersByTag(peers, found.degradedReason());
    }

    /** Waits until the result of a semantic query differs from the state that the token identifies. */
    public CompletionStage<Update> watchSemantic(
            MatchQuery query,
            Optional<Locality> near,
            Optional<String> token,
            Optional<Duration> wait,
            CallContext context) {
        return watchSemantic(query, Selector.NONE, near, token, wait, context);
    }

    /** Waits until the result of a semantic query, for the selected instances only, differs from the token's. */
    public CompletionStage<Update> watchSemantic(
            MatchQuery query,
            Selector selector,
            Optional<Locality> near,
            Optional<String> token,
            Optional<Duration> wait,
            CallContext context) {
        Duration time = wait(wait, WATCH_WAIT_DEFAULT);
        Permission permission =
                Permissions.readPattern(query.pattern()).and(Permissions.selectByTags(selector.entries()));
        return guard.admitted(context, permission, time.plus(DEADLINE_MARGIN), (deadlineNanos, caller) -> {
            if (token.isEmpty()) {
                guard.checkResolves(query.pattern()); // a running watch outlives its concept
            }
            return poll(
                            new WatchTarget.Semantic(query, selector, guard.lookupVisibility(caller, context)),
                            token,
                            time,
                            deadlineNanos,
                            caller,
                            context)
                    .thenApply(update -> new Update(
                            update.token(),
                            Optional.empty(),
                            update.answer().map(answer -> semanticResult(answer, near)),
                            Optional.empty()));
        });
    }

    /** Waits until the result of a query over several terms differs from the state that the token identifies. */
    public CompletionStage<Update> watchQuery(
            InstanceQuery query, Optional<String> token, Optional<Duration> wait, CallContext context) {
        Duration time = wait(wait, WATCH_WAIT_DEFAULT);
        Permission permission = Permissions.readQuery(query);
        return guard.admitted(context, permission, time.plus(DEADLINE_MARGIN), (deadlineNanos, caller) -> {
            WatchTarget target = new WatchTarget.Query(query, guard.lookupVisibility(caller, context));
            return poll(target, token, time, deadlineNanos, caller, context)
                    .thenApply(update -> new Update(
                            update.token(),
                            Optional.empty(),
                            Optional.empty(),
                            update.answer()
                                    .map(answer -> ((WatchAnswer.Ranked) answer)
                                            .found()
                                            .result())));
        });
    }

    private static SemanticDiscoverResult semanticResult(WatchAnswer answer, Optional<Locality> near) {
        if (answer instanceof WatchAnswer.Semantic matched) {
            return QueryService.ordered(matched.found(), near);
        }
        throw new IllegalArgumentException("unexpected result for a semantic watch: " + answer);
    }

    private static Duration wait(Optional<Duration> requested, Duration defaultWait) {
        Duration wait = requested.orElse(defaultWait);
        if (wait.isNegative() || wait.compareTo(WAIT_MAX) > 0) {
            throw new InvalidArgument(
                    "waitMillis", "must be between 0 and " + WAIT_MAX.toMillis() + ", got " + wait.toMillis());
        }
        return wait;
    }

    /** Shortens the wait so that a "no change" response still arrives before the deadline. */
    private Duration left(Duration wait, long deadlineNanos) {
        Duration left = Duration.ofNanos(deadlineNanos - ticker.getAsLong()).minus(RESPONSE_MARGIN);
        Duration least = left.isNegative() ? Duration.ZERO : left;
        return wait.compareTo(least) < 0 ? wait : least;
    }

    // ------------------------------------------------------------ catalog

    /**
     * Returns all entries page by page, and then additions and removals.
     *
     * <p>Limited tokens are denied instead of getting a filtered catalog: clients maintain it incrementally, and the
     * tags under a concept change with the ontologies.
     *
     * @param token the token of the previous page; an unknown token restarts the snapshot
     */
    public CompletionStage<CatalogPage> catalog(
            Optional<String> token, OptionalInt limit, Optional<Duration> wait, CallContext context) {
        return catalog(caller -> Optional.of(caller.namespace()), token, limit, wait, context);
    }

    /**
     * Like {@link #catalog}, for the {@link StoreKeys} of all namespaces. It is for an index of this node, whose user must
     * authorize each request before it consults the index.
     */
    public CompletionStage<CatalogPage> catalogOfKeys(Optional<String> token, Duration wait) {
        return catalog(caller -> Optional.empty(), token, OptionalInt.empty(), Optional.of(wait), CallContext.NONE);
    }

    private CompletionStage<CatalogPage> catalog(
            Function<Principal, Optional<Namespace>> scope,
            Optional<String> token,
            OptionalInt limit,
            Optional<Duration> wait,
            CallContext context) {
        Duration time = wait(wait, Duration.ZERO);
        int pageSize = limit.orElse(limits.namesPerPageMax());
        if (pageSize < 1 || pageSize > limits.namesPerPageMax()) {
            throw new InvalidArgument(
                    "limit", "must be between 1 and " + limits.namesPerPageMax() + ", got " + pageSize);
        }
        Permission permission = Permissions.readAll("the catalog");
        return guard.admitted(context, permission, time.plus(DEADLINE_MARGIN), (deadlineNanos, caller) -> {
            return new CatalogPages(cluster.get(), hub.get(), limits, ticker, scope.apply(caller), deadlineNanos)
                    .next(token, pageSize, left(time, deadlineNanos))
                    .thenApply(page -> {
                        guard.recheck(caller);
                        return page;
                    });
        });
    }
}
