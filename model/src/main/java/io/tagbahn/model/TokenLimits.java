// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Restricts a token to some names and tags. If all lists are empty, the token is unrestricted.
 *
 * @param names service names
 * @param namePrefixes prefixes of service names
 * @param tagPrefixes prefixes of tags, or of the IRIs that a statement is about
 * @param concepts concepts, each including its narrower concepts
 * @param tags plain tags, which do not allow a service of the same name; only in a {@link TokenRule}
 * @param conceptNames short names of concepts, which the registry turns into {@code concepts} when it creates the token
 */
public record TokenLimits(
        List<String> names,
        List<String> namePrefixes,
        List<String> tagPrefixes,
        List<Iri> concepts,
        List<String> tags,
        List<String> conceptNames) {

    /** Maximum number of limits per token, over all lists and all rules. */
    public static final int LIMITS_MAX = 100;

    public static final TokenLimits NONE = new TokenLimits(List.of(), List.of(), List.of(), List.of());

    /** @throws InvalidArgument with a field under {@code limits} if a limit is invalid or there are too many */
    public TokenLimits {
        names = List.copyOf(names);
        namePrefixes = List.copyOf(namePrefixes);
        tagPrefixes = List.copyOf(tagPrefixes);
        concepts = List.copyOf(concepts);
        tags = List.copyOf(tags);
        conceptNames = List.copyOf(conceptNames);
        int all = names.size()
                + namePrefixes.size()
                + tagPrefixes.size()
                + concepts.size()
                + tags.size()
                + conceptNames.size();
        if (all > LIMITS_MAX) {
            throw new InvalidArgument("limits", "must have at most " + LIMITS_MAX + " entries, got " + all);
        }
        for (int i = 0; i < tags.size(); i++) {
            checkName("limits.tags[" + i + "]", tags.get(i));
        }
        if (!conceptNames.stream().allMatch(TagText::isShortName)) {
            throw new InvalidArgument("limits.conceptNames", "a short name must be one word of at most 255 characters");
        }
        for (int i = 0; i < names.size(); i++) {
            checkName("limits.names[" + i + "]", names.get(i));
        }
        for (int i = 0; i < namePrefixes.size(); i++) {
            checkName("limits.namePrefixes[" + i + "]", namePrefixes.get(i));
        }
        for (int i = 0; i < tagPrefixes.size(); i++) {
            String field = "limits.tagPrefixes[" + i + "]";
            if (tagPrefixes.get(i).isEmpty()) {
                throw new InvalidArgument(field, "must not be empty; omit it to allow all tags");
            }
            Text.checked(field, tagPrefixes.get(i), Tag.BYTES_MAX);
        }
    }

    /** Creates limits without plain tags or short names. */
    public TokenLimits(List<String> names, List<String> namePrefixes, List<String> tagPrefixes, List<Iri> concepts) {
        this(names, namePrefixes, tagPrefixes, concepts, List.of(), List.of());
    }

    /**
     * Creates limits from text.
     *
     * @param concepts IRIs or short names
     * @throws InvalidArgument with a field under {@code limits} if a limit is invalid or there are too many
     */
    public static TokenLimits of(
            List<String> names,
            List<String> namePrefixes,
            List<String> tags,
            List<String> tagPrefixes,
            List<String> concepts) {
        List<Iri> iris = new ArrayList<>();
        List<String> shortNames = new ArrayList<>();
        for (int i = 0; i < concepts.size(); i++) {
            String text = concepts.get(i);
            try {
                if (TagText.isShortName(text)) {
                    shortNames.add(text);
                } else {
                    boolean isBracketed = text.startsWith("<") && text.endsWith(">");
                    iris.add(new Iri(isBracketed ? text.substring(1, text.length() - 1) : text));
                }
            } catch (InvalidArgument e) {
                throw e.at("limits.concepts[" + i + "]");
            }
        }
        return new TokenLimits(names, namePrefixes, tagPrefixes, iris, tags, shortNames);
    }

    /** Returns the IRIs of the concepts, followed by the short names. */
    public List<String> conceptTexts() {
        return Stream.concat(concepts.stream().map(Iri::value), conceptNames.stream())
                .toList();
    }

    int size() {
        return Stream.of(names, namePrefixes, tagPrefixes, concepts, tags, conceptNames)
                .mapToInt(List::size)
                .sum();
    }

    /** Prefixes follow the same rules as names, because an invalid prefix could never match. */
    private static void checkName(String field, String name) {
        try {
            new ServiceName(name);
        } catch (InvalidServiceName e) {
            throw new InvalidArgument(field, String.valueOf(e.getMessage()));
        }
    }

    public boolean isNone() {
        return !isOfNames() && !isOfTags() && tags.isEmpty();
    }

    public boolean isOfNames() {
        return !names.isEmpty() || !namePrefixes.isEmpty();
    }

    /** Returns whether there are tag prefixes or concepts. Plain tags do not count. */
    public boolean isOfTags() {
        return !tagPrefixes.isEmpty() || !concepts.isEmpty() || !conceptNames.isEmpty();
    }
}
