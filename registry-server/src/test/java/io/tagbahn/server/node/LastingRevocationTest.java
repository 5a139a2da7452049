// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.Scope;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.model.TokenRequest;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.access.TokenSet;
import io.tagbahn.server.node.disk.TokenInbox;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Revocations that are older than the retention period. The inbox stands in for an old data directory or snapshot. */
@Tag("extended")
final class LastingRevocationTest extends AccessFixture {

    private static final int TOKENS_MAX = 16;

    private final Instant longAgo = Instant.now().minus(TokenSet.RETENTION).minus(Duration.ofDays(30));
    private final SecureRandom random = new SecureRandom();

    @Test
    void bootstrappingARevokedTokenAgainDoesNotRestoreIt() throws IOException {
        String operator = bootstrap("a");
        List<Token.Created> again = new ArrayList<>();
        for (Optional<Duration> ttl : List.of(Optional.<Duration>empty(), Optional.of(Duration.ofDays(1)))) {
            Token.Created first = Token.bootstrap(ttl, longAgo, random);
            add(first.token().revokedAt(longAgo));
            again.add(Token.create(
                    Token.firstOperator(ttl, Optional.empty()), Token.BOOTSTRAP, Instant.now(), first.text()));
        }
        start().close();
        for (Token.Created created : again) {
            add(created.token());
        }

        try (Node node = start()) {
            assertThat(again)
                    .noneMatch(created -> holds(caller(node, created.text().reveal())));
            assertThat(caller(node, operator).list()).hasSize(1);
        }
    }

    @Test
    void onlyTheOldestRevocationsMakeRoomAtTheLimit() throws IOException {
        Token.Created chart = Token.bootstrap(Optional.empty(), longAgo, random);
        add(chart.token().revokedAt(longAgo));
        List<Token.Created> revoked = new ArrayList<>();
        for (int i = 1; i < TOKENS_MAX; i++) {
            TokenRequest request =
                    new TokenRequest(Set.of(Scope.READ), TokenLimits.NONE, Optional.empty(), Optional.empty());
            Token.Created created = Token.create(request, "operator", longAgo, random);
            add(created.token().revokedAt(longAgo.plusSeconds(i)));
            revoked.add(created);
        }
        start().close();
        String operator = bootstrap("a");
        List<Token.Created> kept = new ArrayList<>(revoked.subList(1, revoked.size()));
        kept.add(chart);
        for (Token.Created created : kept) {
            add(created.token());
        }

        try (Node node = start()) {
            assertThat(holds(caller(node, operator))).isTrue();
            assertThat(kept)
                    .noneMatch(created -> holds(caller(node, created.text().reveal())));
        }
    }

    private void add(Token token) throws IOException {
        TokenInbox.of(folder.resolve("a")).put(token);
    }

    private Node start() {
        return TestNodes.start(
                folder.resolve("a"), Map.of("access.mode", "tokens", "access.tokens", String.valueOf(TOKENS_MAX)));
    }
}
