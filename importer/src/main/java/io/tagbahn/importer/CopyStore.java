// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.StaleGeneration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The namespace that receives copies. Reads block, and throw a {@link RegistryException} instead of omitting anything. */
public interface CopyStore {

    /**
     * A registration, which need not be a copy.
     *
     * @param generation 0 if the node does not report it
     * @param unconfirmed whether it is a copy whose importer has fallen silent
     */
    record Stored(Entry entry, long generation, boolean unconfirmed) {

        public Stored(Entry entry, long generation) {
            this(entry, generation, false);
        }
    }

    /**
     * A change that must fail with {@link StaleGeneration} if the registry knows a later generation.
     *
     * @param copy empty for a deletion
     * @param current the stored copy
     * @param generation the latest generation of the id that was known when it was read, or 0
     */
    record Write(InstanceId id, Optional<Entry> copy, Optional<Entry> current, long generation) {

        Change change() {
            return copy.isEmpty() ? Change.DELETED : current.isEmpty() ? Change.CREATED : Change.UPDATED;
        }
    }

    /** Returns all copies, and at least those other registrations that have one of these ids. */
    Map<InstanceId, Stored> readAll(Set<InstanceId> ids);

    /** Returns at least the registrations with these ids. */
    Map<InstanceId, Stored> read(Set<InstanceId> ids);

    /**
     * Returns a copy as this store would keep it.
     *
     * @throws InvalidArgument if it cannot be stored
     */
    Entry adapt(Entry copy, Optional<Entry> current);

    /**
     * Completes with the generation of the new copy or of the deletion.
     *
     * @return fails with {@link StaleGeneration} or {@link InvalidArgument} if only this write is refused
     */
    CompletionStage<Long> write(Write write);

    /** Returns a view that pretends to write. */
    default CopyStore dryRun() {
        CopyStore store = this;
        return new CopyStore() {
            @Override
            public Map<InstanceId, Stored> readAll(Set<InstanceId> ids) {
                return store.readAll(ids);
            }

            @Override
            public Map<InstanceId, Stored> read(Set<InstanceId> ids) {
                return store.read(ids);
            }

            @Override
            public Entry adapt(Entry copy, Optional<Entry> current) {
                return store.adapt(copy, current);
            }

            @Override
            public CompletionStage<Long> write(Write write) {
                return CompletableFuture.completedFuture(write.generation() + 1);
            }
        };
    }
}
