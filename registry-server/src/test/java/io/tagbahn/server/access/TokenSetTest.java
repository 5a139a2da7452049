// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Scope;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.model.TokenRequest;
import io.tagbahn.model.TokenRule;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TokenSetTest {

    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    private final Random random = new Random(11);

    private Token token(TokenLimits limits, Optional<Duration> ttl, Optional<String> note) {
        return Token.create(
                        new TokenRequest(Set.of(Scope.READ, Scope.REGISTER), limits, ttl, note),
                        "by,whom%",
                        NOW,
                        random)
                .token();
    }

    @Test
    void addingATokenDoesNotEncodeOrAnalyzeTheOthersAgain() {
        Token first = token(TokenLimits.NONE, Optional.empty(), Optional.empty());
        TokenSet before = TokenSet.EMPTY.with(List.of(first));
        String line = TokenLine.of(first);

        TokenSet after = before.with(List.of(token(TokenLimits.NONE, Optional.empty(), Optional.empty())));

        assertThat(after.find(first.id())).isSameAs(before.find(first.id()));
        assertThat(TokenLine.of(after.token(first.id()).orElseThrow())).isSameAs(line);
        assertThat(after.digest()).isNotEqualTo(before.digest());
        assertThat(after.with(List.of(first.revokedAt(NOW))).find(first.id())).isNotSameAs(before.find(first.id()));
    }

    @Test
    void tokenLineRoundTripsWithAnyText() {
        List<Token> tokens = List.of(
                token(TokenLimits.NONE, Optional.empty(), Optional.empty()),
                token(TokenLimits.NONE, Optional.of(Duration.ofDays(1)), Optional.of("-")),
                token(
                        new TokenLimits(
                                List.of("a,b", "-", "50%2C"),
                                List.of("Ünï-"),
                                List.of("<http://a/b> <http://c"),
                                List.of(new Iri("http://example.org/a%2Cb,c"))),
                        Optional.empty(),
                        Optional.of("what, for: 100 %")),
                token(TokenLimits.NONE, Optional.empty(), Optional.empty()).revokedAt(NOW.plusMillis(5)));
        for (Token token : tokens) {
            assertThat(TokenLine.read(TokenLine.of(token))).isEqualTo(token);
            assertThat(TokenLine.read(TokenLine.of(token) + "\tof a later version"))
                    .isEqualTo(token);
            assertThat(TokenLine.of(token)).doesNotContain("\n");
        }
    }

    @Test
    void anEarlierReleaseKeepsATokenWithRulesButCannotAuthenticateIt() {
        List<TokenRule> rules = List.of(
                TokenRule.parse("read namespace=prod"),
                TokenRule.parse("register namespace=prod name=\"a, b\" tag=eu"));
        Token.Created created =
                Token.create(new TokenRequest(rules, Optional.empty(), Optional.empty()), Token.BOOTSTRAP, NOW, random);
        String line = TokenLine.of(created.token());
        assertThat(TokenLine.read(line)).isEqualTo(created.token());
        assertThat(TokenLine.read(line).matches(created.text())).isTrue();

        // Earlier releases keep 13 fields, and compare the third with the hash of the token's text.
        String[] fields = line.split("\t", -1);
        assertThat(fields).hasSize(13).startsWith("token1");
        assertThat(fields[2])
                .isNotEqualTo(HexFormat.of().formatHex(created.text().hash()));
        assertThat(fields[5])
                .isEqualTo("bootstrap%09read namespace=prod%09register namespace=prod name=\"a%2C b\" tag=eu");
        assertThat(fields[9]).isEqualTo(".(see rules)");
    }

    @Test
    void corruptLineIsRejectedAndNotEchoed() {
        String line = TokenLine.of(token(TokenLimits.NONE, Optional.empty(), Optional.empty()));
        for (String bad : List.of(
                "",
                "token2" + line.substring(6),
                line.substring(0, 40),
                line.replace("read", "rule"),
                line.replace("-", "x"))) {
            assertThatThrownBy(() -> TokenLine.read(bad)).isInstanceOf(InvalidArgument.class);
        }
    }

    @Test
    void nodesConvergeInAnyMessageOrder() {
        List<Token> heard = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            Token token = token(TokenLimits.NONE, Optional.empty(), Optional.of("" + i));
            heard.add(token);
            if (i % 2 == 0) {
                heard.add(token.revokedAt(NOW.plusMillis(i)));
                heard.add(token.revokedAt(NOW.plusMillis(i + 1)));
            }
        }
        String expected = TokenSet.EMPTY.with(heard).digest();
        for (int round = 0; round < 20; round++) {
            Collections.shuffle(heard, random);
            TokenSet set = TokenSet.EMPTY;
            for (Token token : heard) {
                set = set.with(List.of(token));
            }
            assertThat(set.digest()).isEqualTo(expected);
            assertThat(set.size()).isEqualTo(20);
            assertThat(set.with(heard)).as("nothing new").isSameAs(set);
        }
    }

    @Test
    void staleNodeDoesNotRestoreARevokedToken() {
        Token token = token(TokenLimits.NONE, Optional.empty(), Optional.empty());
        TokenSet set = TokenSet.EMPTY.with(List.of(token.revokedAt(NOW))).with(List.of(token));
        assertThat(set.token(token.id()).orElseThrow().info().revoked()).contains(NOW);
    }

    @Test
    void onlyExpiredTokensAreEventuallyForgotten() {
        Token holds = token(TokenLimits.NONE, Optional.empty(), Optional.empty());
        Token revoked =
                token(TokenLimits.NONE, Optional.empty(), Optional.empty()).revokedAt(NOW);
        Token ended = token(TokenLimits.NONE, Optional.of(Duration.ofSeconds(1)), Optional.empty());
        TokenSet set = TokenSet.EMPTY.with(List.of(holds, revoked, ended));
        assertThat(set.purge(NOW.plus(TokenSet.RETENTION)).size()).isEqualTo(3);
        assertThat(set.purge(NOW.plus(TokenSet.RETENTION).plusSeconds(2)).all())
                .containsExactlyInAnyOrder(holds, revoked);
    }

    @Test
    void pagesHoldAllTokensOnce() {
        List<Token> all = new ArrayList<>();
        for (int i = 0; i < 25; i++) {
            all.add(token(TokenLimits.NONE, Optional.empty(), Optional.empty()));
        }
        TokenSet set = TokenSet.EMPTY.with(all);
        List<Token> read = new ArrayList<>();
        List<Token> page = set.after("", 10);
        while (!page.isEmpty()) {
            read.addAll(page);
            page = set.after(page.get(page.size() - 1).id(), 10);
        }
        assertThat(read).containsExactlyInAnyOrderElementsOf(all);
    }
}
