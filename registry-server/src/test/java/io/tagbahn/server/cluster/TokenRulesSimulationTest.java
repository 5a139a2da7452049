// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.AdminState;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.TokenInfo;
import io.tagbahn.model.TokenRequest;
import io.tagbahn.model.TokenRule;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.access.TokenLine;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tokens with rules need only a majority, like any other token. */
@Tag("extended")
final class TokenRulesSimulationTest {

    private static final TokenRequest WITH_RULES =
            TokenRequest.of(TokenRule.parse("read namespace=prod"), Optional.empty(), Optional.empty());

    private final SimulatedCluster cluster = new SimulatedCluster(1, 3);

    @BeforeEach
    void startThreeNodesAndKillOne() {
        cluster.withServices = true;
        cluster.startAll(3);
        cluster.run(Duration.ofSeconds(1));
        cluster.kill("n2");
        cluster.run(Duration.ofSeconds(20));
    }

    private <T> T result(CompletionStage<T> call) {
        CompletableFuture<T> result = call.toCompletableFuture();
        assertThat(cluster.runUntil(result::isDone, Duration.ofSeconds(60))).isTrue();
        return result.join();
    }

    private SimulatedServices at(String node) {
        return cluster.node(node).services.orElseThrow();
    }

    private List<List<TokenRule>> rulesAt(String node) {
        return result(at(node).all().access().list(CallContext.NONE)).stream()
                .map(TokenInfo::rules)
                .toList();
    }

    @Test
    void firstTokenWithRulesIsCreatedWhileAMemberIsDown() {
        result(at("n0").all().access().create(WITH_RULES, CallContext.NONE));

        assertThat(rulesAt("n1")).contains(WITH_RULES.rules());
    }

    @Test
    void firstTokenWithRulesIsRestoredWhileAMemberIsDown() {
        Token token = Token.create(WITH_RULES, Token.BOOTSTRAP, Instant.EPOCH, cluster.random)
                .token();

        result(at("n0").backup().restore(new AdminState(List.of(TokenLine.of(token)), List.of()), CallContext.NONE));

        assertThat(rulesAt("n1")).contains(WITH_RULES.rules());
    }
}
