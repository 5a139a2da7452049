// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.NotReady;
import io.tagbahn.model.Scope;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.model.TokenRequest;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.semantics.internal.closure.TermClosure;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class AccessTest {

    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    private final RandomGenerator random = new SplittableRandom(7);
    private Instant now = START;
    private boolean knows = true;
    private TokenSet tokens = TokenSet.EMPTY;
    private final Access access = new Access(AccessMode.TOKENS, false, () -> tokens, () -> knows, () -> now);

    private Token.Created made(Optional<Duration> ttl) {
        TokenRequest request = new TokenRequest(Set.of(Scope.READ), TokenLimits.NONE, ttl, Optional.empty());
        Token.Created made = Token.create(request, Token.BOOTSTRAP, now, random);
        tokens = tokens.with(List.of(made.token()));
        return made;
    }

    private static void assertRefused(ThrowingCallable call, Unauthorized.Reason reason) {
        assertThatThrownBy(call)
                .asInstanceOf(InstanceOfAssertFactories.type(Unauthorized.class))
                .extracting(Unauthorized::reason)
                .isEqualTo(reason);
    }

    @Test
    void tokenIsRecognizedByItsText() {
        Token.Created made = made(Optional.empty());
        assertThat(made.text().reveal()).matches("tgb_[a-z2-7]{10}_[a-z2-7]{32}");
        Principal caller = access.caller(Optional.of(made.text().reveal()));
        assertThat(caller.id()).isEqualTo(made.token().id());
        assertThat(caller.has(Scope.READ)).isTrue();
        assertThat(caller.has(Scope.REGISTER)).isFalse();
    }

    @Test
    void eachWrongCharacterOfASecretIsNoticed() {
        String text = made(Optional.empty()).text().reveal();
        for (int i = 15; i < text.length(); i++) {
            char other = text.charAt(i) == 'a' ? 'b' : 'a';
            String wrong = text.substring(0, i) + other + text.substring(i + 1);
            assertRefused(() -> access.caller(Optional.of(wrong)), Unauthorized.Reason.BAD_TOKEN);
        }
    }

    @Test
    void malformedTokenOfAnyLengthIsRejected() {
        String text = made(Optional.empty()).text().reveal();
        List<String> bad = List.of(
                "x",
                text + "a",
                text.substring(1),
                text.toUpperCase(Locale.ROOT),
                "tgb_",
                "y".repeat(4_096),
                text.replace('_', '-'),
                " " + text.substring(1));
        for (String each : bad) {
            assertRefused(() -> access.caller(Optional.of(each)), Unauthorized.Reason.BAD_TOKEN);
        }
    }

    @Test
    void tokenExpiresToTheMillisecond() {
        String text = made(Optional.of(Duration.ofMinutes(1))).text().reveal();
        now = START.plusMillis(59_999);
        assertThat(access.caller(Optional.of(text)).has(Scope.READ)).isTrue();
        now = START.plusMillis(60_000);
        assertRefused(() -> access.caller(Optional.of(text)), Unauthorized.Reason.BAD_TOKEN);
    }

    @Test
    void revokedTokenIsInvalidAndWaitersAreRechecked() {
        Token.Created made = made(Optional.empty());
        Principal caller = access.caller(Optional.of(made.text().reveal()));
        access.recheck(caller);
        tokens = tokens.with(List.of(made.token().revokedAt(now)));
        assertRefused(() -> access.caller(Optional.of(made.text().reveal())), Unauthorized.Reason.BAD_TOKEN);
        assertRefused(() -> access.recheck(caller), Unauthorized.Reason.BAD_TOKEN);
    }

    @Test
    void unknownTokenIsNotRejectedBeforeAllTokensAreLoaded() {
        String text = made(Optional.empty()).text().reveal();
        tokens = TokenSet.EMPTY;
        knows = false;
        assertThatThrownBy(() -> access.caller(Optional.of(text))).isInstanceOf(NotReady.class);
        knows = true;
        assertRefused(() -> access.caller(Optional.of(text)), Unauthorized.Reason.BAD_TOKEN);
    }

    @Test
    void missingTokenIsUnauthenticatedUnlessAnonymousReadsAreAllowed() {
        Principal nobody = access.caller(Optional.empty());
        assertRefused(() -> Permissions.READ.check(nobody, TermClosure::empty), Unauthorized.Reason.NO_TOKEN);
        assertRefused(() -> Permissions.ANY_TOKEN.check(nobody, TermClosure::empty), Unauthorized.Reason.NO_TOKEN);
        Access reading = new Access(AccessMode.TOKENS, true, () -> tokens, () -> true, () -> now);
        Principal reader = reading.caller(Optional.empty());
        Permissions.READ.check(reader, TermClosure::empty);
        assertRefused(() -> Permissions.REGISTER.check(reader, TermClosure::empty), Unauthorized.Reason.NO_TOKEN);
    }

    @Test
    void tokenSecretAppearsInNoOutput() {
        Token.Created made = made(Optional.empty());
        String text = made.text().reveal();
        String secret = text.substring(15);
        assertThat(List.of(
                        made.toString(),
                        made.text().toString(),
                        made.token().toString(),
                        made.toNewToken(List.of()).toString(),
                        TokenLine.of(made.token()),
                        access.caller(Optional.of(text)).toString()))
                .noneMatch(written -> written.contains(secret));
    }

    /** Compares CPU time within one run, so that neither a slow nor a busy machine changes the result. */
    @Test
    void checkCostsAboutAsMuchAsOneHash() throws NoSuchAlgorithmException {
        for (int i = 0; i < 1_000; i++) {
            made(Optional.empty());
        }
        String text = made(Optional.empty()).text().reveal();
        MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
        long checkNanos = leastCpuNanos(() -> assertHas(access.caller(Optional.of(text))));
        long hashNanos = leastCpuNanos(() -> sha256.digest(text.getBytes(StandardCharsets.UTF_8)));
        // Far above the real cost, and far below that of a deliberately slow hash.
        assertThat(checkNanos).isLessThan(100 * hashNanos);
    }

    private static long leastCpuNanos(Runnable work) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long leastNanos = Long.MAX_VALUE;
        for (int round = 0; round < 3; round++) {
            long startNanos = threads.getCurrentThreadCpuTime();
            for (int i = 0; i < 20_000; i++) {
                work.run();
            }
            leastNanos = Math.min(leastNanos, threads.getCurrentThreadCpuTime() - startNanos);
        }
        return leastNanos;
    }

    private static void assertHas(Principal caller) {
        if (!caller.has(Scope.READ)) {
            throw new AssertionError(caller);
        }
    }
}
