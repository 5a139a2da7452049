// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.lookup;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.CatalogPage;
import io.tagbahn.model.CatalogRequest;
import io.tagbahn.model.CatalogResponse;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Locality;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.Selector;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Where;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.access.Permission;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.limits.ServiceLimits;
import io.tagbahn.server.service.gateway.RequestGuard;
import io.tagbahn.server.service.gateway.Watches;
import io.tagbahn.server.store.InstanceView;
import io.tagbahn.server.store.Utf8;
import io.tagbahn.server.watch.Delta;
import io.tagbahn.server.watch.DeltaRequest;
import io.tagbahn.server.watch.WatchAnswer;
import io.tagbahn.server.watch.WatchHub;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;

/** Serves long polls: watches on tags and semantic queries, and the catalog of entries. */
public final class WatchService {

    /** The maximum duration of a long poll. */
    public static final Duration WAIT_MAX = Watches.WAIT_MAX;

    private static final Duration WATCH_WAIT_DEFAULT = Duration.ofSeconds(30);
    /** Added to the wait to get the default deadline of a long poll. */
    private static final Duration DEADLINE_MARGIN = Duration.ofSeconds(5);

    /** Few enough that DNS can add a page to its index between two queries. */
    private static final int KEYS_PER_PAGE = 2_000;

    private final RequestGuard guard;

    private final ServiceLimits limits;

    public WatchService(RequestGuard guard, ServiceLimits limits) {
        this.guard = guard;
        this.limits = limits;
        Watches.followNamespaces(guard);
    }

    /**
     * Where a reader stands.
     *
     * @param token identifies the result that the reader has
     * @param takesDelta whether the reader can apply a {@link Delta} to that result
     */
    public record Position(Optional<String> token, boolean takesDelta) {

        private Watches.Poll poll(Optional<Locality> near, Duration wait, long deadlineNanos) {
            Optional<DeltaRequest> delta = takesDelta ? Optional.of(new DeltaRequest(near)) : Optional.empty();
            return new Watches.Poll(token, delta, wait, deadlineNanos);
        }
    }

    /**
     * The result of a watch. All results are empty if nothing changed.
     *
     * @param tags the result of a tag watch, keyed by the spelling used in the request
     * @param semantic the result of a semantic watch
     * @param query the result of a query over several terms
     * @param delta if present, the result has only the new and changed rows
     */
    public record Update(
            String token,
            Optional<PeersByTag> tags,
            Optional<SemanticDiscoverResult> semantic,
            Optional<QueryResult> query,
            Optional<Delta> delta) {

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
            List<String> tags, Position position, Optional<Duration> wait, CallContext context) {
        return watchTags(tags, Where.NONE, position, wait, context);
    }

    /** Like {@link #watchTags(List, Position, Optional, CallContext)}, for the instances that meet the conditions. */
    public CompletionStage<Update> watchTags(
            List<String> tags, Where where, Position position, Optional<Duration> wait, CallContext context) {
        Duration time = wait(wait, WATCH_WAIT_DEFAULT);
        Permission permission = Permissions.readTags(tags);
        return guard.admit(context, permission, time.plus(DEADLINE_MARGIN), (deadlineNanos, gateway) -> {
            if (tags.isEmpty() || tags.size() > limits.tagsPerQueryMax()) {
                throw new InvalidArgument(
                        "target.serviceTags",
                        "must contain between 1 and " + limits.tagsPerQueryMax() + " tags, got " + tags.size());
            }
            Map<String, String> entryOf = new LinkedHashMap<>();
            for (int i = 0; i < tags.size(); i++) {
                entryOf.put(tags.get(i), canonical("target.serviceTags[" + i + "]", tags.get(i)));
            }
            return gateway.watches()
                    .entries(List.copyOf(entryOf.values()), where, position.poll(Optional.empty(), time, deadlineNanos))
                    .thenApply(update -> new Update(
                            update.token(), byTag(entryOf, update), Optional.empty(), Optional.empty(), delta(update)));
        });
    }

    private static String canonical(String field, String tag) {
        try {
            return Tag.parse(tag).spelling();
        } catch (InvalidArgument e) {
            throw e.at(field);
        }
    }

    /** Returns the rows to send, if anything has changed. */
    private static Optional<WatchAnswer> sent(WatchHub.Update update) {
        return update.change().map(WatchHub.Change::rows).or(update::answer);
    }

    private static Optional<Delta> delta(WatchHub.Update update) {
        return update.change().map(WatchHub.Change::delta);
    }

    /** The size limit applies to the whole result even if a delta is sent, because the reader may need it at any time. */
    private Optional<PeersByTag> byTag(Map<String, String> entryOf, WatchHub.Update update) {
        Optional<PeersByTag> whole = update.answer().map(answer -> byTag(entryOf, answer));
        return update.change().map(change -> byTag(entryOf, change.rows())).or(() -> whole);
    }

