// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.access;

import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Scope;
import io.tagbahn.model.TokenInfo;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.model.TokenRule;
import io.tagbahn.model.Unauthorized;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Authenticates callers. Each call costs one hash and two map lookups, regardless of the number of tokens. */
public final class Access {

    /** The id of a caller that presents no token while tokens are required. */
    public static final String ANONYMOUS = "anonymous";

    /** The id of a caller that presents an unrecognized token. */
    public static final String UNKNOWN = "unknown";

    /** The id of the node's own DNS server, if it has its own list of namespaces. */
    public static final String DNS = "dns";

    private static final Duration RETRY_AFTER = Duration.ofMillis(500);

    private final AccessMode mode;
    private final Optional<TokenRule> anonymous;
    private final Principal withoutToken;
    private final Supplier<TokenSet> tokens;
    private final Supplier<? extends TokenSync> sync;
    private final InstantSource clock;

    /** The callers of {@link #admitDns}, by their secrets. */
    private final Map<String, Principal> dnsReaders = new ConcurrentHashMap<>();

    /**
     * @param anonymous what every caller may do when tokens are required, even without one
     * @param sync is not called before a token is presented
     */
    public Access(
            AccessMode mode,
            Optional<TokenRule> anonymous,
            Supplier<TokenSet> tokens,
            Supplier<? extends TokenSync> sync,
            InstantSource clock) {
        this.mode = mode;
        this.anonymous = anonymous;
        this.withoutToken = withAnonymous(Principal.NOBODY);
        this.tokens = tokens;
        this.sync = sync;
        this.clock = clock;
    }

    /** Creates an instance whose tokens are never outdated, although some may be missing. */
    public Access(
            AccessMode mode,
            boolean anonymousReads,
            Supplier<TokenSet> tokens,
            BooleanSupplier knowsTokens,
            InstantSource clock) {
        this(
                mode,
                anonymousReads ? Optional.of(anonymousRule(List.of())) : Optional.empty(),
                tokens,
                () -> (TokenSync) knowsTokens::getAsBoolean,
                clock);
    }

    /** Returns the rule that allows reading the default namespace and the given ones. */
    public static TokenRule anonymousRule(List<String> otherNamespaces) {
        return new TokenRule(
                Set.of(Scope.READ),
                Stream.concat(otherNamespaces.stream(), Stream.of(Namespace.DEFAULT.name()))
                        .toList(),
                TokenLimits.NONE);
    }

    /**
     * Lets this node's DNS server read exactly these namespaces, whatever the access mode.
     *
     * @param secret what its requests present as their token; it is random, and never leaves the process
     */
    public void admitDns(String secret, List<String> namespaces) {
        dnsReaders.put(secret, dnsReader(namespaces));
    }

    private static Principal dnsReader(List<String> namespaces) {
        return Principal.withoutToken(DNS, new TokenRule(Set.of(Scope.READ), namespaces, TokenLimits.NONE));
    }

    public long epochMillis() {
        return clock.millis();
    }

    /** Returns an instance that allows every caller to do everything. */
    public static Access open() {
        return new Access(AccessMode.OPEN, true, () -> TokenSet.EMPTY, () -> true, () -> Instant.EPOCH);
    }

    /** Returns false while this node cannot judge any token. */
    public boolean isAvailable() {
        return mode == AccessMode.OPEN || sync.get().isAvailable();
    }

    /** @throws NotReady if the caller has a token, and this node may lack its revocation */
    public void checkSynchronized(Principal caller) {
        if (caller.token() != null) {
            sync.get().checkSynchronized();
        }
    }

    /** Shortens a wait, so that it ends when the caller's token expires. */
    public Duration untilExpiry(Principal caller, Duration wait) {
        return Optional.ofNullable(caller.token())
                .flatMap(token -> token.info().expires())
                .map(expires -> Duration.between(clock.instant(), expires).plusMillis(1))
                .filter(left -> left.compareTo(wait) < 0)
                .map(left -> left.isNegative() ? Duration.ZERO : left)
                .orElse(wait);
    }

    public AccessMode mode() {
        return mode;
    }

