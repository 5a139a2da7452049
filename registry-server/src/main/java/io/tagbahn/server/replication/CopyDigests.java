// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.replication;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.CopyDigest;
import io.tagbahn.server.store.ContentHash;
import io.tagbahn.server.store.InstanceSnapshot;
import io.tagbahn.server.store.Now;
import io.tagbahn.server.store.RegistrationStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/** Computes the digest of a copy, and compares digests with the local store. */
public final class CopyDigests {

    private CopyDigests() {}

    /** @param copy the record of the stored instance, or some of its postings */
    public static CopyDigest of(InstanceSnapshot stored, Change copy) {
        boolean isRecord = copy instanceof Change.RecordCopy;
        // A restored lease that another home passes on is no sign of life.
        boolean isPassedOn = stored.restored() && stored.leftMillis() < stored.leaseMillis();
        return new CopyDigest(
                stored.id(),
                version(stored, isRecord),
                isRecord
                        ? List.of()
                        : copy.entries().stream().map(String::hashCode).toList(),
                isRecord ? OptionalLong.of(isPassedOn ? 0 : stored.leftMillis()) : OptionalLong.empty());
    }

    /**
     * Returns the instances whose copies the store lacks. Every other digest extends the lease as its copy would, because a
     * heartbeat may have reached only one home. Writer only.
     *
     * @param confirms whether the sender knows an instance's latest state
     */
    public static List<InstanceId> merge(
            List<CopyDigest> digests, Predicate<InstanceId> confirms, RegistrationStore store, Now now) {
        List<InstanceId> missing = new ArrayList<>();
        long ageMillis =
                Duration.ofNanos(store.listening().backlogNanos(now.nanos())).toMillis();
        for (CopyDigest digest : digests) {
            Optional<InstanceSnapshot> stored = store.snapshot(digest.id(), now);
            if (stored.isEmpty() || !includes(stored.get(), digest)) {
                missing.add(digest.id());
                continue;
            }
            digest.leftMillis()
                    .ifPresent(left ->
                            store.prolong(new LeaseRef(digest.id(), stored.get().generation()), left - ageMillis, now));
            if (confirms.test(digest.id())) {
                store.confirm(digest.id());
            }
        }
        return missing;
    }

    private static boolean includes(InstanceSnapshot stored, CopyDigest digest) {
        boolean isRecord = digest.leftMillis().isPresent();
        List<Integer> wanted = digest.entries();
        int found = 0;
        for (String entry : stored.posted()) {
            if (found < wanted.size() && entry.hashCode() == wanted.get(found)) {
                found++;
            }
        }
        return found == wanted.size() && version(stored, isRecord) == digest.version();
    }

    /** The fingerprint tells two sets of tags apart even if their hash codes collide. */
    private static long version(InstanceSnapshot stored, boolean isRecord) {
        long hash = ContentHash.mixed(
                ExpectedCopies.hashOfVersion(stored), stored.fingerprint().hash());
        hash = ContentHash.mixed(hash, stored.statusOverride().weight().version());
        if (isRecord) {
            hash = ContentHash.mixed(hash, stored.entries().hashCode());
            hash = ContentHash.mixed(hash, 2L * stored.leaseMillis() + (stored.restored() ? 1 : 0));
        }
        return hash;
    }
}
