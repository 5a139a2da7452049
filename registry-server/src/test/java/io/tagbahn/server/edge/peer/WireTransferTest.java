// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.InstanceId;
import io.tagbahn.server.protocol.CopyDigest;
import io.tagbahn.server.protocol.CopyPage;
import io.tagbahn.server.protocol.RecoveryStatus;
import io.tagbahn.server.protocol.ReplicaStatus;
import io.tagbahn.server.protocol.ScanCursor;
import io.tagbahn.server.protocol.TransferScope;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class WireTransferTest {

    @ParameterizedTest
    @EnumSource
    void scopeCrossesTheWire(TransferScope.Pass pass) {
        TransferScope scope = new TransferScope(pass, OptionalLong.of(7));

        assertThat(WirePeer.scope(WirePeer.toWire(ScanCursor.START, scope))).isEqualTo(scope);
    }

    @Test
    void statusTellsWhetherItsNodeIsMerging() {
        ReplicaStatus status =
                new ReplicaStatus(1, true, false, List.of(1L), OptionalLong.empty(), RecoveryStatus.NONE);

        assertThat(WirePeer.toWire(status).isSetMerging()).isFalse();
        assertThat(WirePeer.fromWire(WirePeer.toWire(status.withMerging(true))).merging())
                .isTrue();
    }

    @Test
    void pageKeepsItsDigests() {
        List<CopyDigest> digests = List.of(
                new CopyDigest(new InstanceId("cards-1"), 1, List.of(), OptionalLong.of(0)),
                new CopyDigest(new InstanceId("cards-2"), 2, List.of(3, -4), OptionalLong.empty()));
        CopyPage page = new CopyPage(
                new ReplicaStatus(1, true, false, List.of(1L), OptionalLong.empty(), RecoveryStatus.NONE),
                List.of(),
                Optional.empty(),
                digests,
                true);

        assertThat(WirePeer.fromWire(WirePeer.toWire(page))).isEqualTo(page);
    }
}
