// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference.explain;

import static io.tagbahn.server.inference.explain.ExplanationText.quoted;

import io.tagbahn.model.ImportMetadata;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.internal.closure.TermClosure;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Tests the candidates of a lookup against its conditions, and words the causes of its result. Does no I/O. */
final class Diagnosis {

    private static final Comparator<Candidate> ORDER = Comparator.comparing(
                    (Candidate candidate) -> candidate.namespace().name())
            .thenComparing(Candidate::service)
            .thenComparing(candidate -> candidate.instance().id());

    private final List<Condition> conditions;
    private final Outcome outcome;
    private final List<Namespace> searched;
    private final List<Candidate> candidates;
    private final CandidateMatcher matcher;
    private final ExplanationText sentences = new ExplanationText();

    /** @param searched the requested namespace, followed by its fallbacks if the lookup uses them */
    Diagnosis(
            TermClosure closure,
            List<Condition> conditions,
            Outcome outcome,
            List<Namespace> searched,
            List<Candidate> candidates) {
        this.conditions = conditions;
        this.outcome = outcome;
        this.searched = searched;
        this.candidates = candidates.stream().sorted(ORDER).toList();
        this.matcher = new CandidateMatcher(closure, candidates);
    }

    // ------------------------------------------------------------ a whole result

    /**
     * Explains a result that has no instance to call, has substitutes or comes from a fallback.
     *
     * @param broader the sentences about the instances under broader concepts
     */
    ExplanationText ofResult(List<String> broader) {
        addFallback(candidates.stream().anyMatch(this::isOutranked));
        if (outcome.hasSubstitutes()) {
            sentences.add("no available instance matches, so the result has substitutes from a broader concept");
        }
        List<Candidate> missed = candidates.stream()
                .filter(candidate -> hadNoMatch(candidate.namespace()))
                .filter(candidate -> conditions.get(0).accepts(candidate, matcher))
                .toList();
        Map<Boolean, List<Candidate>> byTrust =
                missed.stream().filter(Candidate::isAvailable).collect(Collectors.partitioningBy(this::isOutranked));
        List<Candidate> available = byTrust.getOrDefault(false, List.of());
        List<Candidate> outranked = byTrust.getOrDefault(true, List.of());
        grouped(outranked, candidate -> quoted(candidate.service()) + place(candidate))
                .forEach((service, instances) -> sentences.addFacts(
                        service + " matches, but its instance ", instances, each -> List.of(passedOver(each))));
        List<Candidate> unavailable = missed.stream()
                .filter(candidate -> !candidate.isAvailable() && meetsAll(candidate))
                .toList();
        grouped(unavailable, candidate -> quoted(candidate.service()) + place(candidate))
                .forEach((service, instances) -> sentences.addFacts(
                        service + " would match, but its instance ", instances, Candidate::obstacles));
        if (!available.isEmpty() && outranked.isEmpty()) {
            addLastRemoval(available);
        } else if (unavailable.isEmpty() && outranked.isEmpty() && !missed.isEmpty()) {
            addLastRemoval(missed);
        } else if (missed.isEmpty() && outcome.instances().isEmpty()) {
            sentences.add(noneRegistered(conditions.get(0).subject()));
        }
        broader.forEach(sentences::add);
        addOtherNamespaces(candidates.stream().filter(this::meetsAll).toList());
        return sentences;
    }

    /** Returns true if the lookup tried the namespace, and found nothing to call or only substitutes in it. */
    private boolean hadNoMatch(Namespace namespace) {
        int position = searched.indexOf(namespace);
        int answered = outcome.source()
                .filter(source -> outcome.canTakeCalls())
                .map(searched::indexOf)
                .orElse(searched.size());
        return position >= 0 && (position < answered || (position == answered && outcome.hasSubstitutes()));
    }

    /** Returns true for an unconfirmed copy that matches, but that a later namespace's instances were preferred to. */
    private boolean isOutranked(Candidate candidate) {
        int position = searched.indexOf(candidate.namespace());
        return ImportMetadata.isUnconfirmed(candidate.instance())
                && position >= 0
                && position < outcome.source().map(searched::indexOf).orElse(0)
                && candidate.isAvailable()
                && meetsAll(candidate);
    }

    private boolean meetsAll(Candidate candidate) {
        return conditions.stream().allMatch(condition -> condition.accepts(candidate, matcher));
    }

    /** Applies the conditions in order, and names the one after which no candidate is left. */
    private void addLastRemoval(List<Candidate> selected) {
        List<Candidate> left = selected;
        for (Condition condition : conditions) {
            List<Candidate> accepted = left.stream()
                    .filter(candidate -> condition.accepts(candidate, matcher))
                    .toList();
            if (accepted.isEmpty()) {
                List<String> rejected =
                        left.stream().map(condition::rejected).distinct().toList();
                sentences.add(
                        condition.label() + " removed the last candidates: " + ExplanationText.listed(rejected, "and"));
                return;
            }
            left = accepted;
        }
        sentences.add(ExplanationText.names(services(left)) + " became available after the lookup; repeat it");
    }