    private PeersByTag byTag(Map<String, String> entryOf, WatchAnswer answer) {
        if (!(answer instanceof WatchAnswer.Exact found)) {
            throw new IllegalArgumentException("unexpected result for a tag watch: " + answer);
        }
        Map<String, List<InstanceView>> peers = new LinkedHashMap<>();
        long bytes = found.encodedBytesMax();
        int i = 0;
        for (String tag : entryOf.keySet()) {
            List<InstanceView> under = found.found().peers().get(i++);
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
            Position position,
            Optional<Duration> wait,
            CallContext context) {
        return watchSemantic(query, Selector.NONE, near, position, wait, context);
    }

    /** Waits until the result of a semantic query, for the selected instances only, differs from the token's. */
    public CompletionStage<Update> watchSemantic(
            MatchQuery query,
            Selector selector,
            Optional<Locality> near,
            Position position,
            Optional<Duration> wait,
            CallContext context) {
        Duration time = wait(wait, WATCH_WAIT_DEFAULT);
        Permission permission =
                Permissions.readPattern(query.pattern()).and(Permissions.selectByTags(selector.entries()));
        return guard.admit(context, permission, time.plus(DEADLINE_MARGIN), (deadlineNanos, gateway) -> {
            if (position.token().isEmpty()) {
                guard.checkResolves(query.pattern()); // a running watch outlives its concept
            }
            return gateway.watches()
                    .matches(query, selector, position.poll(near, time, deadlineNanos))
                    .thenApply(update -> new Update(
                            update.token(),
                            Optional.empty(),
                            sent(update).map(answer -> semanticResult(answer, near)),
                            Optional.empty(),
                            delta(update)));
        });
    }

    /** Waits until the result of a query over several terms differs from the state that the token identifies. */
    public CompletionStage<Update> watchQuery(
            InstanceQuery query, Position position, Optional<Duration> wait, CallContext context) {
        Duration time = wait(wait, WATCH_WAIT_DEFAULT);
        Permission permission = Permissions.readQuery(query);
        return guard.admit(context, permission, time.plus(DEADLINE_MARGIN), (deadlineNanos, gateway) -> {
            if (position.token().isEmpty()) {
                gateway.checkResolves(query); // only a running watch outlives an ambiguity
            }
            return gateway.watches()
                    .query(query, position.poll(Optional.empty(), time, deadlineNanos))
                    .thenApply(update -> new Update(
                            update.token(),
                            Optional.empty(),
                            Optional.empty(),
                            sent(update)
                                    .map(answer -> ((WatchAnswer.Ranked) answer)
                                            .found()
                                            .result()),
                            delta(update)));
        });
    }

    private static SemanticDiscoverResult semanticResult(WatchAnswer answer, Optional<Locality> near) {
        if (answer instanceof WatchAnswer.Semantic matched) {
            return QueryService.sortByDistance(matched.found(), near);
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

    // ------------------------------------------------------------ catalog

    /**
     * Returns all entries page by page, and then additions and removals. Limited tokens are denied.
     *
     * @param token the token of the previous page; an unknown token restarts the snapshot
     */
    public CompletionStage<CatalogPage> catalog(
            Optional<String> token, OptionalInt limit, Optional<Duration> wait, CallContext context) {
        return catalog(CatalogRequest.of(token), limit, wait, /* allowsPartial= */ false, context)
                .thenApply(CatalogResponse::page);
    }

    /** With {@code allowsPartial}, a limited token gets the entries that it may read, and pages are marked while data is missing. */
    public CompletionStage<CatalogResponse> catalog(
            CatalogRequest request,
            OptionalInt limit,
            Optional<Duration> wait,
            boolean allowsPartial,
            CallContext context) {
        Duration time = wait(wait, Duration.ZERO);
        int pageSize = limit.orElse(limits.namesPerPageMax());
        if (pageSize < 1 || pageSize > limits.namesPerPageMax()) {
            throw new InvalidArgument(
                    "limit", "must be between 1 and " + limits.namesPerPageMax() + ", got " + pageSize);
        }
        return guard.admit(
                context,
                allowsPartial ? Permissions.READ : Permissions.READ_CATALOG,
                time.plus(DEADLINE_MARGIN),
                (deadlineNanos, gateway) -> gateway.watches()
                        .catalog(
                                request,
                                allowsPartial,
                                pageSize,
                                limits,
                                new Watches.Poll(request.token(), time, deadlineNanos)));
    }

    /** See {@link Watches#catalogOfKeys}. */
    public CompletionStage<CatalogPage> catalogOfKeys(Optional<String> token, Duration wait, CallContext context) {
        return guard.admit(
                context,
                Permissions.READ_CATALOG,
                wait.plus(DEADLINE_MARGIN),
                (deadlineNanos, gateway) -> gateway.watches()
                        .catalogOfKeys(KEYS_PER_PAGE, limits, new Watches.Poll(token, wait, deadlineNanos)));
    }
}
