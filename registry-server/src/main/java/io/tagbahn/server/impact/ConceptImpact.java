// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.impact;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.OntologyImpact.Affected;
import io.tagbahn.model.OntologyImpact.Change;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.Concepts;
import io.tagbahn.server.watch.OpenWatch;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the concepts that are removed, that gain or lose services, or whose names stop resolving. */
final class ConceptImpact {

    private static final Comparator<Iri> BY_IRI = Comparator.comparing(Iri::value);

    /**
     * The terms through which the instances of one service offer concepts.
     *
     * @param before those of its available instances
     * @param used those of all its instances, and the terms of their statements
     */
    private record OfferedConcepts(Set<String> before, Set<String> after, Set<String> used) {
        OfferedConcepts() {
            this(new HashSet<>(2), new HashSet<>(2), new HashSet<>(2));
        }
    }

    private final Closure closureBefore;
    private final Closure closureAfter;
    private final Concepts before;
    private final Concepts after;
    private final ConceptUsers users;
    private final Findings findings;
    private final Runnable checkDeadline;
    private final Set<Iri> existing = new TreeSet<>(BY_IRI);
    private final Set<Iri> removed;
    private final Map<Namespace, Map<String, OfferedConcepts>> services = new HashMap<>();

    ConceptImpact(
            Closure before,
            Closure after,
            List<OpenWatch> watches,
            Reviewer reviewer,
            Findings findings,
            Runnable checkDeadline) {
        this.closureBefore = before;
        this.closureAfter = after;
        this.before = before.concepts();
        this.after = after.concepts();
        this.users = new ConceptUsers(this.before, watches, reviewer);
        this.findings = findings;
        this.checkDeadline = checkDeadline;
        existing.addAll(this.before.allNamed());
        Set<Iri> remaining = this.after.allNamed();
        this.removed = existing.stream()
                .filter(concept -> !remaining.contains(concept))
                .collect(Collectors.toSet());
    }

    void add(Instance instance, List<String> tags, InstanceStatus status) {
        String service = instance.serviceName().value();
        OfferedConcepts offers = services.computeIfAbsent(instance.namespace(), first -> new HashMap<>())
                .computeIfAbsent(service, first -> new OfferedConcepts());
        Set<String> terms = before.advertisedTerms(service, tags);
        if (status == InstanceStatus.UP) {
            offers.before().addAll(terms);
            offers.after().addAll(after.advertisedTerms(service, tags));
        }
        if (!removed.isEmpty()) {
            offers.used().addAll(terms);
            tags.stream()
                    .filter(tag -> tag.startsWith("<"))
                    .flatMap(statement -> Closure.termsOf(Tag.parse(statement)).stream())
                    .forEach(term -> offers.used().add(term.substring(1, term.length() - 1)));
        }
    }

    void report() {
        existing.stream().filter(concept -> !removed.contains(concept)).forEach(this::checkNames);
        Map<Iri, Map<Namespace, Names>> servicesOfRemoved = new HashMap<>();
        new TreeMap<>(services).forEach((namespace, offers) -> compare(namespace, offers, servicesOfRemoved));
        List<Iri> sorted = existing.stream().filter(removed::contains).toList();
        Map<Iri, Iri> renames = RenameSuggestions.of(sorted, closureBefore, closureAfter);
        for (Iri concept : sorted) {
            checkDeadline.run();
            reportRemoved(
                    concept,
                    servicesOfRemoved.getOrDefault(concept, Map.of()),
                    Optional.ofNullable(renames.get(concept)));
        }
    }

    // ------------------------------------------------------------ services

    private void compare(
            Namespace namespace,
            Map<String, OfferedConcepts> byService,
            Map<Iri, Map<Namespace, Names>> servicesOfRemoved) {
        Map<Iri, Names> lost = new TreeMap<>(BY_IRI);
        Map<Iri, Names> gained = new TreeMap<>(BY_IRI);
        new TreeMap<>(byService).forEach((service, offers) -> {
            checkDeadline.run();
            Set<Iri> old = before.namedThrough(offers.before());
            Set<Iri> next = after.namedThrough(offers.after());
            onlyIn(old, next)
                    .forEach(concept ->
                            lost.computeIfAbsent(concept, first -> new Names()).add(service));
            onlyIn(next, old)
                    .forEach(concept -> gained.computeIfAbsent(concept, first -> new Names())
                            .add(service));
            removedAmong(offers.used())
                    .forEach(concept -> servicesOfRemoved
                            .computeIfAbsent(concept, first -> new HashMap<>())
                            .computeIfAbsent(namespace, first -> new Names())
                            .add(service));
        });
        lost.forEach((concept, names) -> reportLost(namespace, concept, names));
        gained.forEach((concept, names) -> reportGained(namespace, concept, names));
    }

    /** Leaves out removed concepts, and former names that only repeat what happens to their concept. */
    private Stream<Iri> onlyIn(Set<Iri> concepts, Set<Iri> others) {
        return concepts.stream()
                .filter(concept -> !others.contains(concept) && !removed.contains(concept))
                .filter(concept -> before.renamedTo(concept).isEmpty()
                        || !before.renamedTo(concept).equals(after.renamedTo(concept)));
    }

    /** A service uses a former name only if it is registered under that very name. */
    private Stream<Iri> removedAmong(Set<String> terms) {
        Stream<Iri> concepts = before.namedThrough(terms).stream()
                .filter(concept -> before.renamedTo(concept).isEmpty());
        return Stream.concat(concepts, before.formerNamesAmong(terms).stream())
                .filter(removed::contains)
                .distinct();
    }

