// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.CatalogPage;
import io.tagbahn.model.CatalogRequest;
import io.tagbahn.model.CatalogResponse;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Scope;
import io.tagbahn.model.Selector;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.model.Where;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.inference.MeaningSince;
import io.tagbahn.server.inference.Visibility;
import io.tagbahn.server.limits.ServiceLimits;
import io.tagbahn.server.listing.CatalogPages;
import io.tagbahn.server.listing.CatalogView;
import io.tagbahn.server.namespace.Namespaces;
import io.tagbahn.server.watch.DeltaRequest;
import io.tagbahn.server.watch.MeaningTokens;
import io.tagbahn.server.watch.WatchAnswer;
import io.tagbahn.server.watch.WatchHub;
import io.tagbahn.server.watch.WatchTarget;
import io.tagbahn.server.watch.Watcher;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The part of a {@link Gateway} that serves long polls. A poll ends as soon as its token or namespace does. */
public final class Watches {

    /** The maximum duration of a long poll. */
    public static final Duration WAIT_MAX = Duration.ofSeconds(60);

    /** The part of the deadline reserved for sending the response. */
    private static final Duration RESPONSE_MARGIN = Duration.ofMillis(50);

    /**
     * One long poll.
     *
     * @param token identifies the state that the caller knows
     * @param delta present if the caller takes a delta from that state
     * @param patience how long to wait for a different state
     */
    public record Poll(Optional<String> token, Optional<DeltaRequest> delta, Duration patience, long deadlineNanos) {
        public Poll(Optional<String> token, Duration patience, long deadlineNanos) {
            this(token, Optional.empty(), patience, deadlineNanos);
        }
    }

    private final RequestGuard guard;
    private final Principal caller;
    private final CallContext context;

    Watches(RequestGuard guard, Principal caller, CallContext context) {
        this.guard = guard;
        this.caller = caller;
        this.context = context;
    }

    /** A poll keeps the fallback list with which it began, so it ends when that list changes. The next one has the new list. */
    public static void followNamespaces(RequestGuard guard) {
        guard.namespaces().onChange(() -> {
            if (guard.isReady()) {
                guard.data().watches().endPolls(target -> isOutdated(target, guard.namespaces()));
            }
        });
    }

    private static boolean isOutdated(WatchTarget target, Namespaces namespaces) {
        Visibility visibility = target.visibility();
        return !namespaces.exists(visibility.namespace())
                || !namespaces
                        .fallback(visibility.namespace())
                        .equals(visibility.fallback().stream()
                                .map(Visibility::namespace)
                                .toList());
    }

    /** Watches the instances under entries, which must be in canonical spelling. */
    public CompletionStage<WatchHub.Update> entries(List<String> entries, Where where, Poll poll) {
        return watch(new WatchTarget.Entries(entries, where, guard.lookupVisibility(caller, context)), poll);
    }

    /** Watches a semantic query. */
    public CompletionStage<WatchHub.Update> matches(MatchQuery query, Selector selector, Poll poll) {
        return watchTerms(
                List.of(query.pattern().spelling()),
                since -> new WatchTarget.Semantic(query, selector, guard.lookupVisibility(caller, context), since),
                poll);
    }

    /** Watches a query over several terms. */
    public CompletionStage<WatchHub.Update> query(InstanceQuery query, Poll poll) {
        guard.data().inference().checkMayExclude(query);
        return watchTerms(
                WatchTarget.Query.terms(query),
                since -> new WatchTarget.Query(query, guard.lookupVisibility(caller, context), since),
                poll);
    }

    /** A poll without a token begins a watch, whose terms mean what they mean in a lookup until an ontology changes. */
    private CompletionStage<WatchHub.Update> watchTerms(
            List<String> terms, Function<MeaningSince, WatchTarget> target, Poll poll) {
        TermClosure closure = guard.ontologies().latest();
        MeaningSince since =
                poll.token().map(MeaningTokens::since).orElseGet(() -> MeaningSince.beginning(terms, closure));
        Poll unmarked = new Poll(
                poll.token().map(MeaningTokens::unmarked), poll.delta(), poll.patience(), poll.deadlineNanos());
        return watch(target.apply(since), unmarked).thenApply(update -> MeaningTokens.marked(update, since));
    }

    private CompletionStage<WatchHub.Update> watch(WatchTarget target, Poll poll) {
        return guard.callers()
                .watch(
                        caller,
                        context,
                        query(target),
                        target.terms().isEmpty() ? MeaningSince.EVER : target.since(),
                        poll.token().isEmpty(),
                        () -> poll(target, poll),
                        update -> update.answer().map(WatchAnswer::instances).orElseGet(Stream::empty));
    }

    private static RecordedQuery query(WatchTarget target) {
        if (target instanceof WatchTarget.Query query) {
            return new RecordedQuery.Compound(query.query());
        } else if (target instanceof WatchTarget.Semantic semantic) {
            return new RecordedQuery.Semantic(semantic.query(), semantic.selector());
        }
        WatchTarget.Entries exact = (WatchTarget.Entries) target;
        return RecordedQuery.of(exact.entries(), exact.where());
    }

