// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers.report;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.Iri;
import io.tagbahn.model.MatchMode;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPattern;
import io.tagbahn.model.Term;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.axioms.PlainNames;
import io.tagbahn.semantics.internal.closure.PatternTerms;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.selection.HostGroup;
import io.tagbahn.server.callers.RecordedLookup;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.inference.MeaningSince;
import io.tagbahn.server.inference.ResolvedTerm;
import io.tagbahn.server.protocol.RecordFilter;
import io.tagbahn.server.protocol.RecordHashes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Builds a filter for the records of one namespace that some queries can find, whatever their status and whoever asks. A {@link Replay} of
 * these records answers those queries as one of all records does. Not thread-safe.
 */
final class FindableRecords {

    private final TermClosure closure;
    private final PatternTerms terms;
    private final RecordFilter.Builder filter;
    private final Set<MatchQuery> added = new HashSet<>();

    /** @param terms those of the closure */
    FindableRecords(Namespace namespace, TermClosure closure, PatternTerms terms) {
        this.closure = closure;
        this.terms = terms;
        this.filter = new RecordFilter.Builder(namespace);
    }

    /** Returns true if a filter selects an instance of its namespace. */
    static boolean selects(Optional<RecordFilter> filter, Instance instance, List<String> tags) {
        List<String> entries = new ArrayList<>(tags);
        entries.add(instance.serviceName().value());
        Instance stored = StoreKeys.stored(instance.namespace(), instance);
        List<String> keys = StoreKeys.keys(instance.namespace(), entries);
        return filter.isEmpty() || filter.get().selects(stored, keys, RecordHashes.of(stored, keys));
    }

    /** Returns empty if all records are needed. */
    Optional<RecordFilter> filter() {
        return filter.build();
    }

    void addService(String name) {
        filter.addService(name);
    }

    /** Adds the instances that state a fact with a property or a class, or with a narrower one. */
    void addFactsWith(String term) {
        try {
            Iri iri = new Iri(term);
            Stream.concat(terms.matching(iri, MatchMode.SPECIALISE), terms.matchingPredicate(iri, MatchMode.SPECIALISE))
                    .flatMap(each -> Facts.isOfSchemaOrg(each) ? Facts.withBothSchemes(each).stream() : Stream.of(each))
                    .forEach(filter::addTerm);
        } catch (InvalidArgument e) {
            // A report's term may be any text, but no tag has an invalid IRI.
        }
    }

    /** Adds what a row's query finds, under the present meanings of its terms and under those that a watch may keep. */
    void add(RecordedLookup row) {
        RecordedQuery query = row.query().base();
        if (filter.selectsAll()) {
            return;
        }
        switch (query) {
            case RecordedQuery.Entries exact -> exact.entries().forEach(filter::addEntry);
            case RecordedQuery.Service service -> filter.addService(service.name());
            case RecordedQuery.Semantic semantic -> addSemantic(semantic.query());
            case RecordedQuery.Inferred inferred -> {
                inferred.report().tags().forEach(entry -> filter.addEntry(HostGroup.Condition.tagIn(entry)));
                inferred.report().question().concept().ifPresent(this::addMatches);
            }
            case RecordedQuery.Compound compound -> addCompound(compound.query(), row.lastFound());
            case RecordedQuery.DnsLabel dns -> dns.resolve(closure.concepts()).ifPresent(this::addMatches);
            case RecordedQuery.ConsulName consul -> addServiceAndConcept(consul.name());
            case RecordedQuery.EurekaVip vip -> {
                addServiceAndConcept(vip.name());
                addVirtualAddress(vip.name());
            }
            default -> filter.addAll();
        }
    }

    private void addServiceAndConcept(String name) {
        filter.addService(name);
        closure.concepts()
                .namedInAnyCase(name)
                .forEach(concept -> addMatches(MatchQuery.of(new TagPattern.Concept(concept))));
    }

    /** A virtual address is also a tag. One that no tag can spell is only in the metadata, by which homes do not select. */
    private void addVirtualAddress(String name) {
        try {
            filter.addEntry(Tag.parse(name).spelling());
        } catch (InvalidArgument | InvalidServiceName e) {
            filter.addAll();
        }
    }

    private void addSemantic(MatchQuery query) {
        addMatches(query);
        MeaningSince.EVER.kept(query.pattern().spelling(), closure).ifPresent(last -> {
            last.patterns().forEach(pattern -> addMatches(query.withPattern(pattern)));
            last.plainNames().forEach(term -> filter.addEntry(PlainNames.name(term.value())));
        });
    }

    /** A result meets every clause, so one clause selects enough. The search for substitutes examines each clause on its own. */
    private void addCompound(InstanceQuery query, List<String> lastFound) {
        List<List<String>> clauses = Stream.concat(query.all().stream().map(List::of), Stream.of(query.any()))
                .filter(clause -> !clause.isEmpty())
                .sorted(Comparator.comparingInt(clause -> breadth(clause, lastFound)))
                .toList();
        for (List<String> clause : query.substitutes() ? clauses : clauses.subList(0, 1)) {
            for (String text : clause) {
                addTerm(text, query, MeaningSince.NOW);
                addTerm(text, query, MeaningSince.EVER);
            }
        }
    }

    /** Guesses which clause selects the least: a service, then a concept, and last a plain tag, which all instances may share. */
    private int breadth(List<String> clause, List<String> lastFound) {
        if (lastFound.containsAll(clause)) {
            return 0;
        }
        boolean hasPlainTag = clause.stream()
                .anyMatch(term -> InstanceQuery.plainName(term).isPresent()
                        && closure.concepts().candidates(term).isEmpty());
        return hasPlainTag ? 2 : 1;
    }

    private void addTerm(String text, InstanceQuery query, MeaningSince since) {
        for (ResolvedTerm term : resolve(text, query.mode(), since)) {
            term.entries().forEach(filter::addEntry);
            term.queries().forEach(this::addMatches);
            if (query.substitutes()) {
                term.ancestors(closure).forEach(ancestor -> addMatches(ancestor.query()));
            }
        }
    }

    private List<ResolvedTerm> resolve(String text, MatchMode mode, MeaningSince since) {
        try {
            return ResolvedTerm.of("all", List.of(text), mode, closure, since);
        } catch (InvalidArgument | InvalidServiceName | NotReady e) {
            return List.of(); // the lookup fails too
        }
    }

    private void addMatches(MatchQuery query) {
        if (filter.selectsAll() || !added.add(query)) {
            return;
        }
        for (TagPattern pattern : closure.concepts().resolveOrNothing(query.pattern())) {
            if (pattern instanceof TagPattern.Concept concept) {
                terms.matching(concept.concept(), query.mode()).forEach(term -> addConcept(term, query.subjects()));
            } else if (pattern instanceof TagPattern.Shape shape) {
                termsOfOnePosition(shape, query.mode()).forEach(filter::addTerm);
            }
        }
    }

    private void addConcept(String term, boolean asSubject) {
        if (PlainNames.isTerm(term)) {
            filter.addEntry(PlainNames.name(term));
        }
        filter.addEntry(term);
        filter.addClass(term);
        if (asSubject) {
            filter.addTerm(term);
        }
    }

    /** A statement must match in every position, and its predicate tends to say the least. */
    private Stream<String> termsOfOnePosition(TagPattern.Shape shape, MatchMode mode) {
        return shape.subject()
                .map(Term.class::cast)
                .or(shape::object)
                .map(term -> terms.matching(term, mode))
                .orElseGet(() -> terms.matchingPredicate(shape.predicate().orElseThrow(), mode));
    }
}
