// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.InstanceId;
import io.tagbahn.server.protocol.GenerationClaim;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class GenerationClaimsTest {

    private static final Duration HOLD = Duration.ofSeconds(10);

    private final GenerationClaims claims = new GenerationClaims();

    private boolean grant(String id, long generation, long content, Duration now) {
        return claims.grant(new GenerationClaim(new InstanceId(id), generation, content, HOLD), now.toNanos());
    }

    @Test
    void aGenerationBelongsToOneWriteUntilItsClaimExpires() {
        assertThat(grant("a", 5, 1, Duration.ZERO)).isTrue();
        assertThat(grant("a", 5, 1, Duration.ZERO)).as("the same write again").isTrue();
        assertThat(grant("a", 5, 2, HOLD.minusNanos(1))).isFalse();
        assertThat(grant("a", 4, 2, HOLD.minusNanos(1))).isFalse();
        assertThat(grant("a", 5, 2, HOLD)).isTrue();
        assertThat(grant("a", 6, 3, HOLD)).isTrue();
    }

    @Test
    void aFullTableRefusesNewInstancesUntilClaimsExpire() {
        assertThat(IntStream.range(0, GenerationClaims.SIZE_MAX)).allMatch(id -> grant("i" + id, 1, 1, Duration.ZERO));

        assertThat(grant("new", 1, 1, Duration.ZERO)).isFalse();
        assertThat(grant("i0", 2, 1, Duration.ZERO)).isTrue();
        assertThat(grant("new", 1, 1, HOLD)).isTrue();
    }
}
