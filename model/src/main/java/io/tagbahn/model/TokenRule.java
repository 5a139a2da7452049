// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * One permission of a token: some scopes, in some namespaces, within some limits. A request is allowed if one rule allows
 * all of it.
 *
 * @param namespaces names of namespaces, or {@link #ALL_NAMESPACES}. If there are none, the rule covers only the default
 *     namespace, unless it has every scope, in which case it covers all.
 */
public record TokenRule(Set<Scope> scopes, List<String> namespaces, TokenLimits limits) {

    /** Stands for every namespace, including those that are created later. */
    public static final String ALL_NAMESPACES = "*";

    /** Maximum number of namespaces that a rule can name. */
    public static final int NAMESPACES_MAX = 100;

    private static final int SCOPE_COUNT = Scope.values().length;

    /** @throws InvalidArgument if there is no scope, a namespace is malformed, or the ontology scope is limited */
    public TokenRule {
        if (scopes.isEmpty()) {
            throw new InvalidArgument("scopes", "must include at least one of read, register, operate, ontology");
        }
        scopes = Collections.unmodifiableSet(EnumSet.copyOf(scopes));
        namespaces = List.copyOf(namespaces);
        if (namespaces.size() > NAMESPACES_MAX) {
            throw new InvalidArgument(
                    "limits.namespaces", "must have at most " + NAMESPACES_MAX + " entries, got " + namespaces.size());
        }
        for (int i = 0; i < namespaces.size(); i++) {
            checkNamespace("limits.namespaces[" + i + "]", namespaces.get(i));
        }
        if (scopes.contains(Scope.ONTOLOGY) && !limits.isNone()) {
            throw new InvalidArgument(
                    "limits", "a token with the ontology scope cannot be limited, because ontologies affect all tags");
        }
        if (scopes.contains(Scope.ONTOLOGY) && !namespaces.isEmpty() && !namespaces.contains(ALL_NAMESPACES)) {
            throw new InvalidArgument(
                    "limits.namespaces",
                    "all namespaces share the ontologies; put the ontology scope in a rule that names no namespace");
        }
    }

    private static void checkNamespace(String field, String name) {
        try {
            if (!name.equals(ALL_NAMESPACES)) {
                new Namespace(name);
            }
        } catch (InvalidArgument e) {
            throw e.at(field);
        }
    }

    /**
     * Parses a rule such as {@code register,operate namespace=prod name=orders}. The keys are {@code namespace},
     * {@code name}, {@code name-prefix}, {@code tag}, {@code tag-prefix} and {@code concept}, and they can repeat. A value
     * that contains a space goes in double quotes, within which a backslash escapes the next character.
     *
     * @throws InvalidArgument if the text is not a valid rule
     */
    public static TokenRule parse(String text) {
        return TokenRuleText.parse(text);
    }

    public boolean coversAllNamespaces() {
        return namespaces.isEmpty() ? scopes.size() == SCOPE_COUNT : namespaces.contains(ALL_NAMESPACES);
    }

    public boolean covers(Namespace namespace) {
        return coversAllNamespaces()
                || (namespaces.isEmpty() ? namespace.isDefault() : namespaces.contains(namespace.name()));
    }

    /** Returns the text that {@link #parse} turns into an equal rule. */
    @Override
    public String toString() {
        return TokenRuleText.format(this);
    }
}