    /**
     * Authenticates a caller by the token that it presents, if any.
     *
     * @throws Unauthorized if the token is malformed, unknown, expired or revoked
     * @throws NotReady if this node may lack the token or its revocation
     */
    public Principal caller(Optional<String> presented) {
        Principal dns = dnsReaders.isEmpty() || presented.isEmpty() ? null : dnsReaders.get(presented.get());
        if (dns != null) {
            return dns;
        }
        if (mode == AccessMode.OPEN) {
            return Principal.OPEN;
        }
        if (presented.isEmpty() || presented.get().isEmpty()) {
            return withoutToken;
        }
        Optional<TokenText> text = TokenText.read(presented.get());
        if (text.isEmpty()) {
            throw badToken("malformed token: expected the format tgb_ID_SECRET");
        }
        sync.get().checkSynchronized();
        Principal found = tokens.get().find(text.get().id());
        Token token = found == null ? null : found.token();
        if (found == null || token == null || !token.matches(text.get())) {
            if (!sync.get().knowsAllTokens()) {
                throw new NotReady(
                        "this node does not know the token, but may lack some of the cluster's tokens",
                        Optional.of(RETRY_AFTER));
            }
            throw badToken("unknown token");
        }
        accept(token);
        return withAnonymous(found);
    }

    /** Records the use of a token, or throws {@link Unauthorized} if it is revoked or expired. */
    private void accept(Token token) {
        Instant now = clock.instant();
        String invalidReason = invalidReason(token, now);
        if (invalidReason != null) {
            throw badToken(invalidReason);
        }
        sync.get().markUsed(token.id(), now);
    }

    private Principal withAnonymous(Principal caller) {
        return anonymous.isPresent() ? caller.withAnonymous(anonymous.get()) : caller;
    }

    /** Returns the caller id for the audit log: the id of the presented token, even if it is expired or revoked. */
    public String holder(Optional<String> presented) {
        if (mode == AccessMode.OPEN || presented.isEmpty() || presented.get().isEmpty()) {
            return caller(presented).id();
        }
        return TokenText.read(presented.get())
                .flatMap(text -> tokens.get().token(text.id()).filter(token -> token.matches(text)))
                .map(Token::id)
                .orElse(UNKNOWN);
    }

    /** Returns the tokens that are neither expired nor revoked. */
    public List<TokenInfo> validTokens() {
        Instant now = clock.instant();
        return tokens.get().all().stream()
                .filter(token -> invalidReason(token, now) == null)
                .map(Token::info)
                .toList();
    }

    /** Returns the caller with this {@linkplain Principal#id id}, to evaluate its limits. It authenticates nobody. */
    public Optional<Principal> byId(String id) {
        if (mode == AccessMode.OPEN || id.equals(ANONYMOUS)) {
            return Optional.of(caller(Optional.empty()));
        }
        if (id.equals(DNS)) {
            // Each node has its own list of namespaces, and DNS has no limits within them.
            return Optional.of(dnsReader(List.of(TokenRule.ALL_NAMESPACES)));
        }
        TokenSet known = tokens.get();
        return known.token(id)
                .filter(token -> invalidReason(token, clock.instant()) == null)
                .map(token -> known.find(id))
                .map(this::withAnonymous);
    }

    /** Returns the default namespace of the presented token, even if it is expired or revoked. */
    public Namespace namespace(Optional<String> presented) {
        return Optional.ofNullable(tokens.get().find(holder(presented)))
                .map(Principal::namespace)
                .orElse(Namespace.DEFAULT);
    }

    private static @Nullable String invalidReason(Token token, Instant now) {
        if (token.info().revoked().isPresent()) {
            return token + " was revoked at " + token.info().revoked().get();
        }
        return token.isExpired(now)
                ? token + " expired at " + token.info().expires().orElseThrow()
                : null;
    }

    /**
     * Revalidates a caller's token after its request has waited.
     *
     * @throws Unauthorized if the token is no longer valid
     */
    public void recheck(Principal caller) {
        if (caller.token() == null) {
            return;
        }
        Principal now = tokens.get().find(caller.id());
        Token token = now == null ? null : now.token();
        if (token == null) {
            throw badToken("token no longer exists");
        }
        accept(token);
    }

    private static Unauthorized badToken(String why) {
        return new Unauthorized(Unauthorized.Reason.BAD_TOKEN, why);
    }
}
