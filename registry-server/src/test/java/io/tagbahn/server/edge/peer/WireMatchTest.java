// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.InstanceId;
import io.tagbahn.server.protocol.OntologyVersion;
import io.tagbahn.server.protocol.RetaggedInstances;
import io.tagbahn.server.protocol.RetaggedInstances.Drop;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WireMatchTest {

    @Test
    void dropsKeepTheirAgeAndGenerationButNotTheSendersWriteNumber() {
        InstanceId id = new InstanceId("cards-1");
        RetaggedInstances sent =
                new RetaggedInstances(Map.of(id, new Drop(-5_000_000, 7, 3)), Optional.of(new Drop(-9_000_000, 8, 2)));

        RetaggedInstances received = WireViews.retagged(WireViews.toWire(sent), WireViews.details(sent));
        assertThat(received.drops()).isEqualTo(Map.of(id, new Drop(-5_000_000, 7, Drop.UNKNOWN)));
        assertThat(received.unlisted()).contains(new Drop(-9_000_000, Drop.UNKNOWN, Drop.UNKNOWN));

        assertThat(WireViews.retagged(WireViews.toWire(sent), null))
                .as("from an earlier release")
                .isEqualTo(new RetaggedInstances(
                        Map.of(id, new Drop(-5_000_000, Drop.UNKNOWN, Drop.UNKNOWN)), Optional.empty()));
    }

    @ParameterizedTest
    @CsvSource({"3fa9, true, 3fa9", "3fa9, false, 3fa9-outdated", "'', true, ''"})
    void ontologyVersionIsSpelledAsEarlierReleasesExpect(String closure, boolean isCurrent, String wire) {
        OntologyVersion version = new OntologyVersion(closure, isCurrent);

        assertThat(WireMatch.toWire(version)).isEqualTo(wire);
        assertThat(WireMatch.ontologyVersion(wire)).isEqualTo(version);
    }
}
