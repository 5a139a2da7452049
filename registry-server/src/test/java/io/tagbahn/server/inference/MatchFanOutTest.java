// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.Degree;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Match;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.protocol.MatchResponse;
import io.tagbahn.server.store.InstanceView;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Several owners report the same tag while its postings move between them. */
class MatchFanOutTest {

    private static MatchResponse.Found<InstanceView> found(boolean complete, Integer... ports) {
        List<InstanceView> peers = Stream.of(ports)
                .map(port -> new InstanceView(Instance.of(new ServiceName("pay"), HostPort.parse("10.0.0.1:" + port))))
                .toList();
        return new MatchResponse.Found<>(new Match("urn:x:card", Degree.EXACT, 0, List.of()), peers, complete);
    }

    @Test
    void completeOwnerWinsInEitherOrder() {
        var complete = found(true, 1, 2);
        var partial = found(false, 2, 3);

        assertThat(MatchFanOut.better(complete, partial)).isEqualTo(complete);
        assertThat(MatchFanOut.better(partial, complete)).isEqualTo(complete);
    }

    @Test
    void incompleteOwnersContributeEachInstanceOnce() {
        var merged = MatchFanOut.better(found(false, 1, 2), found(false, 2, 3));

        assertThat(merged.peers()).extracting(peer -> peer.instance().port()).containsExactly(1, 2, 3);
        assertThat(merged.complete()).isFalse();
    }
}
