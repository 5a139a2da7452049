// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.Host;
import io.tagbahn.model.InstanceCounts;
import io.tagbahn.model.Namespace;
import io.tagbahn.server.protocol.CountPage;
import io.tagbahn.server.protocol.GroupCount;
import io.tagbahn.server.protocol.Grouping;
import io.tagbahn.server.protocol.HashCodes;
import io.tagbahn.server.protocol.InstanceGroup;
import io.tagbahn.server.protocol.RecordFilter;
import io.tagbahn.server.protocol.ReplicaStatus;
import io.tagbahn.thrift.peer.Caller;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class WireScansTest {

    private static final ReplicaStatus NODE =
            WirePeer.fromWire(new io.tagbahn.thrift.peer.NodeView(1, true, false, List.of(1L)));

    @Test
    void filtersAndGroupingsSurviveTheWire() {
        RecordFilter filter = new RecordFilter(
                new HashCodes(Set.of(1)),
                new HashCodes(Set.of(2)),
                new HashCodes(Set.of(3)),
                new HashCodes(Set.of(4)),
                new HashCodes(Set.of(5, -6)),
                new HashCodes(Set.of(7)));
        assertThat(WireScans.filter(new Caller().setFilter(WireScans.toWire(filter))))
                .contains(filter);
        assertThat(WireScans.filter(new Caller())).isEmpty();

        for (Grouping grouping :
                List.of(Grouping.BY_SERVICE, Grouping.BY_TAGS, Grouping.byTerms(Stream.of("urn:payment")))) {
            Caller request = new Caller();
            WireScans.toWire(grouping).ifPresent(request::setGrouping);
            assertThat(WireScans.grouping(request)).isEqualTo(grouping);
        }
    }

    @Test
    void groupsSurviveTheWire() {
        CountPage page = new CountPage(
                NODE,
                Map.of(
                        new InstanceGroup(
                                "cards",
                                Optional.of(Host.parse("fd00::1")),
                                List.of("blue"),
                                List.of("urn:payment"),
                                Optional.of("east")),
                        new GroupCount(new InstanceCounts(2, 3, 4, 5, 1), 700),
                        InstanceGroup.of("cards"),
                        new GroupCount(new InstanceCounts(1, 0, 0, 0), 0)),
                OptionalInt.of(9));

        assertThat(WireScans.fromWire(WireScans.toWire(page, Grouping.BY_TAGS))).isEqualTo(page);
    }

    @Test
    void tooManyHashesSelectEverything() {
        RecordFilter.Builder filter = new RecordFilter.Builder(Namespace.DEFAULT);
        IntStream.range(0, RecordFilter.HASHES_MAX).forEach(i -> filter.addEntry("tag" + i));
        assertThat(filter.build()).isPresent();
        filter.addService("cards");
        assertThat(filter.build()).isEmpty();

        assertThat(Grouping.byTerms(IntStream.rangeClosed(0, RecordFilter.HASHES_MAX)
                                .mapToObj(i -> "tag" + i))
                        .hashes())
                .isEmpty();
    }
}
