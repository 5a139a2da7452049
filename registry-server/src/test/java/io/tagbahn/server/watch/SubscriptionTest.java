// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.cluster.read.LookupResult;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SubscriptionTest {

    private static Subscription.Reader reader(String token) {
        return new Subscription.Reader(
                Watcher.UNKNOWN, Optional.of(token), Optional.empty(), Duration.ZERO, Duration.ZERO);
    }

    @Test
    void unknownTokenUsesNoMemoryWhileItsReaderWaits() {
        String own = WatchAnswer.of(new LookupResult(List.of(List.of()), Optional.empty(), false, true, Set.of()))
                .token();
        assertThat(reader(own).token).hasValue(own);
        assertThat(reader("x".repeat(1_000_000)).token)
                .hasValueSatisfying(kept ->
                        assertThat(kept).isNotEqualTo(own).hasSizeLessThan(Subscription.Reader.TOKEN_CHARS_MAX));
    }
}
