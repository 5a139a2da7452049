// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.impact;

import io.tagbahn.model.Iri;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.TokenInfo;
import io.tagbahn.model.TokenRule;
import io.tagbahn.semantics.internal.closure.Concepts;
import io.tagbahn.server.watch.OpenWatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The tokens, open watches and broken lookups that name each concept. */
final class ConceptUsers {

    private static final Pattern BETWEEN_TERMS = Pattern.compile("[<>\\s]+");

    private record Limit(TokenInfo token, TokenRule rule) {}

    private final Reviewer reviewer;
    private final Map<Iri, List<Limit>> limits = new HashMap<>();
    private final Map<String, List<OpenWatch>> watchesByIri = new HashMap<>();
    private final Map<String, List<CallerImpact.Broken>> lookupsByIri = new HashMap<>();

    ConceptUsers(Concepts concepts, List<OpenWatch> watches, List<CallerImpact.Broken> lookups, Reviewer reviewer) {
        this.reviewer = reviewer;
        for (TokenInfo token : reviewer.tokens()) {
            for (TokenRule rule : token.effectiveRules()) {
                rule.limits().concepts().forEach(concept -> add(limits, concept, new Limit(token, rule)));
            }
        }
        watches.forEach(watch -> iris(watch.target().terms(), concepts).forEach(iri -> add(watchesByIri, iri, watch)));
        lookups.forEach(lookup -> iris(lookup.terms(), concepts).forEach(iri -> add(lookupsByIri, iri, lookup)));
    }

    private static Stream<String> iris(List<String> terms, Concepts concepts) {
        return terms.stream()
                .flatMap(term -> Stream.concat(Stream.of(term), BETWEEN_TERMS.splitAsStream(term)))
                .flatMap(word -> Stream.concat(
                        Stream.of(word), concepts.candidates(word).stream().map(Iri::value)))
                .distinct();
    }

    private static <K, V> void add(Map<K, List<V>> map, K key, V value) {
        map.computeIfAbsent(key, first -> new ArrayList<>(1)).add(value);
    }

    /** Returns all users of a concept in one namespace. */
    Dependents in(Namespace namespace, Iri concept, Names services) {
        List<OpenWatch> watches = watches(concept)
                .filter(watch -> watch.namespace().equals(namespace))
                .toList();
        return new Dependents(
                services,
                tokens(concept, namespace),
                Names.of(watches.stream()
                        .map(watch -> WatchText.query(watch.target()))
                        .toList()),
                Names.of(watches.stream()
                        .flatMap(watch -> watch.callers().stream())
                        .toList()),
                Names.of(lookups(concept)
                        .filter(lookup -> lookup.namespace().equals(namespace))
                        .flatMap(lookup -> lookup.callers().stream())
                        .toList()));
    }

    /** Returns true if a lookup that the change breaks has this term, or another name of its concept. */
    boolean breaksLookupOf(String term, Namespace namespace) {
        return lookupsByIri.getOrDefault(term, List.of()).stream()
                .map(CallerImpact.Broken::namespace)
                .anyMatch(namespace::equals);
    }

    /** Returns true if an open watch, or a lookup that the change breaks, has this very name. Such a watch could not be opened again. */
    boolean isAsked(String name) {
        return Stream.of(name, name.toLowerCase(Locale.ROOT))
                .anyMatch(term -> lookupsByIri.containsKey(term) || watchesByIri.containsKey(term));
    }

    List<Namespace> askingNamespaces(Iri concept) {
        return Stream.concat(
                        watches(concept).map(OpenWatch::namespace),
                        lookups(concept).map(CallerImpact.Broken::namespace))
                .distinct()
                .toList();
    }

    private Stream<CallerImpact.Broken> lookups(Iri concept) {
        return lookupsByIri.getOrDefault(concept.value(), List.of()).stream();
    }

    private Stream<OpenWatch> watches(Iri concept) {
        return watchesByIri.getOrDefault(concept.value(), List.of()).stream();
    }

    /** Returns the tokens that are limited to a concept in a namespace. */
    Names tokens(Iri concept, Namespace namespace) {
        return tokens(concept, rule -> rule.covers(namespace));
    }

    /** Returns the tokens that are limited to a concept by a rule that covers none of these namespaces. */
    Names tokensOutside(Iri concept, List<Namespace> namespaces) {
        return tokens(concept, rule -> namespaces.stream().noneMatch(rule::covers));
    }

    private Names tokens(Iri concept, Predicate<TokenRule> isSelected) {
        return reviewer.ids(limits.getOrDefault(concept, List.of()).stream()
                .filter(limit -> isSelected.test(limit.rule()))
                .map(Limit::token));
    }
}
