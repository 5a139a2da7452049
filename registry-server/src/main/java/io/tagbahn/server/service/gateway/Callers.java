// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.model.CallerList;
import io.tagbahn.model.CallerRow;
import io.tagbahn.model.CallersQuery;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.server.access.Access;
import io.tagbahn.server.access.Principal;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.Collectors;

/** The part of a {@link Gateway} that reads the record of lookups and watches. */
public final class Callers {

    /** A caller that has not asked for this long, and does not watch, is no longer harmed. */
    private static final Duration HARM_WINDOW = Duration.ofMinutes(5);

    /** How long the rows of the other nodes may take to arrive, unless that is more than half of the request's time. */
    private static final Duration LISTING_PATIENCE = Duration.ofSeconds(30);

    private static final Duration SCRAPE_PATIENCE = Duration.ofSeconds(2);

    private final RequestGuard guard;
    private final Principal caller;

    Callers(RequestGuard guard, Principal caller) {
        this.guard = guard;
        this.caller = caller;
    }

    /**
     * Lists those who ask in the caller's namespace, and those who reach it through their fallback lists.
     *
     * @param bytesMax the size limit of the rows together
     */
    public CompletionStage<CallerList> list(CallersQuery query, long bytesMax, long deadlineNanos) {
        guard.namespaces().checkCaughtUp();
        Set<Namespace> asking = guard.namespaces().all().stream()
                .map(NamespaceInfo::name)
                .filter(other -> guard.namespaces().fallback(other).contains(caller.namespace()))
                .collect(Collectors.toCollection(HashSet::new));
        asking.add(caller.namespace());
        CallerReport report = new CallerReport(guard, caller, query, bytesMax);
        return guard.callers()
                .limited(() -> read(asking, query, report, ForkJoinPool.commonPool(), LISTING_PATIENCE, deadlineNanos));
    }

    /** Returns the rows of the programs in the caller's namespace that want something and no longer get it. */
    public CompletionStage<List<CallerRow>> unmet(Executor executor, long deadlineNanos) {
        OptionalLong since = OptionalLong.of(guard.epochMillis() - HARM_WINDOW.toMillis());
        CallersQuery query =
                new CallersQuery(Optional.empty(), Optional.empty(), since, true, List.of(), CallersQuery.LIMIT_MAX);
        return read(
                        Set.of(caller.namespace()),
                        query,
                        new CallerReport(guard, caller, query, Long.MAX_VALUE),
                        executor,
                        SCRAPE_PATIENCE,
                        deadlineNanos)
                .thenApply(list -> list.callers().stream()
                        .filter(row -> !row.interactive())
                        .toList());
    }

    private CompletionStage<CallerList> read(
            Set<Namespace> asking,
            CallersQuery query,
            CallerReport report,
            Executor executor,
            Duration patience,
            long deadlineNanos) {
        if (caller.id().equals(Access.ANONYMOUS)) {
            return CompletableFuture.completedFuture(new CallerList(
                    List.of(), 0, guard.epochMillis(), List.of("Callers are listed only to requests with a token.")));
        }
        long nowNanos = guard.nanoTime();
        return guard.callers()
                .collect(
                        asking,
                        query.sinceMillis(),
                        nowNanos + Math.min(patience.toNanos(), (deadlineNanos - nowNanos) / 2))
                .thenComposeAsync(
                        recorded -> {
                            CompletionStage<DegradedReason> scans =
                                    CompletableFuture.completedFuture(DegradedReason.NONE);
                            for (Namespace namespace : report.begin(recorded)) {
                                scans = scans.thenCompose(before -> RegistrationReader.of(
                                                guard.data()::cluster, namespace, InstanceSelector.ALL)
                                        .forEach(report::add, executor, deadlineNanos)
                                        .thenApply(before::worst));
                            }
                            return scans.thenApplyAsync(
                                    reason -> report.finish(reason, () -> guard.checkDeadline(deadlineNanos)),
                                    executor);
                        },
                        executor);
    }
}
