// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.access;

import io.tagbahn.model.Namespace;
import io.tagbahn.model.Scope;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.model.TokenRule;
import io.tagbahn.model.Unauthorized;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An authenticated caller in one namespace. Immutable, and holds no secret.
 *
 * <p>One rule must allow a whole request. Each {@link Permission} therefore returns the caller with only the rules that
 * have allowed the request so far, and the next check chooses among those.
 */
public final class Principal {

    /** Every caller, if tokens are not required. */
    public static final Principal OPEN = new Principal(
            new Identity("open", null, List.of(new TokenRule(Token.ALL_SCOPES, List.of(), TokenLimits.NONE)), null),
            Namespace.DEFAULT);

    /** A caller without a token, if tokens are required. */
    static final Principal NOBODY =
            new Principal(new Identity(Access.ANONYMOUS, null, List.of(), null), Namespace.DEFAULT);

    /**
     * @param rules the caller's own rules, for all namespaces
     * @param anonymous what anyone may do without a token
     */
    private record Identity(
            String id,
            @Nullable Token token,
            List<TokenRule> rules,
            @Nullable TokenRule anonymous) {

        List<TokenRule> covering(Namespace namespace) {
            List<TokenRule> covering = new ArrayList<>(rules.size() + 1);
            for (TokenRule rule : rules) {
                if (rule.covers(namespace)) {
                    covering.add(rule);
                }
            }
            if (anonymous != null && anonymous.covers(namespace)) {
                covering.add(anonymous);
            }
            return covering;
        }
    }

    private final Identity identity;
    private final Namespace namespace;
    /** The rules that cover the requested namespace. */
    private final List<TokenRule> covering;
    /** The covering rules that have allowed the request so far. */
    private final List<TokenRule> allowing;

    private Principal(Identity identity, Namespace namespace, List<TokenRule> covering, List<TokenRule> allowing) {
        this.identity = identity;
        this.namespace = namespace;
        this.covering = covering;
        this.allowing = allowing;
    }

    private Principal(Identity identity, Namespace namespace) {
        this.identity = identity;
        this.namespace = namespace;
        this.covering = identity.covering(namespace);
        this.allowing = covering;
    }

    Principal(Token token) {
        this(
                new Identity(token.id(), token, token.info().effectiveRules(), null),
                defaultNamespace(token.info().effectiveRules()));
    }

    /** Returns a caller inside the node. */
    static Principal withoutToken(String id, TokenRule rule) {
        return new Principal(new Identity(id, null, List.of(rule), null), Namespace.DEFAULT);
    }

    private static Namespace defaultNamespace(List<TokenRule> rules) {
        Set<String> names = namespaces(rules);
        return names.size() == 1 && !names.contains(TokenRule.ALL_NAMESPACES)
                ? new Namespace(names.iterator().next())
                : Namespace.DEFAULT;
    }

    /** Returns the names of the namespaces that the rules cover. Ontologies belong to none. */
    private static Set<String> namespaces(List<TokenRule> rules) {
        Set<String> names = new TreeSet<>();
        for (TokenRule rule : rules) {
            if (!rule.scopes().equals(Set.of(Scope.ONTOLOGY))) {
                names.addAll(Grants.namespaces(rule));
            }
        }
        return names;
    }

    /** Returns the token id, {@code open} if tokens are not required, or {@code anonymous} if no token was presented. */
    public String id() {
        return identity.id();
    }

    /** Returns the namespace of the request. For a caller that was just authenticated, it is the token's default. */
    public Namespace namespace() {
        return namespace;
    }

    /** Returns this caller in a request for the given namespace, with only the rules that cover it. */
    public Principal in(Namespace requested) {
        return requested.equals(namespace) ? this : new Principal(identity, requested);
    }

    /** Returns this caller reading in a fallback namespace, with the rules and limits of the requested namespace. */
    public Principal inFallback(Namespace fallback) {
        return new Principal(identity, fallback, covering, allowing);
    }

    /** Returns this caller as if it had named its namespace, and had not reached it through a fallback list. */
    public Principal withoutFallback() {
        return new Principal(identity, namespace);
    }

    /** Returns this caller with the rule that applies to everyone added to its own. */
    Principal withAnonymous(TokenRule anonymous) {
        return new Principal(new Identity(id(), token(), rules(), anonymous), namespace);
    }

    /** Returns whether any rule grants the scope in this namespace, whatever its limits. */
    public boolean has(Scope scope) {
        return covering.stream().anyMatch(rule -> rule.scopes().contains(scope));
    }

    /**
     * Returns whether the request was allowed by a rule that applies to all names and tags in this namespace. That says
     * nothing about other scopes: see {@link #isUnlimited(Scope)}.
     */
    public boolean isUnlimited() {
        for (TokenRule rule : allowing) {
            if (!rule.limits().isNone()) {
                return false;
            }
        }
        return !allowing.isEmpty();
    }

