// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.protocol.OntologyVersion;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WireMatchTest {

    @ParameterizedTest
    @CsvSource({"3fa9, true, 3fa9", "3fa9, false, 3fa9-outdated", "'', true, ''"})
    void ontologyVersionIsSpelledAsEarlierReleasesExpect(String closure, boolean isCurrent, String wire) {
        OntologyVersion version = new OntologyVersion(closure, isCurrent);

        assertThat(WireMatch.toWire(version)).isEqualTo(wire);
        assertThat(WireMatch.ontologyVersion(wire)).isEqualTo(version);
    }
}
