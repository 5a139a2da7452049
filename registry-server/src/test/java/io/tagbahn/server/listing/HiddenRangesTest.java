// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.listing;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.Namespace;
import org.junit.jupiter.api.Test;

class HiddenRangesTest {

    @Test
    void forgetsTheLeastRecentlyUsedOfMoreThan2000Ranges() {
        HiddenRanges ranges = new HiddenRanges();
        for (int i = 0; i < 2_000; i++) {
            ranges.extend(Namespace.DEFAULT, "token-" + i, "urn:end");
        }
        assertThat(ranges.end(Namespace.DEFAULT, "token-0")).isPresent();

        ranges.extend(Namespace.DEFAULT, "token-2000", "urn:end");

        assertThat(ranges.end(Namespace.DEFAULT, "token-0")).isPresent();
        assertThat(ranges.end(Namespace.DEFAULT, "token-1")).isEmpty();
        assertThat(ranges.end(Namespace.DEFAULT, "token-2")).isPresent();
    }
}