    private CompletionStage<WatchHub.Update> poll(WatchTarget target, Poll poll) {
        WatchHub hub = guard.data().watches();
        Watcher watcher = new Watcher(context.caller().or(context::from).orElse(Watcher.UNKNOWN.name()), caller.id());
        CompletionStage<WatchHub.Update> polled = guard.polls()
                .whileAllowed(
                        caller,
                        hub.watch(
                                target,
                                watcher,
                                poll.token(),
                                poll.delta(),
                                patience(poll.patience(), poll),
                                left(WAIT_MAX, poll.deadlineNanos())));
        if (context.fallback() && isOutdated(target, guard.namespaces())) {
            hub.endPolls(target::equals); // the namespace changed while the poll was starting
        }
        return rechecked(polled).thenApply(update -> withCurrentFallback(target, poll, update));
    }

    /** After a pause, a result may be ready before the news that the fallback list has changed. */
    private WatchHub.Update withCurrentFallback(WatchTarget target, Poll poll, WatchHub.Update update) {
        if (!context.fallback() || poll.token().isEmpty()) {
            return update;
        }
        guard.namespaces().checkCaughtUp();
        return isOutdated(target, guard.namespaces())
                ? new WatchHub.Update(poll.token().get(), Optional.empty())
                : update;
    }

    /** Returns the next page of the namespace's catalog. Only a reader that allows a partial one may have a limited token. */
    public CompletionStage<CatalogResponse> catalog(
            CatalogRequest request, boolean allowsPartial, int limit, ServiceLimits limits, Poll poll) {
        return guard.callers()
                .watch(
                        caller,
                        context,
                        RecordedQuery.Everything.WITH_CONCEPTS,
                        MeaningSince.EVER,
                        poll.token().isEmpty(),
                        () -> allowsPartial
                                ? visibleCatalog(request, limit, limits, poll)
                                : catalog(
                                        request,
                                        Optional.of(caller.namespace()),
                                        CatalogView.COMPLETE,
                                        limit,
                                        limits,
                                        poll),
                        page -> Stream.empty());
    }

    /**
     * Like {@link #catalog}, for the {@link StoreKeys} of the names of all namespaces. It is for an index of this node, whose user must
     * authorize each request before it consults the index.
     */
    public CompletionStage<CatalogPage> catalogOfKeys(int limit, ServiceLimits limits, Poll poll) {
        return catalog(CatalogRequest.of(poll.token()), Optional.empty(), CatalogView.COMPLETE, limit, limits, poll)
                .thenApply(CatalogResponse::page);
    }

    /**
     * One closure filters the whole page, because the page's token names its version. If the ontologies change meanwhile, the page
     * may hold entries that are now hidden, so it is read again.
     */
    private CompletionStage<CatalogResponse> visibleCatalog(
            CatalogRequest request, int limit, ServiceLimits limits, Poll poll) {
        Optional<Namespace> scope = Optional.of(caller.namespace());
        if (!guard.visibility(caller).isLimited()) {
            return catalog(request, scope, CatalogView.UNFILTERED, limit, limits, poll);
        }
        Supplier<TermClosure> current = guard.ontologies().toRead(caller);
        TermClosure closure = current.get();
        TokenVisibility visibility = new TokenVisibility(caller, () -> closure);
        CatalogView view =
                CatalogView.filtered(visibility::lists, caller.id(), caller.limits(Scope.READ), closure.version());
        return catalog(request, scope, view, limit, limits, poll)
                .thenCompose(page -> current.get().version().equals(closure.version())
                        ? CompletableFuture.completedFuture(page)
                        : visibleCatalog(request, limit, limits, poll));
    }

    private CompletionStage<CatalogResponse> catalog(
            CatalogRequest request,
            Optional<Namespace> scope,
            CatalogView view,
            int limit,
            ServiceLimits limits,
            Poll poll) {
        guard.check(caller, view.isFiltered() ? Permissions.READ : Permissions.READ_CATALOG);
        NodeData data = guard.data();
        CatalogPages pages = new CatalogPages(
                data.cluster(),
                data.watches(),
                data.catalog(),
                waiting -> guard.polls().whileAllowed(caller, waiting),
                limits,
                guard::nanoTime,
                scope,
                view,
                poll.deadlineNanos());
        return rechecked(guard.polls()
                .whileAllowed(
                        caller,
                        pages.next(request, limit, patience(view.limitWait(poll.patience()), poll))
                                .toCompletableFuture()));
    }

    private <T> CompletionStage<T> rechecked(CompletionStage<T> polled) {
        return polled.thenCompose(result -> guard.afterHold(context, () -> {
            guard.polls().recheck(caller);
            return CompletableFuture.completedFuture(result);
        }));
    }

    private Duration patience(Duration wait, Poll poll) {
        return guard.polls().shortenWait(caller, left(wait, poll.deadlineNanos()));
    }

    /** Shortens the wait so that a "no change" response still arrives before the deadline. */
    private Duration left(Duration wait, long deadlineNanos) {
        Duration left = Duration.ofNanos(deadlineNanos - guard.nanoTime()).minus(RESPONSE_MARGIN);
        Duration least = left.isNegative() ? Duration.ZERO : left;
        return wait.compareTo(least) < 0 ? wait : least;
    }
}
