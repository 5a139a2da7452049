// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.InferenceConfig;
import io.tagbahn.client.internal.transport.EntryBudget;
import io.tagbahn.model.CatalogDigests;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CatalogEntriesTest {

    private final List<String> names =
            IntStream.range(0, 1_000).mapToObj(n -> "entry" + n).toList();
    private final SplittableRandom random = new SplittableRandom(1);

    private List<String> anyNames() {
        return random.ints(random.nextInt(names.size()), 0, names.size())
                .mapToObj(names::get)
                .toList();
    }

    @Test
    void digestsMatchThoseThatANodeComputesAfterAnyChanges() {
        CatalogEntries entries = new CatalogEntries();
        for (int step = 0; step < 100; step++) {
            if (random.nextBoolean()) {
                entries.apply(anyNames(), anyNames());
            } else {
                entries.replace(Optional.empty(), new EntryBudget(InferenceConfig.defaults()))
                        .add(anyNames(), false)
                        .commit();
            }

            CatalogDigests.Buckets differing = entries.digests()
                    .differingFrom(names.stream().filter(entries::contains).mapToLong(CatalogDigests::hash));
            assertThat(differing.selected().cardinality()).isZero();
        }
    }
}
