// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.NamesPage;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.Selector;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.model.Where;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.cache.ReadCache;
import io.tagbahn.server.cache.ReadMode;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.read.EntryPage;
import io.tagbahn.server.cluster.read.LookupResult;
import io.tagbahn.server.cluster.view.Isolation;
import io.tagbahn.server.inference.Fallback;
import io.tagbahn.server.inference.MeaningSince;
import io.tagbahn.server.inference.PatternLookupResult;
import io.tagbahn.server.inference.QueryPlan;
import io.tagbahn.server.inference.Visibility;
import io.tagbahn.server.listing.NamesCursor;
import io.tagbahn.server.listing.PageBuilder;
import io.tagbahn.server.protocol.IsolationMarking;
import io.tagbahn.server.protocol.RestoredLeases;
import io.tagbahn.server.store.InstanceView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The part of a {@link Gateway} that finds live instances. A lookup that finds none continues in the fallback list. */
public final class Lookups {

    /** The minimum batch fetched from other nodes for a limited token, however small the page. */
    private static final int FILTERED_BATCH_MIN = 1_000;

    private final RequestGuard guard;
    private final Principal caller;
    private final CallContext context;
    private final Visibility visibility;
    private final RestoredLeases restored;
    private final IsolationMarking marking;

    Lookups(RequestGuard guard, Principal caller, CallContext context) {
        this(guard, caller, context, IsolationMarking.MARKED);
    }

    private Lookups(RequestGuard guard, Principal caller, CallContext context, IsolationMarking marking) {
        this.marking = marking;
        this.guard = guard;
        this.caller = caller;
        this.context = context;
        this.visibility = guard.lookupVisibility(caller, context);
        this.restored = guard.data().store().restored().all();
    }

    /** Returns a view in which the results of lookups are marked in this way. */
    public Lookups with(IsolationMarking newMarking) {
        return newMarking == marking ? this : new Lookups(guard, caller, context, newMarking);
    }

    private Isolation isolation() {
        return marking == IsolationMarking.MARKED ? cluster().isolation() : Isolation.NONE;
    }

    /** Returns true if {@link #findLocally} gives the whole result of a lookup. */
    public boolean isLocal() {
        return cluster().isAlone() && visibility.fallback().isEmpty();
    }

    /** Returns the instances under an entry in this node's store. Text that is not a canonical entry has none. */
    public List<InstanceView> findLocally(String entry) {
        List<InstanceView> peers = new ArrayList<>(1);
        if (!StoreKeys.isQualified(entry)) {
            guard.data().store().forEachInstance(StoreKeys.key(caller.namespace(), entry), peers::add);
        }
        return visibility.visible(entry, peers);
    }

    /**
     * Returns whether and why a result of {@link #findLocally} is degraded. The store of a single node is complete, but
     * it may retain dead instances.
     */
    public DegradedReason localReason(Collection<List<InstanceView>> found) {
        Supplier<Stream<InstanceId>> keys = () -> found.stream()
                .flatMap(List::stream)
                .map(peer -> StoreKeys.key(caller.namespace(), peer.instance().id()));
        boolean mayBeDead = guard.data().store().mayHoldDead(caller.namespace(), restored, keys);
        for (List<InstanceView> peers : found) {
            mayBeDead = mayBeDead || InstanceView.anyUnconfirmed(peers);
        }
        return mayBeDead ? DegradedReason.EXPIRY_PAUSED : DegradedReason.NONE;
    }

    /**
     * Returns the instances under each entry, from its owners or from the {@link ReadCache}.
     *
     * @param entries in canonical spelling
     * @param isMiss tests whether the lookup should continue in the next fallback namespace
     */
    public CompletionStage<LookupResult> find(
            List<String> entries, Predicate<LookupResult> isMiss, long deadlineNanos) {
        return Fallback.entries(
                        visibility,
                        isMiss,
                        scope -> guard.data()
                                .cache()
                                .find(scope.namespace(), entries, ReadMode.of(context), deadlineNanos)
                                .thenApply(found -> scope.visible(entries, found)))
                .thenApply(found -> found.marked(isolation()));
    }

    /** Like {@link #find}, for a caller that keeps only the instances that have all the entries and meet the conditions. */
    public CompletionStage<LookupResult> findTogether(List<String> entries, Where wanted, long deadlineNanos) {
        return Fallback.entries(
                        visibility,
                        found -> !found.where(wanted).hasCommonInstance(),
                        scope -> guard.data()
                                .inference()
                                .in(ReadMode.of(context))
                                .findTogether(entries, scope, deadlineNanos))
                .thenApply(found -> found.marked(isolation()));
    }

