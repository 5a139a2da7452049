// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.access;

import io.tagbahn.model.NotReady;
import io.tagbahn.model.Unauthorized;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The decision who a call is from. It costs a hash and a look-up, whatever the number of tokens. */
public final class Access {

    /** Who shows no token where one is needed. */
    public static final String ANONYMOUS = "anonymous";

    /** Who shows something that is no token of this registry. */
    public static final String UNKNOWN = "unknown";

    private static final Duration AGAIN = Duration.ofMillis(500);

    private final AccessMode mode;
    private final boolean anonymousReads;
    private final Supplier<TokenSet> tokens;
    private final BooleanSupplier knowsTokens;
    private final InstantSource clock;

    /**
     * @param anonymousReads whether callers without a token may read where tokens are needed
     * @param knowsTokens whether the tokens are those of the whole cluster yet
     */
    public Access(
            AccessMode mode,
            boolean anonymousReads,
            Supplier<TokenSet> tokens,
            BooleanSupplier knowsTokens,
            InstantSource clock) {
        this.mode = mode;
        this.anonymousReads = anonymousReads;
        this.tokens = tokens;
        this.knowsTokens = knowsTokens;
        this.clock = clock;
    }

    public long epochMillis() {
        return clock.millis();
    }

    /** Everybody may do everything. */
    public static Access open() {
        return new Access(AccessMode.OPEN, true, () -> TokenSet.EMPTY, () -> true, () -> Instant.EPOCH);
    }

    public AccessMode mode() {
        return mode;
    }

    /**
     * Who shows a token, or none.
     *
     * @throws Unauthorized where it is none that holds
     * @throws NotReady where it is not known yet
     */
    public Principal caller(Optional<String> shown) {
        if (mode == AccessMode.OPEN) {
            return Principal.OPEN;
        }
        if (shown.isEmpty() || shown.get().isEmpty()) {
            return anonymousReads ? Principal.READER : Principal.NOBODY;
        }
        Optional<TokenText> text = TokenText.read(shown.get());
        if (text.isEmpty()) {
            throw bad("the token is no token of this registry: they look like tgb_ID_SECRET");
        }
        Principal found = tokens.get().find(text.get().id());
        Token token = found == null ? null : found.token();
        if (found == null || token == null || !token.is(text.get())) {
            if (!knowsTokens.getAsBoolean()) {
                throw new NotReady("the node is still getting the tokens of its cluster", Optional.of(AGAIN));
            }
            throw bad("the token is not known here");
        }
        String ended = ended(token, clock.instant());
        if (ended != null) {
            throw bad(ended);
        }
        return found;
    }

    /** Who shows a token, for the record: its id, also where it has ended or was revoked. */
    public String holder(Optional<String> shown) {
        if (mode == AccessMode.OPEN || shown.isEmpty() || shown.get().isEmpty()) {
            return caller(shown).id();
        }
        return TokenText.read(shown.get())
                .flatMap(text -> tokens.get().token(text.id()).filter(token -> token.is(text)))
                .map(Token::id)
                .orElse(UNKNOWN);
    }

    private static @Nullable String ended(Token token, Instant now) {
        if (token.info().revoked().isPresent()) {
            return token + " was revoked at " + token.info().revoked().get();
        }
        return token.isExpired(now)
                ? token + " ended at " + token.info().expires().orElseThrow()
                : null;
    }

    /**
     * Looks again at a caller whose call has waited.
     *
     * @throws Unauthorized where its token holds no more
     */
    public void recheck(Principal caller) {
        if (caller.token() == null) {
            return;
        }
        Principal now = tokens.get().find(caller.id());
        Token token = now == null ? null : now.token();
        String ended = token == null ? "the token is not known here any more" : ended(token, clock.instant());
        if (ended != null) {
            throw bad(ended);
        }
    }

    private static Unauthorized bad(String why) {
        return new Unauthorized(Unauthorized.Reason.BAD_TOKEN, why);
    }
}
