// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.model.ChangeOptions;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.OntologyImpact;
import io.tagbahn.model.Scope;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.impact.DefinitionChange;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.callers.ClusterLookups;
import io.tagbahn.server.impact.Assessment;
import io.tagbahn.server.impact.ImpactAnalysis;
import io.tagbahn.server.impact.Reviewer;
import io.tagbahn.server.impact.SafetyRule;
import io.tagbahn.server.listing.RegistrationReader;
import io.tagbahn.server.watch.ClusterWatches;
import io.tagbahn.text.Causes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of a {@link Gateway} that reads across namespaces, because an ontology affects all of them. Its user may count
 * everything, but may quote only what is marked as quotable.
 */
public final class AllNamespaces {

    /**
     * Some entries of one namespace.
     *
     * @param isQuotable true if the caller may read the namespace in full, or if it is the default one and the caller may
     *     change ontologies
     */
    public record Entries(List<String> entries, boolean isQuotable) {}

    /** @param next the cursor of the next page, if there is one */
    public record EntriesPage(List<Entries> byNamespace, Optional<String> next, boolean mayBeIncomplete) {}

    private static final Logger log = LoggerFactory.getLogger(AllNamespaces.class);

    /** How long a node that hangs can delay a change before the report goes without its watches and lookups. */
    private static final Duration WATCHES_TIMEOUT = Duration.ofSeconds(10);

    private final RequestGuard guard;
    private final Principal caller;

    AllNamespaces(RequestGuard guard, Principal caller) {
        this.guard = guard;
        this.caller = caller;
    }

    /** Returns a page of the entries of all namespaces. A caller that may not change ontologies gets only those that it may read. */
    public CompletionStage<EntriesPage> entries(Optional<String> cursor, int limit, long deadlineNanos) {
        return guard.data().cluster().list("", cursor, limit, deadlineNanos).thenApply(page -> {
            List<String> keys = page.entries();
            Map<Namespace, List<String>> grouped = new LinkedHashMap<>();
            for (String key : keys) {
                grouped.computeIfAbsent(StoreKeys.namespace(key), first -> new ArrayList<>())
                        .add(StoreKeys.plain(key));
            }
            return new EntriesPage(
                    grouped.entrySet().stream()
                            .filter(group -> Permissions.mayChangeOntologies(caller) || isQuotable(group.getKey()))
                            .map(group -> new Entries(group.getValue(), isQuotable(group.getKey())))
                            .toList(),
                    page.more() && !keys.isEmpty() ? Optional.of(keys.get(keys.size() - 1)) : Optional.empty(),
                    page.mayBeIncomplete());
        });
    }

    private boolean isQuotable(Namespace namespace) {
        return (namespace.isDefault() && Permissions.mayChangeOntologies(caller))
                || caller.in(namespace).isUnlimited(Scope.READ);
    }

    /**
     * Reports the impact of replacing the active closure, as the caller may see it. What cannot be read by the deadline
     * makes the report incomplete.
     *
     * @param documents adds the ontologies' triples; it runs on the executor, and only if a recorded caller infers
     * @param options say which callers and gaps count
     * @param executor does the analysis, which must not run on an event loop
     */
    public CompletionStage<Assessment> impact(
            TermClosure before,
            TermClosure after,
            Consumer<DefinitionChange> documents,
            ChangeOptions options,
            Executor executor,
            long deadlineNanos) {
        if (before.version().equals(after.version())) {
            return CompletableFuture.completedFuture(new Assessment(OntologyImpact.NONE, List.of()));
        }
        long nowNanos = guard.nanoTime();
        long watchesDeadlineNanos = nowNanos + Math.min(WATCHES_TIMEOUT.toNanos(), (deadlineNanos - nowNanos) / 2);
        Map<Namespace, List<Namespace>> fallbacks = guard.namespaces().all().stream()
                .collect(Collectors.toMap(NamespaceInfo::name, NamespaceInfo::fallback));
        boolean areFallbacksCurrent =
                !guard.namespaces().areInUse() || guard.namespaces().isCurrent();
        Reviewer reviewer = new Reviewer(
                caller,
                guard.access().validTokens(),
                guard.access()::byId,
                fallbacks,
                new SafetyRule(options, guard.callers()::isMonitor));
        CompletionStage<ClusterLookups> recorded = guard.callers()
                .collect(
                        Set.of(),
                        OptionalLong.of(
                                guard.epochMillis() - options.callersWindow().toMillis()),
                        watchesDeadlineNanos);
        return ClusterWatches.collect(
                        guard.data().cluster().view(), guard.data().watchPeers(), watchesDeadlineNanos)
                .thenCombineAsync(
                        recorded,
                        (watches, lookups) -> {
                            ImpactAnalysis analysis = new ImpactAnalysis(
                                    before,
                                    after,
                                    watches,
                                    lookups,
                                    reviewer,
                                    () -> guard.checkDeadline(deadlineNanos));
                            if (!areFallbacksCurrent) {
                                analysis.addGap(
                                        "The fallback lists may be outdated, because this node has not caught up with a majority.");
                            }
                            return analysis;
                        },
                        executor)
                .thenCompose(analysis -> scan(analysis, executor, deadlineNanos)
                        .thenApplyAsync(complete -> complete.report(documents), executor))
                .exceptionally(error -> {
                    log.warn("cannot compute the impact of an ontology change: {}", Causes.describe(error));
                    return new Assessment(
                            new OntologyImpact(
                                    true, List.of(), 0, 0, List.of("Nothing was checked; see the node's log.")),
                            List.of());
                });
    }

    private CompletionStage<ImpactAnalysis> scan(ImpactAnalysis analysis, Executor executor, long deadlineNanos) {
        if (guard.data().cluster().mayLackLeases()) {
            analysis.addGap(
                    "Some registrations may be missing, because services have not had a lease's time to register again since a restart or failure.");
        }
        RegistrationReader reader = RegistrationReader.ofAll(guard.data().cluster());
        return reader.forEach(
                        registration -> {
                            guard.checkDeadline(deadlineNanos);
                            analysis.add(
                                    registration.asLookedUp(),
                                    registration.tags(),
                                    registration.status(),
                                    guard.callers().foreignView(registration));
                        },
                        executor,
                        deadlineNanos)
                .handle((reason, error) -> {
                    if (error != null) {
                        log.info("cannot read all registrations for an impact report: {}", Causes.describe(error));
                        analysis.addGap("Some registrations could not be read in time.");
                    } else if (reason == DegradedReason.INCOMPLETE) {
                        analysis.addGap(
                                "Some registrations may be missing, because nodes are unreachable, joining or recovering from a restart.");
                    }
                    return analysis;
                });
    }
}
