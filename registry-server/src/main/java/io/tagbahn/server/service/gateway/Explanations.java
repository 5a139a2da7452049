// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Scope;
import io.tagbahn.model.Selector;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.Lookup;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.census.LostInstance;
import io.tagbahn.server.inference.explain.Candidate;
import io.tagbahn.server.inference.explain.Fact;
import io.tagbahn.server.inference.explain.LookupExplanation;
import io.tagbahn.server.inference.explain.Outcome;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.text.Plural;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The part of a {@link Gateway} that explains the result of a lookup. It reads only what the caller could read itself, so an
 * explanation is the same whether or not a hidden instance or namespace exists.
 */
public final class Explanations {

    /** The most namespaces that are searched besides those of the lookup. */
    static final int OTHER_NAMESPACES_MAX = 32;

    /** The most pages of registrations that are read for one status or service in a namespace. */
    private static final int PAGES_MAX = 10;
    /** The most lost instances of a namespace that are checked for a new registration. */
    private static final int LOST_CHECKED_MAX = 32;

    private final RequestGuard guard;
    private final Principal caller;
    private final CallContext context;

    Explanations(RequestGuard guard, Principal caller, CallContext context) {
        this.guard = guard;
        this.caller = caller;
        this.context = context;
    }

    /**
     * Says why a service is in a result or is not. Without a service, says why the result is empty, has substitutes or comes
     * from a fallback; any other result has no explanation and costs no read.
     *
     * @param selector the filters that the lookup does not contain itself
     */
    public CompletionStage<List<String>> of(
            Lookup lookup, Selector selector, Optional<ServiceName> service, Outcome outcome, long deadlineNanos) {
        if (service.isEmpty() && outcome.isOrdinary(caller.namespace())) {
            return CompletableFuture.completedFuture(List.of());
        }
        return LookupExplanation.start(
                        guard.data().inference(),
                        new LookupExplanation.Question(lookup, selector, service),
                        outcome,
                        deadlineNanos)
                .thenCompose(explanation -> new Reads(explanation, service, outcome, deadlineNanos).run());
    }

    /** The reads for one explanation. They run one after another, so that an explanation cannot flood the cluster. */
    private final class Reads {

        private final LookupExplanation explanation;
        private final Optional<ServiceName> service;
        private final Outcome outcome;
        private final long deadlineNanos;
        private final List<Supplier<CompletionStage<Void>>> steps = new ArrayList<>();

        Reads(LookupExplanation explanation, Optional<ServiceName> service, Outcome outcome, long deadlineNanos) {
            this.explanation = explanation;
            this.service = service;
            this.outcome = outcome;
            this.deadlineNanos = deadlineNanos;
        }

        CompletionStage<List<String>> run() {
            if (guard.closureIfCurrent().isEmpty()) {
                explanation.markIncomplete();
            }
            List<Namespace> searched = new ArrayList<>(List.of(caller.namespace()));
            if (context.fallback()) {
                searched.addAll(guard.namespaces().fallback(caller.namespace()));
            }
            searched.forEach(this::planSearched);
            if (isMissing()) {
                planOthers(searched);
                if (!caller.isUnlimited(Scope.READ)) {
                    explanation.remark("the token is limited, so this explanation leaves out what it may not read");
                }
            }
            CompletionStage<Void> done = CompletableFuture.completedFuture(null);
            for (Supplier<CompletionStage<Void>> step : steps) {
                done = done.thenCompose(earlier -> {
                            guard.checkDeadline(deadlineNanos);
                            return step.get();
                        })
                        .exceptionally(error -> {
                            if (!(Futures.cause(error) instanceof RegistryException)) {
                                throw new CompletionException(Futures.cause(error));
                            }
                            explanation.markIncomplete();
                            return null;
                        });
            }
            return done.thenCompose(all -> explanation.conclude(searched));
        }

        /** Returns true if the result lacks the service in question, or else any match that can take calls. */
        private boolean isMissing() {
            return service.map(name -> outcome.instances().stream()
                            .map(Instance::serviceName)
                            .noneMatch(name::equals))
                    .orElse(!outcome.canTakeCalls() || outcome.hasSubstitutes());
        }

        private void planSearched(Namespace namespace) {
            boolean isOwn = namespace.equals(caller.namespace());
            TokenVisibility visibility = guard.visibility(isOwn ? caller : caller.inFallback(namespace));
            steps.add(() -> explanation.readAvailable(visibility));
            // A fallback lends its available instances only. Its registrations need a rule for that namespace.
            Principal reader = caller.in(namespace);
            if (isOwn || (caller.isUnlimited(Scope.READ) && reader.isUnlimited(Scope.READ))) {
                selectors()
                        .forEach(selector ->
                                steps.add(() -> readRecords(reader, selector, Optional.empty(), PAGES_MAX)));
                steps.add(() -> readLost(reader));
            }
            if (service.isEmpty() && outcome.instances().isEmpty()) {
                steps.add(() -> explanation.readBroader(visibility));
            }
        }

