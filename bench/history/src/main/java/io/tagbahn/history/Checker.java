// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.history;

import io.tagbahn.history.InstanceHistory.Expected;
import io.tagbahn.history.InstanceHistory.Observation;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Applies the rules of this package to one history. */
final class Checker {

    private static final List<Taxonomy> NO_INFERENCE = List.of(Taxonomy.EMPTY);

    private final Model model;
    private final List<Interval> restorations;
    private final Optional<List<Cause>> causes;
    private final Findings findings;
    private final long firstTaxonomyNanos;

    /** For each service, the first listing that called it lost since the last write to one of its instances. */
    private final Map<String, Interval> lostSince = new HashMap<>();

    private final Set<InstanceHistory> excluded = new HashSet<>();
    private long mustHold;
    private long mustLack;

    /** @param causes is empty if availability is not judged */
    Checker(Model model, List<Interval> restorations, Optional<List<Cause>> causes, List<Violation.Event> events) {
        this.causes = causes;
        this.restorations = restorations;
        this.model = model;
        this.findings = new Findings(events);
        this.firstTaxonomyNanos = model.firstTaxonomyNanos();
    }

    Report check(List<Write> writes, List<Result> results, List<Watch.Divergence> divergences) {
        for (Result result : results) {
            causes.ifPresent(known -> checkAvailable(result, known));
            switch (result.content()) {
                case Result.Answers answers -> checkAnswers(result, answers);
                case Result.Listing listing ->
                    model.entries(listing.prefix())
                            .forEach(entry ->
                                    checkListed(result, entry, listing.listed().contains(entry)));
                case Result.Services services ->
                    model.entries(services.prefix()).forEach(service -> checkService(result, service, services));
                case Result.Failure _ -> {}
            }
        }
        divergences.forEach(this::checkDivergence);
        long unknown = writes.stream()
                .filter(write -> !write.isRejected() && write.interval().endNanos() == Interval.NEVER)
                .count();
        long incomplete =
                results.stream().filter(result -> !result.isComplete()).count();
        return new Report(
                writes.size(),
                (int) unknown,
                results.size(),
                (int) incomplete,
                mustHold,
                mustLack,
                excluded.size(),
                findings.count(),
                findings.violations());
    }

    private void checkAvailable(Result result, List<Cause> known) {
        Answer.Mark mark = result.mark();
        // The mark of a response that cannot say which one it has is explained by a cause of either.
        boolean mayBeIncomplete = result.content() instanceof Result.Failure;
        if (mark == Answer.Mark.NONE
                || known.stream()
                        .anyMatch(cause -> cause.explains(result, mark)
                                || (mayBeIncomplete && cause.explains(result, Answer.Mark.INCOMPLETE)))) {
            return;
        }
        String read = result.incompleteFrom() == Cause.Effect.INCOMPLETE_READS ? "a lookup by name" : "a read";
        String outcome =
                result.content() instanceof Result.Failure failure ? failure.description() : "is marked " + mark;
        findings.add(
                Violation.Kind.UNAVAILABLE,
                result.via(),
                Query.of(read),
                result.interval().endNanos(),
                List.of(),
                () -> read + " via " + result.via() + ", " + result.interval() + ", " + outcome + ", without a cause");
    }

    // ------------------------------------------------------------ queries

    private void checkAnswers(Result result, Result.Answers answers) {
        List<Taxonomy> taxonomies = model.taxonomies(result.interval());
        answers.byQuery().entrySet().stream()
                .sorted(Comparator.comparing(each -> each.getKey().all().get(0)))
                .forEach(each -> {
                    if (each.getValue().isComplete()) {
                        checkComplete(result, answers.kind(), each.getKey(), each.getValue(), taxonomies);
                    } else if (!each.getKey().not().isEmpty()) {
                        checkIncomplete(result, each.getKey(), each.getValue());
                    }
                });
    }

