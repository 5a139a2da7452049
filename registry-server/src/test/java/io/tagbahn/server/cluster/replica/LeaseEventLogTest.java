// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.LeaseEvent;
import io.tagbahn.server.protocol.LeaseEventFilter;
import io.tagbahn.server.protocol.LeaseEventPage;
import io.tagbahn.server.protocol.OperatorOverride;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class LeaseEventLogTest {

    private static final Namespace PROD = new Namespace("prod");

    private final LeaseEventLog log = new LeaseEventLog();

    private void deregister(Namespace namespace, String service, long atMillis) {
        Instance instance = Instance.of(new ServiceName(service), HostPort.parse("10.0.0.1:80"));
        log.deregistered(StoreKeys.stored(namespace, instance), 1, atMillis);
    }

    private List<LeaseEvent> events(Namespace namespace) {
        List<LeaseEvent> events = new ArrayList<>();
        for (OptionalLong after = OptionalLong.of(0); after.isPresent(); ) {
            LeaseEventPage page = log.page(LeaseEventFilter.all(namespace), after.getAsLong(), 1 << 20);
            events.addAll(page.events());
            after = page.next();
        }
        return events;
    }

    @Test
    void theLatestEventOfAServiceIsKeptForAnHour() {
        deregister(PROD, "cards", 0);
        deregister(PROD, "wallet", 1);
        deregister(PROD, "cards", 2);

        log.forget(LeaseEventLog.RETENTION.toMillis() + 1);

        assertThat(events(PROD)).extracting(LeaseEvent::atMillis).containsExactly(2L);
    }

    @Test
    void aFloodDisplacesOnlyItsOwnKind() {
        deregister(PROD, "cards", 0);
        int flood = (int) (LeaseEventLog.BYTES_MAX / 500);
        for (int i = 0; i < flood; i++) {
            log.denied(StoreKeys.key(PROD, new InstanceId("x".repeat(500) + i)), Unauthorized.Reason.NO_TOKEN, i);
        }

        List<LeaseEvent> events = events(PROD);
        assertThat(events).hasSizeBetween(flood / 2, flood - 1);
        assertThat(events.get(0)).isInstanceOf(LeaseEvent.Deregistered.class);
        assertThat(events.get(events.size() - 1).atMillis()).isEqualTo(flood - 1);
    }

    @Test
    void onlyAReadOfFormerRecordsGetsTheLatestExpiriesThatReplicasHaveReplaced() {
        int count = (int) (LeaseEventLog.FORMER_BYTES_MAX / 200);
        List<InstanceId> ids = new ArrayList<>();
        for (int port = 1; port <= count; port++) {
            Instance instance =
                    StoreKeys.stored(PROD, Instance.of(new ServiceName("cards"), HostPort.parse("10.0.0.1:" + port)));
            ids.add(instance.id());
            var record = new Change.RecordCopy(
                    instance, List.of(StoreKeys.nameEntry(instance)), 1, 1_000, 0, OperatorOverride.NONE, 0);
            log.merge(List.of(new LeaseEvent.Expired(record, port)));
        }
        LeaseEventFilter filter =
                LeaseEventFilter.formerRecords(PROD, Set.of(ids.get(0), ids.get(count - 100), ids.get(count - 1)));

        assertThat(events(PROD)).hasSize(1);
        assertThat(log.page(filter, 0, 1 << 20).events())
                .extracting(LeaseEvent::id)
                .containsExactly(ids.get(count - 100), ids.get(count - 1));
    }
}