        private List<InstanceSelector> selectors() {
            return service.map(name -> List.of(InstanceSelector.of(name)))
                    .orElseGet(() -> Stream.of(InstanceStatus.OUT_OF_SERVICE, InstanceStatus.DRAINING)
                            .map(status -> new InstanceSelector(explanation.onlyService(), Optional.of(status), false))
                            .toList());
        }

        private void planOthers(List<Namespace> searched) {
            // Namespaces with a fallback come last, because they tend to be many and short-lived.
            List<Namespace> others = guard.readableNamespaces(context).stream()
                    .filter(namespace -> !searched.contains(namespace))
                    .sorted(Comparator.comparing((Namespace namespace) ->
                                    !guard.namespaces().fallback(namespace).isEmpty())
                            .thenComparing(Namespace::name))
                    .toList();
            others.stream()
                    .limit(OTHER_NAMESPACES_MAX)
                    .forEach(namespace ->
                            steps.add(() -> explanation.readAvailable(guard.visibility(caller.in(namespace)))));
            if (others.size() > OTHER_NAMESPACES_MAX) {
                explanation.remark("this explanation does not cover "
                        + Plural.of(others.size() - OTHER_NAMESPACES_MAX, "further namespace"));
            }
        }

        private CompletionStage<Void> readRecords(
                Principal reader, InstanceSelector selector, Optional<String> cursor, int pagesLeft) {
            return new Records(guard, reader, CallContext.NONE)
                    .page(selector, cursor, Records.PAGE_MAX, deadlineNanos)
                    .thenCompose(page -> {
                        page.registrations()
                                .forEach(view -> explanation.addRegistered(candidate(reader, view, hindrances(view))));
                        boolean hasMore = page.nextCursor().isPresent();
                        if (page.mayBeIncomplete() || (hasMore && pagesLeft == 1)) {
                            explanation.markIncomplete();
                        }
                        return hasMore && pagesLeft > 1
                                ? readRecords(reader, selector, page.nextCursor(), pagesLeft - 1)
                                : CompletableFuture.completedFuture(null);
                    });
        }

        private CompletionStage<Void> readLost(Principal reader) {
            Records records = new Records(guard, reader, CallContext.NONE);
            return records.lost(explanation.onlyService(), deadlineNanos)
                    .thenCompose(all -> explanation.blamed(all.stream()
                            .map(lost -> lostCandidate(reader, lost))
                            .toList()))
                    .thenCompose(blamed -> addLost(reader, records, blamed));
        }

        /** A new registration under the id of a lost instance takes its place, even if it no longer matches. */
        private CompletionStage<Void> addLost(Principal reader, Records records, List<Candidate> blamed) {
            blamed.forEach(explanation::addLost);
            if (blamed.size() > LOST_CHECKED_MAX) {
                explanation.markIncomplete();
            }
            CompletionStage<Void> done = CompletableFuture.completedFuture(null);
            for (Candidate lost : blamed.subList(0, Math.min(blamed.size(), LOST_CHECKED_MAX))) {
                done = done.thenCompose(earlier -> records.get(lost.instance().id(), deadlineNanos))
                        .thenAccept(current -> current.ifPresent(
                                view -> explanation.addRegistered(candidate(reader, view, hindrances(view)))));
            }
            return done;
        }

        private Candidate lostCandidate(Principal reader, LostInstance lost) {
            String when = " at " + lost.loss().at().truncatedTo(ChronoUnit.SECONDS);
            return candidate(
                    reader,
                    lost.registration(),
                    List.of(new Fact("was lost", () -> when + ": " + lost.loss().cause())));
        }
    }

    private Candidate candidate(Principal reader, RegistrationView view, List<Fact> hindrances) {
        List<String> entries = new ArrayList<>(view.tags());
        String name = view.instance().serviceName().value();
        if (guard.visibility(reader).shows(name, view.instance())) {
            entries.add(name);
        }
        return new Candidate(view.operatorWeight().applyTo(view.instance()), entries, hindrances);
    }

    /** Returns each of the three sources of a status that keeps an instance out of lookups. */
    private static List<Fact> hindrances(RegistrationView view) {
        List<Fact> hindrances = new ArrayList<>();
        if (view.health().awaitsFirstProbe()) {
            hindrances.add(Fact.of(
                    "is hidden until its health check passes", view.health().reason()));
        } else {
            view.failing().ifPresent(reason -> hindrances.add(Fact.of("is failing its health check", reason)));
        }
        view.operatorStatus()
                .ifPresent(status -> hindrances.add(Fact.of(
                        "is " + words(status) + " by an operator's override",
                        view.operatorReason().orElse(""))));
        if (view.instance().status() != InstanceStatus.UP) {
            hindrances.add(Fact.of("reports that it is " + words(view.instance().status())));
        }
        return hindrances;
    }

    private static String words(InstanceStatus status) {
        return switch (status) {
            case UP -> "up";
            case DRAINING -> "draining";
            case OUT_OF_SERVICE -> "out of service";
        };
    }
}