    /**
     * Runs a semantic query.
     *
     * @param check gets the result before it is marked for isolation. That can last, so it is no reason to refuse a result.
     */
    public CompletionStage<PatternLookupResult> match(
            MatchQuery query, Selector selector, Consumer<PatternLookupResult> check, long deadlineNanos) {
        return Fallback.matches(
                        visibility,
                        scope -> guard.data()
                                .inference()
                                .in(ReadMode.of(context))
                                .match(query, selector, scope, deadlineNanos))
                .thenApply(found -> {
                    check.accept(found);
                    return found.marked(isolation());
                });
    }

    /** @throws io.tagbahn.model.InvalidArgument if a short name in the query is ambiguous */
    public void checkResolves(InstanceQuery query) {
        guard.resolveNames(closure -> QueryPlan.of(query, closure, MeaningSince.NOW));
    }

    /** Runs a query over several terms. */
    public CompletionStage<QueryResult> query(InstanceQuery query, long deadlineNanos) {
        return Fallback.query(
                        visibility,
                        scope -> guard.data()
                                .inference()
                                .in(ReadMode.of(context))
                                .query(query, scope, deadlineNanos))
                .thenApply(found -> found.marked(isolation()).result());
    }

    /** Returns the ids of the nodes that own an entry, primary first. */
    public List<String> owners(String entry) {
        return cluster().view().owners(StoreKeys.key(caller.namespace(), entry));
    }

    /**
     * Returns a page of the namespace's entries. A listing does not fall back.
     *
     * @param cursor the {@code nextCursor} of the previous page
     * @param bytesMax the size limit of the entries together
     */
    public CompletionStage<NamesPage> entries(
            String prefix, Optional<String> cursor, int limit, int bytesMax, long deadlineNanos) {
        String keyPrefix = StoreKeys.prefix(caller.namespace(), prefix);
        Optional<String> after = StoreKeys.after(
                caller.namespace(),
                cursor.filter(text -> !text.isEmpty())
                        .map(text -> NamesCursor.parse(text).after()));
        PageBuilder page = new PageBuilder(limit, bytesMax, guard.visibility(caller)::lists);
        if (cluster().isAlone() && caller.isUnlimited()) {
            return CompletableFuture.supplyAsync(
                    () -> localPage(keyPrefix, after, page, deadlineNanos),
                    cluster().listings());
        }
        int batch = caller.isUnlimited() ? limit : Math.max(limit, FILTERED_BATCH_MIN);
        long untilNanos = caller.isUnlimited() || context.deadline().isPresent()
                ? deadlineNanos
                : guard.nanoTime() + RequestGuard.SCAN_DEADLINE_DEFAULT.toNanos();
        return fillPage(page, after, DegradedReason.NONE, from -> {
            guard.checkDeadline(untilNanos);
            return cluster().list(keyPrefix, from, batch, untilNanos);
        });
    }

    private NamesPage localPage(String keyPrefix, Optional<String> after, PageBuilder page, long deadlineNanos) {
        guard.checkDeadline(deadlineNanos);
        guard.data().store().visitEntries(keyPrefix, after, page);
        boolean mayBeDead = guard.data().store().isExpiryPaused(caller.namespace());
        return page.build(false, mayBeDead ? DegradedReason.EXPIRY_PAUSED : DegradedReason.NONE);
    }

    /** Reads past hidden entries, so that the page's cursor names an entry that the caller may see. */
    private static CompletionStage<NamesPage> fillPage(
            PageBuilder page,
            Optional<String> after,
            DegradedReason reasonSoFar,
            Function<Optional<String>, CompletionStage<EntryPage>> entries) {
        return entries.apply(after).thenCompose(found -> {
            List<String> read = found.entries();
            for (String entry : read) {
                if (!page.test(entry)) {
                    break;
                }
            }
            DegradedReason reason = reasonSoFar.worst(found.degradedReason());
            return found.more() && !read.isEmpty() && page.needsFirstEntry()
                    // In a task of its own, so that many hidden batches do not deepen the stack.
                    ? CompletableFuture.completedFuture(Optional.of(read.get(read.size() - 1)))
                            .thenComposeAsync(last -> fillPage(page, last, reason, entries), ForkJoinPool.commonPool())
                    : CompletableFuture.completedFuture(page.build(found.more(), reason));
        });
    }

    private Cluster cluster() {
        return guard.data().cluster();
    }
}