    private void reportLost(Namespace namespace, Iri concept, Names lost) {
        String name = before.nameOf(concept);
        Names tokens = users.tokens(concept, namespace);
        findings.add(new Change(
                Change.SERVICES_LOST,
                true,
                Optional.of(namespace.name()),
                Optional.of(name),
                Optional.empty(),
                Dependents.of(lost, tokens).affected(),
                "'" + name + "' no longer finds " + lost.phrase("service", "services") + "."
                        + (tokens.isEmpty()
                                ? ""
                                : " That narrows the reach of " + tokens.phrase("token", "tokens") + "."),
                Optional.of("Keep " + (lost.count() == 1 ? "the service" : "the services") + " under '" + name
                        + "' until no caller looks there."),
                Optional.empty()));
    }

    private void reportGained(Namespace namespace, Iri concept, Names gained) {
        String name = after.nameOf(concept);
        findings.add(new Change(
                Change.SERVICES_GAINED,
                false,
                Optional.of(namespace.name()),
                Optional.of(name),
                Optional.empty(),
                Dependents.of(gained, new Names()).affected(),
                "'" + name + "' gains " + gained.phrase("service", "services") + ".",
                Optional.empty(),
                Optional.empty()));
    }

    // ------------------------------------------------------------ removed concepts

    /** Reports one change for each namespace that uses the concept, and one without a namespace for all that remains. */
    private void reportRemoved(Iri concept, Map<Namespace, Names> servicesByNamespace, Optional<Iri> successor) {
        Set<Namespace> namespaces = new TreeSet<>(servicesByNamespace.keySet());
        namespaces.addAll(users.watchingNamespaces(concept));
        for (Namespace namespace : namespaces) {
            Dependents found = users.in(namespace, concept, servicesByNamespace.getOrDefault(namespace, new Names()));
            findings.add(
                    removal(concept, Optional.of(namespace), found, Optional.of("by " + found.phrase()), successor));
        }
        List<Namespace> shown = namespaces.stream().filter(findings::shows).toList();
        Dependents others = Dependents.of(new Names(), users.tokensOutside(concept, shown));
        if (!others.isEmpty()) {
            findings.add(removal(concept, Optional.empty(), others, Optional.of("by " + others.phrase()), successor));
        } else if (shown.isEmpty()) {
            Optional<String> use =
                    namespaces.isEmpty() ? Optional.empty() : Optional.of("in a namespace that you may not read");
            findings.add(removal(concept, Optional.empty(), others, use, successor));
        }
    }

    /** @param use completes "is still used"; empty if the concept is unused */
    private Change removal(
            Iri concept,
            Optional<Namespace> namespace,
            Dependents found,
            Optional<String> use,
            Optional<Iri> successor) {
        String name = before.nameOf(concept);
        Optional<Iri> current = before.renamedTo(concept);
        String advice = current.filter(target -> !removed.contains(target))
                .map(target -> "Keep it under 'was' until its users have moved to '" + after.nameOf(target) + "'.")
                .orElse(
                        "Keep the concept until nothing uses it. If it was renamed, list it under 'was' of its successor.");
        return new Change(
                Change.CONCEPT_REMOVED,
                use.isPresent(),
                namespace.map(Namespace::name),
                Optional.of(name),
                Optional.empty(),
                found.affected(),
                (current.isPresent() ? "The former name '" : "The concept '") + name + "' is removed"
                        + use.map(how -> ", but is still used " + how + ".")
                                .orElse(". No service, token or open watch uses it."),
                successor.map(target -> renameAdvice(concept, target)).or(() -> use.map(how -> advice)),
                successor.map(after::nameOf));
    }

    private String renameAdvice(Iri concept, Iri successor) {
        String shortName = Concepts.shortName(concept);
        String sibling = successor
                        .value()
                        .substring(
                                0,
                                successor.value().length()
                                        - Concepts.shortName(successor).length())
                + shortName;
        return "If it was renamed to '" + after.nameOf(successor) + "', add 'was: ["
                + (sibling.equals(concept.value()) ? shortName : concept.value()) + "]' to that concept.";
    }

    // ------------------------------------------------------------ names

    private void checkNames(Iri concept) {
        checkDeadline.run();
        Stream.of(
                        List.of(Concepts.shortName(concept)),
                        before.prefixedName(concept).stream().toList(),
                        before.synonyms(concept))
                .flatMap(List::stream)
                .distinct()
                .filter(name -> before.candidates(name).equals(List.of(concept)))
                .forEach(name -> checkName(name, concept));
    }

    private void checkName(String name, Iri concept) {
        List<Iri> meant = after.candidates(name);
        if (meant.size() == 1
                && closureAfter.isUnder(meant.get(0), concept)
                && closureAfter.isUnder(concept, meant.get(0))) {
            return;
        }
        Names candidates = Names.of(meant.stream().map(this::qualifiedName).toList());
        String outcome = switch (meant.size()) {
            case 0 -> "no longer resolves";
            case 1 ->
                "resolves to " + candidates.phrase("concept", "concepts") + " instead of " + qualifiedName(concept);
            default -> "becomes ambiguous between " + candidates.phrase("concept", "concepts");
        };
        String remedy = meant.isEmpty()
                ? "Keep the name until its callers have moved to '" + after.nameOf(concept) + "'."
                : "Give the other concept a different name, or declare it 'same-as: " + qualifiedName(concept) + "'.";
        findings.add(new Change(
                Change.NAME_AMBIGUOUS,
                true,
                Optional.empty(),
                Optional.of(name),
                Optional.empty(),
                Affected.NOBODY,
                "The name '" + name + "' " + outcome + ".",
                Optional.of(remedy),
                Optional.empty()));
    }

    private String qualifiedName(Iri concept) {
        return after.prefixedName(concept).orElse(concept.value());
    }
}
