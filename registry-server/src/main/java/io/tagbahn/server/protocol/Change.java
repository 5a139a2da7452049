// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.StoreKeys;
import java.util.List;

/** A replicated change of an instance. It carries full state, so it is idempotent and may arrive in any order. */
public sealed interface Change {

    InstanceId id();

    long generation();

    /** Returns the entries that the change lists. A removal lists none. */
    default List<String> entries() {
        return List.of();
    }

    /**
     * The full record of a registration, sent to a home.
     *
     * @param entries the service name and all tags, sorted and distinct
     * @param leaseMillis the lease duration
     * @param leftMillis the lease's remaining time when this was sent
     * @param origin hash of the replacing write that the record descends from. Copies of one generation are united if
     *     their origins are equal; otherwise one of them wins.
     * @param verdict the sender's health verdict of the instance
     * @param restored whether the record comes from a checkpoint, and the sender has seen no heartbeat since
     */
    record RecordCopy(
            Instance instance,
            List<String> entries,
            long generation,
            int leaseMillis,
            long leftMillis,
            OperatorOverride override,
            long origin,
            HealthVerdict verdict,
            boolean restored)
            implements Change {

        /**
         * The lease duration that marks a persistent registration. It is longer than any lease that can be granted, so a node
         * of an earlier release stores such a record as one with a very long lease.
         */
        public static final int NO_LEASE = Integer.MAX_VALUE;

        public RecordCopy {
            checkGeneration(generation);
            if (leaseMillis < 1) {
                throw new IllegalArgumentException("leaseMillis must be at least 1, got " + leaseMillis);
            }
            entries = List.copyOf(entries);
        }

        /** Creates a copy that does not come from a checkpoint. */
        public RecordCopy(
                Instance instance,
                List<String> entries,
                long generation,
                int leaseMillis,
                long leftMillis,
                OperatorOverride override,
                long origin,
                HealthVerdict verdict) {
            this(instance, entries, generation, leaseMillis, leftMillis, override, origin, verdict, false);
        }

        /** Creates a copy without a health verdict. */
        public RecordCopy(
                Instance instance,
                List<String> entries,
                long generation,
                int leaseMillis,
                long leftMillis,
                OperatorOverride override,
                long origin) {
            this(instance, entries, generation, leaseMillis, leftMillis, override, origin, HealthVerdict.NONE);
        }

        @Override
        public InstanceId id() {
            return instance.id();
        }

        public boolean isPersistent() {
            return leaseMillis == NO_LEASE;
        }

        /** Returns the record as its users know it, without {@link StoreKeys}. It must not be stored or replicated. */
        public RecordCopy plain() {
            if (!StoreKeys.isQualified(id().value())) {
                return this;
            }
            List<String> plain = entries.stream().map(StoreKeys::plain).toList();
            return new RecordCopy(
                    StoreKeys.plain(instance),
                    plain,
                    generation,
                    leaseMillis,
                    leftMillis,
                    override,
                    origin,
                    verdict,
                    restored);
        }

        public RecordCopy withInstance(Instance newInstance) {
            return new RecordCopy(
                    newInstance, entries, generation, leaseMillis, leftMillis, override, origin, verdict, restored);
        }

        public RecordCopy withEntries(List<String> newEntries) {
            return new RecordCopy(
                    instance, newEntries, generation, leaseMillis, leftMillis, override, origin, verdict, restored);
        }

        public RecordCopy withVerdict(HealthVerdict newVerdict) {
            return new RecordCopy(
                    instance, entries, generation, leaseMillis, leftMillis, override, origin, newVerdict, restored);
        }

        public RecordCopy withOverride(OperatorOverride newOverride) {
            return new RecordCopy(
                    instance, entries, generation, leaseMillis, leftMillis, newOverride, origin, verdict, restored);
        }

        public RecordCopy withRestored(boolean isRestored) {
            return new RecordCopy(
                    instance, entries, generation, leaseMillis, leftMillis, override, origin, verdict, isRestored);
        }

        /** Returns the copy for an owner of these entries. */
        public PostedCopy posted(List<String> owned, RecordFingerprint fingerprint) {
            return new PostedCopy(instance, owned, generation, override, origin, verdict, fingerprint);
        }

        /** Returns this copy with its remaining lease time reduced by a delay. */
        public RecordCopy after(long millis) {
            return new RecordCopy(
                    instance,
                    entries,
                    generation,
                    leaseMillis,
                    Math.max(0, leftMillis - millis),
                    override,
                    origin,
                    verdict,
                    restored);
        }
    }

    /**
     * An instance and those of its entries that the receiver owns, sent to an owner.
     *
     * @param entries sorted and distinct; empty if the receiver no longer owns any
     * @param origin as in the record
     * @param verdict as in the record
     * @param fingerprint of the record
     */
    record PostedCopy(
            Instance instance,
            List<String> entries,
            long generation,
            OperatorOverride override,
            long origin,
            HealthVerdict verdict,
            RecordFingerprint fingerprint)
            implements Change {

        public PostedCopy {
            checkGeneration(generation);
            entries = List.copyOf(entries);
        }

        @Override
        public InstanceId id() {
            return instance.id();
        }
    }

    /**
     * A tombstone: the end of a registration.
     *
     * @param generation removes this generation and all older ones
     * @param ended true if the lease expired, false if the instance was deregistered
     * @param keptMillis remaining lifetime of the tombstone; the receiver caps it at its own retention
     */
    record Removal(InstanceId id, long generation, boolean ended, long keptMillis) implements Change {

        public Removal {
            if (keptMillis < 0) {
                throw new IllegalArgumentException("keptMillis must be at least 0, got " + keptMillis);
            }
        }

        /** Creates a fresh tombstone, which the receiver keeps for its full retention. */
        public Removal(InstanceId id, long generation, boolean ended) {
            this(id, generation, ended, Long.MAX_VALUE);
        }
    }

    private static void checkGeneration(long generation) {
        if (generation < 1) {
            throw new IllegalArgumentException("generation must be at least 1, got " + generation);
        }
    }
}