    // ------------------------------------------------------------ one service

    /** Explains why a service is in the result, or is not. The candidates are its instances. */
    ExplanationText ofService(ServiceName service) {
        Set<InstanceId> returned = outcome.instances().stream()
                .filter(instance -> instance.serviceName().equals(service))
                .map(Instance::id)
                .collect(Collectors.toSet());
        sentences.add(quoted(service) + (returned.isEmpty() ? " is not" : " is") + " in the result"
                + (!returned.isEmpty() && outcome.hasSubstitutes() ? " as a substitute" : ""));
        // Only a lookup by name has no candidates besides this service's.
        boolean isByName = conditions.get(0).terms().stream()
                .allMatch(term -> term.queries().isEmpty() && term.text().equals(service.value()));
        addFallback(!isByName || candidates.stream().anyMatch(this::isOutranked));
        for (Namespace namespace : searched) {
            List<Candidate> instances = candidates.stream()
                    .filter(candidate -> candidate.namespace().equals(namespace))
                    .toList();
            String start = namespace.equals(requested()) ? "" : "in the fallback " + quoted(namespace) + ", ";
            Set<InstanceId> returnedHere = outcome.source().equals(Optional.of(namespace)) ? returned : Set.of();
            sentences.addFacts(
                    start + "its instance ",
                    instances,
                    candidate -> facts(
                            candidate,
                            returnedHere.contains(candidate.instance().id())));
        }
        if (returned.isEmpty()) {
            if (candidates.stream().noneMatch(candidate -> searched.contains(candidate.namespace()))) {
                sentences.add(noneRegistered("of " + quoted(service)));
            }
            addOtherNamespaces(candidates);
        }
        return sentences;
    }

    private List<Fact> facts(Candidate candidate, boolean isReturned) {
        List<Fact> facts = new ArrayList<>();
        conditions.forEach(condition -> condition.fact(candidate, matcher).ifPresent(facts::add));
        facts.addAll(candidate.obstacles());
        if (!isReturned && candidate.isAvailable() && meetsAll(candidate)) {
            facts.add(passedOver(candidate));
        }
        return facts;
    }

    /** Says why the result lacks an instance that is available and meets every condition. */
    private Fact passedOver(Candidate candidate) {
        Namespace source = outcome.source().orElse(candidate.namespace());
        if (searched.indexOf(source) < searched.indexOf(candidate.namespace())) {
            return Fact.of("is not used, because the namespace " + quoted(source) + " answered first");
        }
        if (isOutranked(candidate)) {
            return Fact.of("is an imported copy that its source has not confirmed lately, so the fallback "
                    + quoted(source) + " was preferred");
        }
        return Fact.of(
                outcome.isCutOff() ? "ranks below the limit of the result" : "became available after the lookup");
    }

    // ------------------------------------------------------------ namespaces

    private Namespace requested() {
        return searched.get(0);
    }

    private String place(Candidate candidate) {
        return candidate.namespace().equals(requested()) ? "" : " in the fallback " + quoted(candidate.namespace());
    }

    /** @param mayHaveCopies true unless the requested namespace is known to have no unconfirmed copy that matches */
    private void addFallback(boolean mayHaveCopies) {

        outcome.source()
                .filter(source -> !source.equals(requested()))
                .ifPresent(source -> sentences.add("the namespace " + quoted(requested()) + " has no "
                        + (mayHaveCopies ? "available and confirmed" : "available") + " match, so its fallback "
                        + quoted(source) + " answered"));
    }

    private String noneRegistered(String which) {
        return "no instance " + which + " is registered in the namespace " + quoted(requested());
    }

    private void addOtherNamespaces(List<Candidate> found) {
        List<Candidate> elsewhere = found.stream()
                .filter(candidate -> !searched.contains(candidate.namespace()))
                .toList();
        grouped(elsewhere, candidate -> quoted(candidate.namespace()))
                .forEach((namespace, instances) -> sentences.add("this lookup does not search the namespace "
                        + namespace + ", which has " + ExplanationText.names(services(instances))));
    }

    private static List<String> services(List<Candidate> candidates) {
        return candidates.stream().map(Candidate::service).toList();
    }

    private static Map<String, List<Candidate>> grouped(List<Candidate> candidates, Function<Candidate, String> key) {
        return candidates.stream().collect(Collectors.groupingBy(key, TreeMap::new, Collectors.toList()));
    }
}
