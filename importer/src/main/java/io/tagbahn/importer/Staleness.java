// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer;

import io.tagbahn.model.ImportMetadata;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * How long leased copies outlast the last contact with their source. Leases are renewed only after a contact, so the copies
 * age in the same way whether the source or the importer is down.
 *
 * @param max how long the copies are kept
 * @param trust how long it takes until they are {@linkplain ImportMetadata#UNCONFIRMED unconfirmed}
 */
public record Staleness(Duration max, Duration trust) {

    private static final Duration RENEWAL_INTERVAL_MAX = Duration.ofSeconds(4);

    /** A contact leads to a renewal if the previous one is at least this old. */
    Duration renewalInterval() {
        return Collections.min(List.of(max.dividedBy(10), trust.dividedBy(5), RENEWAL_INTERVAL_MAX));
    }

    /** The last renewal of an importer that dies may be one interval older than its last contact. */
    Duration lease() {
        return max.plus(renewalInterval());
    }
}
