// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.Namespace;
import java.util.List;
import java.util.Map;

/**
 * The leased registrations that a node had before it stopped.
 *
 * @param changes at most one record or deregistration for each instance
 * @param epochs the epoch of each namespace besides the default one. It tells a namespace from a later one of the same name.
 * @param complete whether it has every acknowledged write, because the only node of a cluster wrote it at shutdown
 */
public record Checkpoint(List<Change> changes, Map<Namespace, Long> epochs, boolean complete) {

    /** Stands for a checkpoint that should exist, but cannot be used. */
    public static final Checkpoint LOST = new Checkpoint(List.of(), Map.of(), false);

    public Checkpoint {
        changes = List.copyOf(changes);
        epochs = Map.copyOf(epochs);
    }
}
