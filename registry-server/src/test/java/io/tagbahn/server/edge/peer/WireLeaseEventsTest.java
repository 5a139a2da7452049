// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.LeaseEvent;
import io.tagbahn.server.protocol.LeaseEventPage;
import io.tagbahn.server.protocol.OperatorOverride;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class WireLeaseEventsTest {

    @Test
    void everyKindOfEventSurvivesTheWire() {
        Namespace prod = new Namespace("prod");
        Instance stored = StoreKeys.stored(prod, Instance.of(new ServiceName("cards"), HostPort.parse("10.0.0.1:80")));
        Change.RecordCopy record = new Change.RecordCopy(
                stored, List.of(StoreKeys.key(prod, "cards")), 7, 1_000, 0, OperatorOverride.NONE, 3);
        LeaseEventPage page = new LeaseEventPage(
                List.of(
                        new LeaseEvent.Expired(record, 1),
                        new LeaseEvent.Deregistered(stored.id(), Optional.of(stored.serviceName()), 8, 2),
                        new LeaseEvent.Deregistered(stored.id(), Optional.empty(), 9, 2),
                        new LeaseEvent.Denied(stored.id(), Unauthorized.Reason.BAD_TOKEN, 3)),
                OptionalLong.of(9));

        assertThat(WireLeaseEvents.fromWire(WireLeaseEvents.toWire(page))).isEqualTo(page);
    }
}
