// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.replica;

import io.tagbahn.model.Namespace;
import io.tagbahn.server.protocol.Change;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;

/** The disk that holds a node's checkpoint. It carries out writes in the background and in order, and retries them. No method blocks. */
public interface CheckpointStore {

    /** Supplies the changes of one write in pages, so that they are never all in memory. A retry reads them again. */
    @FunctionalInterface
    interface Pages {
        /** @param from 0, or the {@link Page#next} of the previous page */
        CompletionStage<Page> read(int from);
    }

    /** @param next is empty on the last page */
    record Page(List<Change> changes, OptionalInt next) {}

    /** Replaces the checkpoint. See {@link io.tagbahn.server.protocol.Checkpoint} for the parameters. */
    void replace(Pages changes, Map<Namespace, Long> epochs);

    /** Adds the latest state of some instances. The end of a lease removes an instance from the checkpoint. */
    void append(Pages changes);

    /** Records that the checkpoint is still current, without writing any data. */
    void touch();

    /** Records that the checkpoint has every acknowledged write. No write may follow. */
    void markComplete();

    /** Returns true until all requested writes have succeeded. */
    boolean isBusy();

    /** Returns true if the checkpoint has grown too much, or if something has removed or changed it. */
    boolean needsReplacing();
}
