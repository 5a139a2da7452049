// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.description;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Shows the tags of descriptions with the names that their authors wrote. Tags are in canonical spelling. It loads no
 * class of Jena.
 */
public final class DescriptionText {

    /** Also matches literals, so that an IRI within one stays as it is. */
    private static final Pattern TERM = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|<([^<>\\s]++)>");

    private DescriptionText() {}

    /**
     * Returns the description among an instance's tags as a Turtle document, or empty if there is none.
     *
     * @param prefixes namespaces by prefix, of which the document declares those that it uses
     */
    public static Optional<String> turtle(Collection<String> tags, Map<String, String> prefixes) {
        if (!hasDescription(tags)) {
            return Optional.empty();
        }
        return Optional.of(new DescriptionWriter(statements(tags), prefixes, Optional.empty()).write());
    }

    /**
     * Returns one description among an instance's tags as a graph in TriG. The graphs of several descriptions can be
     * concatenated.
     *
     * @param description the provider's generated IRI, which also names the graph
     */
    public static String trig(String description, Collection<String> tags) {
        return new DescriptionWriter(statements(tagsOf(description, tags)), Map.of(), Optional.of(description)).write();
    }

    /** Returns those of an instance's tags that belong to the description with this generated IRI. */
    public static List<String> tagsOf(String description, Collection<String> tags) {
        List<String> owned = tags.stream()
                .filter(tag -> OwnedIri.subjectOf(tag)
                        .filter(subject -> subject.description().equals(description))
                        .isPresent())
                .toList();
        NamedParts parts = new NamedParts(
                tags.stream().filter(tag -> described(tag).isPresent()).toList());
        // The digest distinguishes the statements about named parts from other statements that the instance has
        // registered.
        List<String> shared = NamedParts.ownAmong(
                        description, owned, parts.connectedTo(description, owned, tags.size()))
                .orElseGet(() -> parts.all(description));
        return Stream.concat(owned.stream(), shared.stream()).toList();
    }

    private static List<Statement> statements(Collection<String> tags) {
        return tags.stream()
                .sorted()
                .flatMap(tag -> described(tag).stream())
                .filter(statement -> !Facts.isLinkToOriginal(statement))
                .toList();
    }

    /** Returns the tags that {@link #turtle} does not show. */
    public static List<String> otherTags(Collection<String> tags) {
        return hasDescription(tags)
                ? tags.stream().filter(tag -> described(tag).isEmpty()).toList()
                : List.copyOf(tags);
    }

    private static boolean hasDescription(Collection<String> tags) {
        return tags.stream().anyMatch(tag -> OwnedIri.subjectOf(tag).isPresent());
    }

    /** Parses a tag that a description can have produced. Its shared statements look like any other facts. */
    private static Optional<Statement> described(String tag) {
        try {
            return Tag.parse(tag) instanceof Statement statement
                            && Facts.isFact(statement)
                            && (OwnedIri.isOwned(statement.subject())
                                    || !statement.predicate().equals(Statement.RDF_TYPE))
                    ? Optional.of(statement)
                    : Optional.empty();
        } catch (InvalidArgument e) {
            return Optional.empty(); // a newer registry may have other kinds of tags
        }
    }

    /** Replaces the generated IRIs in a tag or a message, where they are in angle brackets. */
    public static String withOriginalNames(String text) {
        if (text.indexOf('~') < 0 && !text.contains(Facts.TYPE.value())) {
            return text;
        }
        return TERM.matcher(text)
                .replaceAll(term ->
                        Matcher.quoteReplacement(term.group(1) == null ? term.group() : original(term.group(1))));
    }

    static String original(String iri) {
        return iri.equals(Facts.TYPE.value())
                ? Statement.RDF_TYPE.ntriples()
                : OwnedIri.parse(iri).map(OwnedIri::original).orElse("<" + iri + ">");
    }
}
