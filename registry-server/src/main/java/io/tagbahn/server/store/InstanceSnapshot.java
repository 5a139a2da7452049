// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.server.protocol.HealthVerdict;
import io.tagbahn.server.protocol.OperatorOverride;
import io.tagbahn.server.protocol.RecordFingerprint;
import java.util.List;

/**
 * A snapshot of everything that a store knows about one instance.
 *
 * @param home whether the store has the full record: all entries and the lease
 * @param entries all entries, sorted; empty unless {@code home}
 * @param posted the entries under which this node lists the instance; sorted
 * @param leaseMillis the lease duration; 0 unless {@code home}
 * @param leftMillis the remaining lease time; 0 if the lease has expired or the store is not a home
 * @param origin hash of the full registration that this state derives from
 * @param restored whether the record comes from a checkpoint, and no heartbeat has confirmed it
 */
public record InstanceSnapshot(
        Instance instance,
        long generation,
        boolean home,
        List<String> entries,
        List<String> posted,
        int leaseMillis,
        long leftMillis,
        OperatorOverride statusOverride,
        long origin,
        HealthVerdict verdict,
        RecordFingerprint fingerprint,
        boolean restored) {

    public InstanceId id() {
        return instance.id();
    }
}
