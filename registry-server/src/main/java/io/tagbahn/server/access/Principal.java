// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.access;

import io.tagbahn.model.Scope;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.model.Unauthorized;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Who a call is from, as far as its token tells, and what it may do. Holds no secret. */
public final class Principal {

    /** Everybody, where calls need no tokens. */
    static final Principal OPEN = new Principal("open", Token.ALL_SCOPES, TokenLimits.NONE, null);

    /** A caller without a token, where calls need tokens. */
    static final Principal NOBODY = new Principal(Access.ANONYMOUS, Set.of(), TokenLimits.NONE, null);

    /** The same, where it may read. */
    static final Principal READER = new Principal(Access.ANONYMOUS, Set.of(Scope.READ), TokenLimits.NONE, null);

    private final String id;
    private final Set<Scope> scopes;
    private final TokenLimits limits;
    private final @Nullable Token token;

    private Principal(String id, Set<Scope> scopes, TokenLimits limits, @Nullable Token token) {
        this.id = id;
        this.scopes = scopes;
        this.limits = limits;
        this.token = token;
    }

    Principal(Token token) {
        this(token.id(), token.info().scopes(), token.info().limits(), token);
    }

    /** The id of its token; {@code open} where calls need none, {@code anonymous} where one is missing. */
    public String id() {
        return id;
    }

    public boolean has(Scope scope) {
        return scopes.contains(scope);
    }

    public TokenLimits limits() {
        return limits;
    }

    /** Whether its scopes hold for everything. */
    public boolean isUnlimited() {
        return limits.isNone();
    }

    /** Whether it has shown a token that may operate. */
    public boolean isOperator() {
        return token != null && has(Scope.OPERATE);
    }

    boolean isNobody() {
        return scopes.isEmpty();
    }

    @Nullable
    Token token() {
        return token;
    }

    /** @throws Unauthorized where it may not do this kind of thing at all */
    public void need(Scope scope) {
        if (!scopes.contains(scope)) {
            throw refusal("may not " + verb(scope) + ": its scopes are "
                    + scopes.stream().sorted().toList());
        }
    }

    private static String verb(Scope scope) {
        return switch (scope) {
            case READ, REGISTER, OPERATE -> scope.toString();
            case ONTOLOGY -> "change ontologies";
        };
    }

    /** @param why goes on after the name of the token */
    Unauthorized refusal(String why) {
        return token == null
                ? new Unauthorized(Unauthorized.Reason.NO_TOKEN, "this needs a token, and the call has none")
                : new Unauthorized(Unauthorized.Reason.NOT_ALLOWED, "token " + id + " " + why);
    }

    @Override
    public String toString() {
        return token == null ? id : "token " + id;
    }
}