    /** The answer must be the whole result of one namespace, and the namespaces before that one must have none. */
    private void checkComplete(Result result, Result.Kind kind, Query query, Answer answer, List<Taxonomy> taxonomies) {
        List<String> namespaces = query.namespaces();
        for (int i = 0; i < namespaces.size(); i++) {
            String namespace = namespaces.get(i);
            Observation observation = model.observation(kind, result.interval(), query, namespace, taxonomies);
            if (i == namespaces.size() - 1
                    || answer.instances().stream()
                            .anyMatch(instance -> History.namespaceOf(instance).equals(namespace))) {
                checkNamespace(result, query, observation, answer);
                return;
            }
            checkNamespace(result, query, observation, Answer.NONE);
        }
    }

    private void checkNamespace(Result result, Query query, Observation observation, Answer answer) {
        boolean mayBeOutdated = answer.mark() == Answer.Mark.EXPIRY_PAUSED && isRestoring(result);
        for (String id : new TreeSet<>(answer.instances())) {
            InstanceHistory instance = model.instance(id);
            Expected expected = instance.expected(observation);
            if (!(mayBeOutdated && (expected == Expected.UNREGISTERED || expected == Expected.EXCLUDED))) {
                verify(result, query, instance, expected, true);
            }
        }
        int cutOff = answer.total() - answer.instances().size();
        int required = 0;
        int possible = 0;
        for (InstanceHistory instance : model.recentCandidates(observation)) {
            if (instance.isGone(observation.interval())) {
                mustLack++;
            } else if ((cutOff != 0 || instance.mayBeRequired(observation.interval()))
                    && !answer.instances().contains(instance.id)) {
                Expected expected = instance.expected(observation);
                required += expected.isRequired() ? 1 : 0;
                possible += expected.isRequired() || expected == Expected.EITHER ? 1 : 0;
                if (cutOff == 0) {
                    verify(result, query, instance, expected, false);
                }
            }
        }
        if (cutOff != 0 && (cutOff < required || (cutOff > possible && !mayBeOutdated))) {
            String claim = "has the total " + answer.total() + ", but "
                    + (answer.instances().size() + required) + " to "
                    + (answer.instances().size() + possible) + " instances match";
            report(Violation.Kind.WRONG_TOTAL, result, query, query.toString(), List.of(), claim);
        }
    }

    private boolean isRestoring(Result result) {
        return restorations.stream().anyMatch(result.interval()::overlaps);
    }

    /** An incomplete result may be of any age, but it must not hold an instance that was always excluded. */
    private void checkIncomplete(Result result, Query query, Answer answer) {
        long endNanos = result.interval().endNanos();
        List<Taxonomy> taxonomies = result.interval().startNanos() > firstTaxonomyNanos
                ? model.taxonomies(new Interval(firstTaxonomyNanos + 1, endNanos))
                : model.taxonomies(new Interval(Long.MIN_VALUE, endNanos));
        for (String id : new TreeSet<>(answer.instances())) {
            Observation ever = model.observation(
                    Result.Kind.LOOKUP,
                    new Interval(Long.MIN_VALUE, endNanos),
                    query,
                    History.namespaceOf(id),
                    taxonomies);
            InstanceHistory instance = model.instance(id);
            if (instance.expected(ever) == Expected.EXCLUDED) {
                verify(result, query, instance, Expected.EXCLUDED, true);
            }
        }
    }

    private void checkDivergence(Watch.Divergence divergence) {
        if (!model.isDelayed(divergence.interval())) {
            findings.add(
                    Violation.Kind.WATCH_DIVERGED,
                    divergence.query().toString(),
                    divergence.query(),
                    divergence.interval().endNanos(),
                    List.of(),
                    () -> "a watch of " + divergence.query() + " at " + divergence.via() + ", "
                            + divergence.interval() + ", keeps " + divergence.held() + ", but lookups return "
                            + divergence.lookup());
        }
    }

    // ------------------------------------------------------------ listings

    private Observation ofEntry(Result result, Query entry) {
        return model.observation(Result.Kind.LOOKUP, result.interval(), entry, History.DEFAULT_NAMESPACE, NO_INFERENCE);
    }

