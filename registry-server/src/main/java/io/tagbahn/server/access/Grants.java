// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.access;

import io.tagbahn.model.Namespace;
import io.tagbahn.model.Scope;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TokenInfo;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.model.TokenRule;
import io.tagbahn.model.Unauthorized;
import java.util.List;

/** Decides what access a caller may give to others or take from them. For tokens, what anyone may do without one does not count. */
public final class Grants {

    private static final String ONLY_DEFAULT = " only for namespace 'default'; others need 'operate namespace=*'";

    private Grants() {}

    /** Returns the names of the namespaces that a rule covers, or only {@link TokenRule#ALL_NAMESPACES}. */
    static List<String> namespaces(TokenRule rule) {
        if (rule.coversAllNamespaces()) {
            return List.of(TokenRule.ALL_NAMESPACES);
        }
        return rule.namespaces().isEmpty() ? List.of(Namespace.DEFAULT.name()) : rule.namespaces();
    }

    /** Returns whether the caller has the scope in all namespaces, without limits. */
    static boolean hasEverywhere(Principal caller, Scope scope) {
        return holds(caller, scope, TokenRule.ALL_NAMESPACES, TokenLimits.NONE);
    }

    /** Returns whether the caller may manage any tokens. A rule that is limited to named namespaces does not allow that. */
    static boolean managesTokens(Principal caller) {
        return caller.rules().stream()
                .anyMatch(rule -> rule.scopes().contains(Scope.OPERATE)
                        && rule.limits().isNone()
                        && (rule.namespaces().isEmpty() || rule.coversAllNamespaces()));
    }

    /** Returns whether a caller that manages tokens may list this one. A token without rules is always listed. */
    public static boolean manages(Principal caller, TokenInfo token) {
        return reaches(caller, token.rules());
    }

    /** Returns whether the caller would find this token in its list of tokens. */
    public static boolean mayList(Principal caller, TokenInfo token) {
        return managesTokens(caller) && manages(caller, token);
    }

    /** @throws Unauthorized if the token covers a namespace in which the caller may not manage tokens */
    public static void checkRevocable(Principal caller, TokenInfo token) {
        if (!reaches(caller, token.effectiveRules())) {
            throw caller.denial("may revoke tokens" + ONLY_DEFAULT);
        }
    }

    /** @throws Unauthorized unless the caller may read all of a namespace, which a fallback shows to the readers of another */
    public static void checkUsableAsFallback(Principal caller, Namespace fallback) {
        if (!caller.in(fallback).isUnlimited(Scope.READ)) {
            throw caller.denial("may not add the fallback '" + fallback + "': that needs the rule 'read namespace="
                    + fallback + "', without limits");
        }
    }

    private static boolean reaches(Principal caller, List<TokenRule> rules) {
        return hasEverywhere(caller, Scope.OPERATE)
                || rules.stream().flatMap(rule -> namespaces(rule).stream()).allMatch(Namespace.DEFAULT.name()::equals);
    }

    /** @throws Unauthorized if the rules allow anything that the caller's own rules do not */
    public static void checkGrantable(Principal caller, List<TokenRule> rules) {
        for (TokenRule rule : rules) {
            for (Scope scope : rule.scopes()) {
                if (caller.rules().stream().noneMatch(own -> own.scopes().contains(scope))) {
                    throw caller.denial("cannot grant a scope that it does not have: " + scope);
                }
                for (String namespace : namespaces(rule)) {
                    if (!holds(caller, scope, namespace, rule.limits())) {
                        throw caller.denial("cannot grant '" + Permissions.abbreviate(rule)
                                + "', which exceeds its own " + scope + " scope in namespace '" + namespace + "'");
                    }
                }
            }
        }
        if (!reaches(caller, rules)) {
            throw caller.denial("may create tokens" + ONLY_DEFAULT);
        }
    }

    private static boolean holds(Principal caller, Scope scope, String namespace, TokenLimits limits) {
        return caller.rules().stream()
                .anyMatch(own -> own.scopes().contains(scope)
                        && (scope == Scope.ONTOLOGY
                                || own.coversAllNamespaces()
                                || namespaces(own).contains(namespace))
                        && includes(own.limits(), limits));
    }

    /** Leaving out a kind of limit lifts it for writes, and adding one widens reads, so the kinds must be the same. */
    private static boolean includes(TokenLimits own, TokenLimits granted) {
        return own.isNone()
                || (!granted.isNone()
                        && own.isOfNames() == granted.isOfNames()
                        && own.isOfTags() == granted.isOfTags()
                        && granted.names().stream().allMatch(name -> includesName(own, name))
                        && extendAny(granted.namePrefixes(), own.namePrefixes())
                        && extendAny(granted.tagPrefixes(), own.tagPrefixes())
                        && own.tags().containsAll(granted.tags())
                        && (own.isOfNames() || granted.tags().containsAll(own.tags()))
                        && own.concepts().containsAll(granted.concepts()));
    }

    /** A name that is spelled like an IRI also allows reading that tag, which a prefix of names does not. */
    private static boolean includesName(TokenLimits own, String name) {
        return own.names().contains(name)
                || (TokenReach.isNameLike(Tag.parse(name)) && TokenReach.coversName(own, name));
    }

    private static boolean extendAny(List<String> granted, List<String> own) {
        return granted.stream().allMatch(prefix -> own.stream().anyMatch(prefix::startsWith));
    }
}
