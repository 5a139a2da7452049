// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.model.Degree;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Match;
import io.tagbahn.model.MatchMode;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPattern;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.axioms.PlainNames;
import io.tagbahn.semantics.internal.closure.ConceptHistory.LastMeaning;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.matching.TagIndex;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A term of a query, resolved against the ontologies into the lookups that find its instances.
 *
 * @param field the term's path in the query, for errors
 * @param text the term as the caller spelled it
 * @param entry the tag or service name to look up without inference, if any
 * @param queries the semantic queries to run
 * @param concept the concept whose ancestors supply substitutes, if the term is one
 * @param kept the term's last meaning, if a watch keeps it; its patterns are among the queries
 */
public record ResolvedTerm(
        String field,
        String text,
        Optional<String> entry,
        List<MatchQuery> queries,
        Optional<Iri> concept,
        Optional<LastMeaning> kept) {

    /** The most terms under a removed concept that a watch follows. Each takes a lookup of its own. */
    static final int KEPT_TERMS_MAX = 256;

    /** Maximum number of ancestors, nearest first, under which substitutes for a concept are sought. */
    static final int ANCESTORS_MAX = 16;

    /**
     * A concept above a term.
     *
     * @param axioms the path from the term up to it
     */
    public record Ancestor(Iri concept, int steps, List<String> axioms) {
        /** Returns the query for everything under this concept. */
        public MatchQuery query() {
            return MatchQuery.of(new TagPattern.Concept(concept));
        }
    }

    /** @throws InvalidArgument if a short name is ambiguous */
    public static List<ResolvedTerm> of(
            String list, List<String> texts, MatchMode mode, TermClosure closure, MeaningSince since) {
        List<ResolvedTerm> terms = new ArrayList<>(texts.size());
        for (String text : texts) {
            String field = list + "[" + terms.size() + "]";
            try {
                Optional<LastMeaning> last = since.kept(text, closure);
                terms.add(
                        last.isPresent()
                                ? kept(
                                        field,
                                        text,
                                        last.get(),
                                        pattern -> MatchQuery.of(pattern).inMode(mode))
                                : of(field, text, mode, closure));
            } catch (InvalidArgument e) {
                throw e.at(field);
            }
        }
        return terms;
    }

    private static ResolvedTerm of(String field, String text, MatchMode mode, TermClosure closure) {
        Optional<Iri> named = closure.concepts().find(text);
        if (InstanceQuery.plainName(text).isEmpty()) {
            TagPattern given = TagPattern.parseQuery(text);
            TagPattern pattern = given instanceof TagPattern.NamedShape
                    ? closure.concepts().resolveBriefly(given).get(0)
                    : given;
            Optional<Iri> written =
                    pattern instanceof TagPattern.Concept concept ? Optional.of(concept.concept()) : Optional.empty();
            return new ResolvedTerm(
                    field,
                    text,
                    Optional.empty(),
                    List.of(MatchQuery.of(pattern).inMode(mode)),
                    named.or(() -> written),
                    Optional.empty());
        }
        // A word means both the plain name and the concept, so that loading an ontology never takes matches away.
        List<MatchQuery> queries = Stream.concat(
                        named.stream(),
                        closure.plainNames().terms(text).stream()
                                .filter(term -> mode != MatchMode.SPECIALISE || closure.coversOthers(term)))
                .map(term -> MatchQuery.of(new TagPattern.Concept(term)).inMode(mode))
                .toList();
        Stream<MatchQuery> statement = TagPattern.NamedShape.of(text).stream()
                .flatMap(shape -> closure.concepts().resolveOrNothing(shape).stream())
                .map(pattern -> MatchQuery.of(pattern).inMode(mode));
        return new ResolvedTerm(
                field,
                text,
                Optional.of(text),
                Stream.concat(queries.stream(), statement).toList(),
                named,
                Optional.empty());
    }

    /** Returns the pattern of a semantic query as a term. */
    public static ResolvedTerm of(MatchQuery query, TermClosure closure) {
        Optional<Iri> concept =
                closure.concepts().resolveBriefly(query.pattern()).get(0) instanceof TagPattern.Concept meant
                        ? Optional.of(meant.concept())
                        : Optional.empty();
        MatchQuery unexplained = new MatchQuery(query.pattern(), query.mode(), query.subjects(), false, query.limit());
        return new ResolvedTerm(
                "pattern",
                query.pattern().spelling(),
                Optional.empty(),
                List.of(unexplained),
                concept,
                Optional.empty());
    }

    /**
     * Returns a term with the meaning that it had before it became unknown or ambiguous.
     *
     * @throws NotReady if that meaning cannot be followed, so that the watch's readers keep their last result
     */
    static ResolvedTerm kept(String field, String text, LastMeaning last, Function<TagPattern, MatchQuery> query) {
        List<MatchQuery> queries = last.patterns().stream().map(query).toList();
        if (last.isRemoved()
                && (queries.size() + last.plainNames().size() > KEPT_TERMS_MAX
                        || queries.get(0).mode() != MatchMode.SPECIALISE)) {
            throw new NotReady(
                    "the concept '" + text + "' was removed, and this watch cannot follow its last meaning;"
                            + " restore the concept, or change the query",
                    Optional.empty());
        }
        Optional<Iri> concept = !last.isRemoved() && last.patterns().get(0) instanceof TagPattern.Concept meant
                ? Optional.of(meant.concept())
                : Optional.empty();
        return new ResolvedTerm(
                field, text, InstanceQuery.plainName(text).map(name -> text), queries, concept, Optional.of(last));
    }

    /** Returns this term as the pattern of a semantic query, which does not match a name of its own spelling. */
    ResolvedTerm withoutEntry() {
        return new ResolvedTerm(field, text, Optional.empty(), queries, concept, kept);
    }

    /** Returns the terms of the services and plain tags that were under a removed concept. */
    List<Iri> keptNames() {
        return kept.map(LastMeaning::plainNames).orElse(List.of());
    }

    /** Returns the tags and service names that the term looks up without inference. */
    public Stream<String> entries() {
        return Stream.concat(entry.stream(), keptNames().stream().map(term -> PlainNames.name(term.value())));
    }

    /** Returns whether no ontology gives the term a meaning, so that it matches only an equal name or tag. */
    boolean isUnknown(TermClosure closure) {
        if (kept.isPresent()) {
            return false;
        }
        return entry.isPresent()
                ? queries.isEmpty() && closure.plainNames().terms(text).isEmpty()
                : concept.filter(iri -> !closure.knows(iri)).isPresent();
    }

    /** Returns a term that only this very tag meets. */
    public static ResolvedTerm exactly(Tag tag) {
        return exactly(tag.spelling());
    }

    static ResolvedTerm exactly(String entry) {
        return new ResolvedTerm("tag", entry, Optional.of(entry), List.of(), Optional.empty(), Optional.empty());
    }

    /** Returns a term that the matches of one semantic query meet. */
    static ResolvedTerm matching(MatchQuery query) {
        return new ResolvedTerm(
                "pattern",
                query.pattern().spelling(),
                Optional.empty(),
                List.of(query),
                Optional.empty(),
                Optional.empty());
    }

    /** Returns the concepts above this term, nearest first. Those that cover everything, such as owl:Thing, are left out. */
    public List<Ancestor> ancestors(TermClosure closure) {
        if (concept.isEmpty()) {
            return List.of();
        }
        List<Tag> above = closure.termsAnsweredInPlace(concept.get()).stream()
                .filter(term -> !term.startsWith("<http://www.w3.org/2002/07/owl#")
                        && !term.startsWith("<http://www.w3.org/2000/01/rdf-schema#"))
                .map(Tag::parse)
                .toList();
        MatchQuery upwards =
                MatchQuery.of(new TagPattern.Concept(concept.get())).inMode(MatchMode.COVER);
        List<Match> nearest = TagIndex.of(closure, above).match(upwards).matches().stream()
                .filter(match -> match.degree() == Degree.GENERALISES)
                .limit(ANCESTORS_MAX)
                .toList();
        // Explaining all ancestors would take quadratic time and memory.
        Explainer explainer =
                new Explainer(closure, nearest.stream().map(Match::tag).collect(Collectors.toSet()));
        return nearest.stream()
                .map(match ->
                        new Ancestor(new Iri(match.tag()), match.distance(), explainer.explain(upwards, match.tag())))
                .toList();
    }
}
