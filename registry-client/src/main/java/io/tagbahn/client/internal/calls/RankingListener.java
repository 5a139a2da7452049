// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.internal.hosts.Ranking;

/** Lets a listener of an {@code InstanceWatch} follow the backups too. It then gets a list even if only they have changed. */
public interface RankingListener {
    /** Called just before the listener gets a list, with the ranking that belongs to it. */
    void ranking(Ranking ranking);
}
