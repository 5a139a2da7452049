// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.InstanceQuery;
import io.tagbahn.semantics.internal.closure.TermClosure;
import org.junit.jupiter.api.Test;

final class MismatchCacheTest {

    private final TermClosure closure = TermClosure.empty();
    private final MismatchCache cache = new MismatchCache();

    private MismatchCache.Mismatches excluding(String term) {
        InstanceQuery query = InstanceQuery.builder().all("cards").not(term).build();
        return cache.of(QueryPlan.of(query, closure, MeaningSince.NOW).excluded(), closure, Visibility.ALL);
    }

    @Test
    void fullCacheIsEmptiedButARunningQueryKeepsItsFingerprints() {
        MismatchCache.Mismatches running = excluding("canary");
        long fingerprint = 1;
        while (fingerprint < MismatchCache.FINGERPRINTS_MAX - 100) {
            running.add(fingerprint++);
        }
        assertThat(excluding("canary").contains(1)).isTrue();

        while (fingerprint <= MismatchCache.FINGERPRINTS_MAX) {
            running.add(fingerprint++);
        }

        assertThat(running.contains(1)).isTrue();
        assertThat(excluding("canary").contains(1)).isFalse();
        excluding("canary").add(1);
        assertThat(excluding("canary").contains(1)).isTrue();
    }

    @Test
    void queriesWithoutFingerprintsCountTowardsTheLimit() {
        excluding("canary").add(1);
        assertThat(excluding("beta").contains(1)).isFalse();

        for (int i = 0; i < MismatchCache.FINGERPRINTS_MAX / 32; i++) {
            excluding("build-" + i);
        }

        assertThat(excluding("canary").contains(1)).isFalse();
    }
}
