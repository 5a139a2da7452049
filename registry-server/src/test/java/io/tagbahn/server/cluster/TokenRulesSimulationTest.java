// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.AdminState;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.Scope;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.model.TokenRequest;
import io.tagbahn.model.TokenRule;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.access.TokenLine;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The first token with rules needs the confirmation of every member. */
@Tag("extended")
final class TokenRulesSimulationTest {

    private final SimulatedCluster cluster = new SimulatedCluster(1, 3);

    @BeforeEach
    void start() {
        cluster.withServices = true;
        cluster.startAll(3);
        cluster.run(Duration.ofSeconds(1));
        assertThat(support()).isCompleted();
    }

    private CompletableFuture<Void> support() {
        CompletableFuture<Void> result =
                cluster.node("n0").tokens.requireRuleSupport(cluster.deadline()).toCompletableFuture();
        assertThat(cluster.runUntil(result::isDone, Duration.ofSeconds(60))).isTrue();
        return result;
    }

    @Test
    void aMemberOfAnEarlierReleasePreventsThem() {
        cluster.newMethodFaults.put("n2", RegistryFault.unknownMethod("unknown method", new IllegalStateException()));
        assertThatThrownBy(support()::join)
                .hasCauseInstanceOf(NotReady.class)
                .hasMessageContaining("an earlier release runs on n2");
    }

    @Test
    void aSnapshotCannotBringThemBesideAnEarlierRelease() {
        cluster.newMethodFaults.put("n2", RegistryFault.unknownMethod("unknown method", new IllegalStateException()));

        assertThat(restore(new TokenRequest(Set.of(Scope.READ), TokenLimits.NONE, Optional.empty(), Optional.empty())))
                .isCompleted();
        assertThatThrownBy(restoreWithRules()::join).hasMessageContaining("an earlier release runs on n2");
    }

    private CompletableFuture<Void> restore(TokenRequest request) {
        Token token = Token.create(request, Token.BOOTSTRAP, Instant.EPOCH, cluster.random)
                .token();
        CompletableFuture<Void> result = cluster.node("n0")
                .services
                .orElseThrow()
                .backup()
                .restore(new AdminState(List.of(TokenLine.of(token)), List.of()), CallContext.NONE)
                .toCompletableFuture();
        assertThat(cluster.runUntil(result::isDone, Duration.ofSeconds(60))).isTrue();
        return result;
    }

    private CompletableFuture<Void> restoreWithRules() {
        return restore(TokenRequest.of(TokenRule.parse("read namespace=prod"), Optional.empty(), Optional.empty()));
    }

    @Test
    void onceTheyAreInUseOnlyAnEarlierReleasePreventsThem() {
        assertThat(restoreWithRules()).isCompleted();
        cluster.kill("n2");
        assertThat(support()).isCompleted();
        cluster.run(Duration.ofSeconds(30));
        assertThat(restoreWithRules()).isCompleted();

        cluster.kill("n0");
        cluster.start(0);
        cluster.run(Duration.ofSeconds(60));
        assertThat(restoreWithRules()).isCompleted();

        cluster.newMethodFaults.put("n1", RegistryFault.unknownMethod("unknown method", new IllegalStateException()));
        assertThatThrownBy(support()::join).hasMessageContaining("an earlier release runs on n1");
    }

    @Test
    void aMemberThatIsDownPreventsTheFirst() {
        cluster.crash("n2");
        assertThatThrownBy(support()::join).hasMessageContaining("n2 did not respond");
        cluster.run(Duration.ofSeconds(30));
        assertThatThrownBy(support()::join).hasMessageContaining("n2 did not respond");
    }
}
