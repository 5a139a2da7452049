// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.List;

/**
 * Restricts a token to some names and tags. If all lists are empty, the token is unrestricted.
 *
 * @param names service names
 * @param namePrefixes prefixes of service names
 * @param tagPrefixes prefixes of tags, or of the IRIs that a statement is about
 * @param concepts concepts, each including its narrower concepts
 */
public record TokenLimits(List<String> names, List<String> namePrefixes, List<String> tagPrefixes, List<Iri> concepts) {

    /** Maximum number of limits per token, over all four lists. */
    public static final int LIMITS_MAX = 100;

    public static final TokenLimits NONE = new TokenLimits(List.of(), List.of(), List.of(), List.of());

    /** @throws InvalidArgument with a field under {@code limits} if a limit is invalid or there are too many */
    public TokenLimits {
        names = List.copyOf(names);
        namePrefixes = List.copyOf(namePrefixes);
        tagPrefixes = List.copyOf(tagPrefixes);
        concepts = List.copyOf(concepts);
        int all = names.size() + namePrefixes.size() + tagPrefixes.size() + concepts.size();
        if (all > LIMITS_MAX) {
            throw new InvalidArgument("limits", "must have at most " + LIMITS_MAX + " entries, got " + all);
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

    /** Prefixes follow the same rules as names, because an invalid prefix could never match. */
    private static void checkName(String field, String name) {
        try {
            new ServiceName(name);
        } catch (InvalidServiceName e) {
            throw new InvalidArgument(field, String.valueOf(e.getMessage()));
        }
    }

    public boolean isNone() {
        return !isOfNames() && !isOfTags();
    }

    public boolean isOfNames() {
        return !names.isEmpty() || !namePrefixes.isEmpty();
    }

    public boolean isOfTags() {
        return !tagPrefixes.isEmpty() || !concepts.isEmpty();
    }
}
