// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.replica;

import io.tagbahn.model.Namespace;
import io.tagbahn.server.protocol.Change;
import java.util.List;
import java.util.Map;

/** The disk that holds a node's checkpoint. It carries out writes in the background and in order, and retries them. No method blocks. */
public interface CheckpointStore {

    /** Replaces the checkpoint. See {@link Checkpoint} for the parameters. */
    void replace(List<Change> changes, Map<Namespace, Long> epochs);

    /** Adds the latest state of some instances. The end of a lease removes an instance from the checkpoint. */
    void append(List<Change> changes);

    /** Records that the checkpoint is still current, without writing any data. */
    void touch();

    /** Records that the checkpoint has every acknowledged write. No write may follow. */
    void markComplete();

    /** Returns true until all requested writes have succeeded. */
    boolean isBusy();

    /** Returns true if the checkpoint has grown too much, or if something has removed or changed it. */
    boolean needsReplacing();
}
