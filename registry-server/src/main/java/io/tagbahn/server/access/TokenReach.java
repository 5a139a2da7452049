// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.access;

import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPattern;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.description.OwnedIri;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Evaluates a token's limits against the ontologies. It answers three questions: what a registration may contain
 * ({@code covers}), what a request may ask for ({@code mayLookUp}, {@code mayQuery}), and what a result shows
 * ({@code showsService}, {@code showsTag}).
 *
 * <p>A statement is checked by what it advertises. That is its subject, and also its object if the predicate can match
 * with subject and object swapped (an inverse or symmetric property). {@code S a C} advertises C as a kind of S: C must
 * be within the limits, and S must be a superclass of C or within the limits itself, so that the statement cannot be
 * found under an unrelated term.
 *
 * <p>The nodes that a description owns count as its provider. A reasoner reads a description whole or not at all, so limits
 * that cover the provider show all of its statements, whatever their objects.
 *
 * <p>Removing a concept takes nothing away: a removed term keeps its last place, and a removed concept its last members.
 * Moving a term out of the limits does, except from the registrations that are older than the change.
 */
final class TokenReach {

    /** The superclass of every class, regardless of the ontologies. */
    private static final Iri ANYTHING = new Iri("http://www.w3.org/2002/07/owl#Thing");

    private static final String URN = "urn:";

    private final TokenLimits limits;
    private final TermClosure closure;
    private final long generation;

    TokenReach(TokenLimits limits, TermClosure closure) {
        this(limits, closure, Permissions.NEW_REGISTRATION);
    }

    /** @param generation that of the registration to be checked, which is the time at which it was made */
    TokenReach(TokenLimits limits, TermClosure closure, long generation) {
        this.generation = generation;
        this.limits = limits;
        this.closure = closure;
    }

    static boolean coversName(TokenLimits limits, String name) {
        return limits.names().contains(name) || limits.namePrefixes().stream().anyMatch(name::startsWith);
    }

    /** Returns whether a tag is within the limits. */
    boolean covers(Tag tag) {
        if (tag instanceof ServiceName name) {
            return coversName(limits, name.value()) || hasTagPrefix(name.value());
        } else if (tag instanceof Iri iri) {
            return coversTerm(iri);
        }
        Statement statement = (Statement) tag;
        return coversStatement(statement);
    }

    /**
     * Returns whether a tag is one of the plain tags of the limits, or names only concepts within them through
     * {@code concept-tags}. That does not cover a service of the same name.
     */
    boolean isListedTag(Tag tag) {
        List<Iri> named = closure.concepts().namedByTag(tag.spelling());
        return limits.tags().contains(tag.spelling())
                || (!named.isEmpty() && named.stream().allMatch(this::coversTerm))
                || coversAny(closure.history().namedByTag(tag.spelling(), generation, closure));
    }

    /** Returns whether the instances of a service are visible by their name. */
    boolean showsService(String service) {
        return coversName(limits, service)
                || reaches(Tag.parse(service), closure.plainNames().terms(service));
    }

    /** Returns whether a tag is visible on every instance that has it, whatever the instance's service. */
    boolean showsTag(Tag tag) {
        return reaches(tag, closure.plainNames().terms(tag.spelling(), "")) || isListedTag(tag);
    }

    /** Returns whether a lookup may ask for an entry. Its result still has only what is visible, as a tag or as a service. */
    boolean mayLookUp(Tag entry) {
        return isListedTag(entry) || reaches(entry, closure.plainNames().terms(entry.spelling()));
    }

    /**
     * Returns whether an entry is covered as a tag, as a service name that contains a colon, or through an ontology.
     *
     * @param placedAt the terms at which the ontologies place the entry
     */
    private boolean reaches(Tag entry, List<Iri> placedAt) {
        return covers(entry)
                || (entry instanceof Statement statement && coversProviderOf(statement.subject()))
                || limits.names().contains(entry.spelling())
                || (isNameLike(entry) && coversName(limits, entry.spelling()))
                || coversAny(placedAt);
    }

    private boolean coversAny(List<Iri> terms) {
        return terms.stream().anyMatch(this::coversTerm);
    }

    /** Returns whether a term of a query over several terms is within the limits, as a name or as a concept. */
    boolean mayQuery(String term) {
        return mayQueryNow(term)
                || closure.history().lastMeaning(term, closure).stream()
                        .flatMap(last -> last.patterns().stream())
                        .anyMatch(this::coversResolved);
    }

    private boolean mayQueryNow(String term) {
        Optional<ServiceName> name = InstanceQuery.plainName(term);
        if (name.isPresent()) {
            return mayLookUp(name.get())
                    || coversAny(closure.concepts().candidates(term))
                    || TagPattern.NamedShape.of(term).stream()
                            .flatMap(shape -> closure.concepts().resolveOrNothing(shape).stream())
                            .anyMatch(this::coversResolved);
        }
        TagPattern pattern = TagPattern.parseQuery(term);
        return mayQuery(pattern) || (pattern instanceof TagPattern.Concept concept && mayLookUp(concept.concept()));
    }