    /** Returns whether the caller has the scope for all names and tags in this namespace. */
    public boolean isUnlimited(Scope scope) {
        for (TokenRule rule : covering) {
            if (rule.limits().isNone() && rule.scopes().contains(scope)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the limits of each rule that grants the scope in this namespace. They are alternatives. */
    public List<TokenLimits> limits(Scope scope) {
        return isUnlimited(scope)
                ? List.of(TokenLimits.NONE)
                : covering.stream()
                        .filter(rule -> rule.scopes().contains(scope))
                        .map(TokenRule::limits)
                        .toList();
    }

    /** Returns whether the ontologies decide what the scope allows. A tag prefix counts, because it covers concepts by their IRIs. */
    public boolean dependsOnConcepts(Scope scope) {
        return limits(scope).stream().anyMatch(TokenLimits::isOfTags);
    }

    /** Returns whether the caller has the read scope in every namespace, whatever its limits. */
    public boolean readsAllNamespaces() {
        return covering.stream()
                .anyMatch(rule -> rule.coversAllNamespaces() && rule.scopes().contains(Scope.READ));
    }

    /** Returns whether the caller presented a token with the operate scope. */
    public boolean isOperator() {
        return token() != null && has(Scope.OPERATE);
    }

    /** Returns whether the caller may do nothing in any namespace. */
    public boolean isNobody() {
        return rules().isEmpty() && identity.anonymous() == null;
    }

    /** Returns whether any rule covers this namespace. */
    public boolean hasRuleForNamespace() {
        return !covering.isEmpty();
    }

    /** @throws Unauthorized if no rule covers this namespace */
    void checkHasRule() {
        if (covering.isEmpty()) {
            throw denial("has no access" + location() + ": its namespaces are "
                    + Permissions.abbreviate(namespaces(rules())));
        }
    }

    /** Returns whether the caller has the scope in at least one namespace. */
    boolean hasAnywhere(Scope scope) {
        TokenRule anonymous = identity.anonymous();
        return (anonymous != null && anonymous.scopes().contains(scope))
                || rules().stream().anyMatch(rule -> rule.scopes().contains(scope));
    }

    /** Returns whether the caller's token was created with rules, rather than with scopes and limits. */
    boolean hasRules() {
        Token token = token();
        return token != null && !token.info().rules().isEmpty();
    }

    /** Returns when the caller's token was created, or 0 without a token. */
    public long createdMillis() {
        Token token = token();
        return token == null ? 0 : token.info().created().toEpochMilli();
    }

    /** Returns the caller's own rules, for all namespaces. */
    List<TokenRule> rules() {
        return identity.rules();
    }

    @Nullable
    Token token() {
        return identity.token();
    }

    /**
     * Returns this caller with only the rules that have one of the scopes and whose limits raise no objection. If one of
     * them has no limits, the limited ones are dropped.
     *
     * @param scopes a denial names the first
     * @param objection says, for a message, what a limited rule does not allow
     * @throws Unauthorized if no rule remains
     */
    Principal narrow(List<Scope> scopes, Function<TokenLimits, Optional<String>> objection) {
        List<TokenRule> remaining = new ArrayList<>(allowing.size());
        for (TokenRule rule : allowing) {
            if (rule.limits().isNone() && hasAny(rule, scopes)) {
                remaining.add(rule);
            }
        }
        if (remaining.isEmpty()) {
            remaining = limitedRules(scopes, objection);
        }
        return remaining.size() == allowing.size() ? this : new Principal(identity, namespace, covering, remaining);
    }

    private List<TokenRule> limitedRules(List<Scope> scopes, Function<TokenLimits, Optional<String>> objection) {
        List<TokenRule> remaining = new ArrayList<>();
        List<String> objections = new ArrayList<>();
        for (TokenRule rule : allowing) {
            if (hasAny(rule, scopes)) {
                objection.apply(rule.limits()).ifPresentOrElse(objections::add, () -> remaining.add(rule));
            }
        }
        if (remaining.isEmpty()) {
            throw objections.isEmpty() ? scopeDenial(scopes) : limitDenial(scopes, objections.get(0));
        }
        return remaining;
    }

    private static boolean hasAny(TokenRule rule, List<Scope> scopes) {
        for (Scope scope : scopes) {
            if (rule.scopes().contains(scope)) {
                return true;
            }
        }
        return false;
    }

    private Unauthorized scopeDenial(List<Scope> scopes) {
        String refused =
                "may not " + scopes.stream().map(Scope::toString).collect(Collectors.joining(" or ")) + location();
        return covering.stream().noneMatch(rules()::contains)
                ? denial(refused + ": its namespaces are " + Permissions.abbreviate(namespaces(rules())))
                : denial(refused + ": its scopes" + (location().isEmpty() ? "" : " there") + " are "
                        + covering.stream()
                                .flatMap(rule -> rule.scopes().stream())
                                .distinct()
                                .sorted()
                                .toList());
    }

    /**
     * Returns a denial that lists the limits of the rules with one of the scopes.
     *
     * @param refused what the limits do not allow, such as "may not read 'cards'"
     */
    Unauthorized limitDenial(List<Scope> scopes, String refused) {
        List<String> limits = allowing.stream()
                .filter(rule -> hasAny(rule, scopes))
                .map(rule -> Permissions.describe(rule.limits()))
                .filter(text -> !text.isEmpty())
                .distinct()
                .toList();
        return denial(refused + location() + ": it is limited" + String.join(", or", limits));
    }

    /** Names the namespace for a message, unless neither the request nor the token involves namespaces. */
    private String location() {
        return namespace.isDefault() && !hasRules() ? "" : " in namespace '" + namespace + "'";
    }

    /** @param why the rest of the message, after "token ID" */
    Unauthorized denial(String why) {
        return token() == null
                ? new Unauthorized(
                        Unauthorized.Reason.NO_TOKEN,
                        "this request" + location() + " requires a token, but none was provided")
                : new Unauthorized(Unauthorized.Reason.NOT_ALLOWED, "token " + id() + " " + why);
    }

    @Override
    public String toString() {
        return token() == null ? id() : "token " + id();
    }
}
