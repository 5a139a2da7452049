// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.view;

import io.tagbahn.model.NotReady;

/** Tells whether this node's copy of a replicated table may be used. Thread-safe; reads take no lock. */
public interface TableStatus {

    /** Returns true if the copy may lack changes that were made during a pause. */
    boolean isCatchingUp();

    /** Returns true if requests may be answered from the copy. */
    boolean isCurrent();

    /** @throws NotReady unless the copy is current */
    void checkCurrent();
}