    /** Returns whether a tag is a plain name, or parses as an IRI only because of a colon, like {@code payments:v1}. */
    static boolean isNameLike(Tag tag) {
        return tag instanceof ServiceName
                || (tag instanceof Iri iri
                        && !iri.value().contains("://")
                        && !iri.value().regionMatches(true, 0, URN, 0, URN.length()));
    }

    /** Returns whether a query is within the limits. One that stands for nothing can reveal nothing. */
    boolean mayQuery(TagPattern pattern) {
        List<TagPattern> resolved = closure.concepts().resolveOrNothing(pattern);
        return resolved.isEmpty() || resolved.stream().anyMatch(this::coversResolved);
    }

    private boolean coversResolved(TagPattern pattern) {
        if (pattern instanceof TagPattern.Concept concept) {
            return coversTerm(concept.concept());
        }
        TagPattern.Shape shape = (TagPattern.Shape) pattern;
        return shape.subject().filter(this::coversTerm).isPresent();
    }

    private boolean coversStatement(Statement statement) {
        return coversSubject(statement) && coversObject(statement);
    }

    private boolean coversSubject(Statement statement) {
        Iri subject = statement.subject();
        return hasTagPrefix(statement.spelling())
                || coversTerm(subject)
                || coversProviderOf(subject)
                || (statement.predicate().equals(Statement.RDF_TYPE)
                        && statement.object() instanceof Iri type
                        && (subject.equals(ANYTHING) || isUnder(type, subject)));
    }

    /** A tag prefix covers the object only if it extends into the object. An object that is not advertised needs no limit. */
    private boolean coversObject(Statement statement) {
        if (!(statement.object() instanceof Iri object) || coversTerm(object)) {
            return true;
        }
        String spelling = statement.spelling();
        int objectAt = spelling.lastIndexOf('<') + 1;
        if (limits.tagPrefixes().stream()
                .anyMatch(prefix -> prefix.length() > objectAt && spelling.startsWith(prefix))) {
            return true;
        }
        return !statement.predicate().equals(Statement.RDF_TYPE)
                && (!closure.answersExchanged(statement.predicate())
                        || closure.history().wasOneWay(statement.predicate(), generation)
                        || providerOf(statement.subject())
                                .equals(providerOf(object).or(() -> Optional.of(object))));
    }

    private boolean coversProviderOf(Iri node) {
        return providerOf(node)
                .filter(provider -> coversTerm(provider) || hasTagPrefix(provider.ntriples() + " "))
                .isPresent();
    }

    /** Returns the original IRI of the provider whose description owns a node. */
    private static Optional<Iri> providerOf(Iri node) {
        try {
            return OwnedIri.parse(node.value()).map(owned -> new Iri(owned.originalProvider()));
        } catch (InvalidArgument e) {
            return Optional.empty(); // the IRI only looks like a generated one
        }
    }

    /** Returns the narrowest limits that would allow a denied tag, as a rule spells them. Those for a description outlast its digest. */
    Stream<String> limitsAllowing(Tag tag) {
        if (!(tag instanceof Statement statement)) {
            boolean isConcept = tag instanceof Iri iri && (closure.knows(iri) || !isNameLike(iri));
            return Stream.of(limit(isConcept ? "concept" : "tag", tag));
        }
        Optional<Iri> provider = providerOf(statement.subject());
        if (provider.isEmpty()) {
            return Stream.of(limit("tag-prefix", tag));
        }
        Stream.Builder<String> missing = Stream.builder();
        if (!coversSubject(statement)) {
            missing.add(limit("tag-prefix", provider.get()));
        }
        if (!coversObject(statement) && statement.object() instanceof Iri object) {
            missing.add(limit("concept", object));
        }
        return missing.build();
    }

    private static String limit(String key, Tag tag) {
        String value = tag.spelling();
        return key + "=" + (value.matches("[^\\s\",]*") ? value : '"' + value.replaceAll("[\"\\\\]", "\\\\$0") + '"');
    }

    private boolean isUnder(Iri term, Iri concept) {
        return closure.isUnder(term, concept) || closure.history().wasUnder(term, concept, generation, closure);
    }

    private boolean coversTerm(Iri term) {
        for (Iri concept : limits.concepts()) {
            if (isUnder(term, concept)) {
                return true;
            }
        }
        return hasTagPrefix(term.value());
    }

    private boolean hasTagPrefix(String text) {
        for (String prefix : limits.tagPrefixes()) {
            if (text.startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }
}