    /** A listing must hold the entries of live instances, and may hold those of hidden or expired ones. */
    private void checkListed(Result result, String entry, boolean listed) {
        Query query = Query.of(entry);
        Observation observation = ofEntry(result, query);
        List<InstanceHistory> candidates = model.candidates(observation);
        boolean possible = false;
        for (InstanceHistory instance : candidates) {
            Expected expected = instance.expected(observation);
            if (expected.isRequired()) {
                verify(result, query, instance, Expected.PRESENT, listed);
                return;
            }
            possible |= expected != Expected.UNREGISTERED;
        }
        // A listing does not record whether it is marked as possibly holding dead instances.
        if (!possible && !isRestoring(result)) {
            verify(result, query, candidates.get(0), Expected.UNREGISTERED, listed);
        }
    }

    /**
     * A service is not lost while an instance is live, or after all have been deregistered. Once a listing has called it
     * lost, it stays listed until the next write to one of its instances.
     */
    private void checkService(Result result, String service, Result.Services services) {
        Query query = Query.of(service);
        Observation observation = ofEntry(result, query);
        List<InstanceHistory> instances = model.candidates(observation);
        InstanceHistory last = instances.get(instances.size() - 1);
        Interval since = lostSince.get(service);
        boolean staysLost = since != null
                && instances.stream().allMatch(instance -> instance.isUnchanged(since, result.interval()));
        if (services.lost().contains(service)) {
            List<Expected> expected = instances.stream()
                    .map(instance -> instance.expected(observation))
                    .toList();
            if (expected.stream().anyMatch(Expected::isRequired)
                    || expected.stream().allMatch(Expected.UNREGISTERED::equals)) {
                report(Violation.Kind.FALSELY_LOST, result, query, service, last.writes(), "calls it lost");
            } else if (!staysLost) {
                lostSince.put(service, result.interval());
            }
        } else if (!services.listed().contains(service)
                && since != null
                && staysLost
                && since.precedes(result.interval())
                && !model.isDelayed(result.interval())) {
            String claim = "lacks it, although it was lost at " + Interval.seconds(since.endNanos());
            report(Violation.Kind.LOSS_FORGOTTEN, result, query, service, last.writes(), claim);
        }
    }

    // ------------------------------------------------------------ verdicts

    private void verify(Result result, Query query, InstanceHistory instance, Expected expected, boolean found) {
        if (expected == Expected.EITHER) {
            return;
        }
        mustHold += expected.isRequired() ? 1 : 0;
        mustLack += expected.isRequired() ? 0 : 1;
        if (expected == Expected.EXCLUDED) {
            excluded.add(instance);
        }
        if (found == expected.isRequired()) {
            return;
        }
        boolean isToken =
                result.content() instanceof Result.Answers answers && answers.kind() == Result.Kind.AUTHENTICATION;
        Violation.Kind kind = switch (expected) {
            case SHOWN_AGAIN -> Violation.Kind.OVERRIDE_RETURNED;
            case UNREGISTERED -> isToken ? Violation.Kind.TOKEN_ACCEPTED : Violation.Kind.RESURRECTED;
            case EXCLUDED -> Violation.Kind.EXCLUSION_IGNORED;
            case HIDDEN -> Violation.Kind.OVERRIDE_IGNORED;
            case FAILING -> Violation.Kind.FAILED_CHECK_IGNORED;
            case PRESENT, EITHER -> isToken ? Violation.Kind.TOKEN_REJECTED : Violation.Kind.MISSING;
        };
        String verb = isToken ? (found ? "accepts " : "rejects ") : (found ? "holds " : "lacks ");
        report(kind, result, query, instance.id, instance.writes(), verb + instance.id);
    }

    private void report(
            Violation.Kind kind, Result result, Query query, String subject, List<Write> writes, String claim) {
        findings.add(
                kind,
                subject,
                query,
                result.interval().endNanos(),
                writes,
                () -> name(result) + " of " + query + " via " + result.via() + ", " + result.interval() + ", " + claim);
    }

    private static String name(Result result) {
        if (!(result.content() instanceof Result.Answers answers)) {
            return "a listing";
        }
        return switch (answers.kind()) {
            case LOOKUP -> "a read";
            case EXPORT -> "an export";
            case AUTHENTICATION -> "an authentication";
        };
    }
}
