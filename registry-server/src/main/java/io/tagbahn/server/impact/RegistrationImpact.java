// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.impact;

import io.tagbahn.model.Instance;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.OntologyImpact.Change;
import io.tagbahn.model.Scope;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TokenInfo;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.callers.Replay;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Reports the live registrations that a token may make today, but could not make again after the change. */
final class RegistrationImpact {
    private record Service(Namespace namespace, String name) {}

    private final Comparison comparison;
    private final ChangedTerms changed;
    private final Reviewer reviewer;

    /** The tokens whose right to register depends on the ontologies, by namespace and by their limits there. */
    private final Map<Namespace, Map<List<TokenLimits>, List<TokenInfo>>> tokens = new HashMap<>();

    RegistrationImpact(Comparison comparison, ChangedTerms changed, Reviewer reviewer) {
        this.comparison = comparison;
        this.changed = changed;
        this.reviewer = reviewer;
    }

    void report(Findings findings) {
        // A limit that becomes a concept again gives up the members that it had when it was removed.
        boolean hasOtherLimits = reviewer.tokens().stream()
                .flatMap(token -> token.effectiveRules().stream())
                .flatMap(rule -> rule.limits().concepts().stream())
                .anyMatch(limit ->
                        !comparison.before().knows(limit) && comparison.after().knows(limit));
        Map<Service, Set<TokenInfo>> denied =
                new TreeMap<>(Comparator.comparing(Service::namespace).thenComparing(Service::name));
        List<Replay.Group> groups = comparison.replay().groups();
        for (int number = 0; number < groups.size(); number++) {
            Replay.Group group = groups.get(number);
            if (hasOtherLimits || changed.mayChangeMeaningOf(group)) {
                deniedTokens(group, comparison.replay().proxy(number).instance())
                        .forEach(token -> denied.computeIfAbsent(
                                        new Service(group.namespace(), group.service()), first -> new HashSet<>())
                                .add(token));
            }
        }
        denied.forEach((service, some) -> findings.add(change(service, reviewer.ids(some.stream()))));
    }

    private List<TokenInfo> deniedTokens(Replay.Group group, Instance instance) {
        comparison.checkDeadline();
        Map<List<TokenLimits>, List<TokenInfo>> byLimits = tokens.computeIfAbsent(group.namespace(), this::tokensIn);
        if (byLimits.isEmpty()) {
            return List.of();
        }
        List<Tag> tags = group.tags().stream().map(Tag::parse).toList();
        return byLimits.entrySet().stream()
                .filter(each -> Permissions.mayRegister(each.getKey(), instance, tags, comparison::before)
                        && !Permissions.mayRegister(each.getKey(), instance, tags, comparison::after))
                .flatMap(each -> each.getValue().stream())
                .toList();
    }

    private Map<List<TokenLimits>, List<TokenInfo>> tokensIn(Namespace namespace) {
        Map<List<TokenLimits>, List<TokenInfo>> byLimits = new HashMap<>();
        for (TokenInfo token : reviewer.tokens()) {
            reviewer.holders()
                    .apply(token.id())
                    .map(holder -> holder.in(namespace).limits(Scope.REGISTER))
                    .filter(limits -> limits.stream().anyMatch(TokenLimits::isOfTags))
                    .ifPresent(limits -> byLimits.computeIfAbsent(limits, first -> new ArrayList<>())
                            .add(token));
        }
        return byLimits;
    }

    private static Change change(Service service, Names tokens) {
        return new Change(
                Change.REGISTRATION_DENIED,
                true,
                Optional.of(service.namespace().name()),
                Optional.empty(),
                Optional.empty(),
                Dependents.of(Names.of(List.of(service.name())), tokens).affected(),
                "The service " + service.name() + " could no longer register with " + tokens.phrase("token", "tokens")
                        + ".",
                Optional.of(
                        "Give the service a token whose limits allow its tags before and after the change, and revoke the old one."),
                Optional.empty());
    }
}
