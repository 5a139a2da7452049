// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.replication;

import io.tagbahn.model.InstanceId;
import java.util.Collection;

/** A snapshot of data placement, as one node sees it. */
public interface Owners {

    /** Returns the homes of an instance in rank order. */
    Collection<String> homes(InstanceId id);

    /** Returns the owners of an entry. */
    Collection<String> owners(String entry);
}
