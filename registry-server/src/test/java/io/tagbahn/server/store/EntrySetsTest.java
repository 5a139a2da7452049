// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Sets of entries as sorted lists. */
class EntrySetsTest {

    @Test
    void postedEntriesAreStoredOnce() {
        String[] shared = {"urn:b", "urn:d"};
        List<String> entries = List.of("urn:a", "urn:".concat("b"), "urn:c", "urn:d");
        String[] sharing = EntrySets.sharing(entries, shared);
        assertThat(sharing).containsExactly("urn:a", "urn:b", "urn:c", "urn:d");
        assertThat(sharing[1]).isSameAs(shared[0]).isNotSameAs(entries.get(1));
    }

    @Test
    void postingsWithoutARecordAreNotARecord() {
        assertThatThrownBy(() -> EntrySets.sharing(List.of("urn:a"), new String[] {"urn:b"}))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("urn:b");
    }
}
