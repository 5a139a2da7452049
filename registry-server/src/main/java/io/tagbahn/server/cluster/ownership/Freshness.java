// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import io.tagbahn.model.NotReady;
import io.tagbahn.server.cluster.view.ClusterView;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides whether this node may answer from its copies of the cluster's data. Thread-safe; reads take no lock.
 *
 * <p>A copy is current once it has caught up with a majority since the node started. Whatever keeps a copy reports its
 * progress here, and whatever reads one asks here.
 */
public final class Freshness {
    private static final Duration RETRY_AFTER = Duration.ofMillis(500);
    private static final int NEVER = -1;

    private final Ownership ownership;

    Freshness(Ownership ownership) {
        this.ownership = ownership;
    }

    /**
     * Starts tracking this node's copy of a replicated table.
     *
     * @param subject a plural noun, for error messages
     */
    public Copy track(String subject) {
        return new Copy(subject);
    }

    /** The freshness of one replicated table on this node. */
    public final class Copy {
        private final String subject;

        /** The value of {@link Voters#mergers} when this node last had the data of a majority. */
        private volatile int metMajorityAt;

        private Copy(String subject) {
            this.subject = subject;
            this.metMajorityAt = ownership.quorum().isOnly(ownership.view().self())
                    ? ownership.voters().mergers()
                    : NEVER;
        }

        /** Reports that the copy has the data of a majority, as of a value of {@link Voters#mergers}. */
        public void metMajority(int mergers) {
            metMajorityAt = mergers;
        }

        /** Returns true if the copy has every change that a majority acknowledged before this node started. */
        public boolean hasMetMajority() {
            return metMajorityAt == ownership.voters().mergers();
        }

        /** Returns true if requests may be answered from the copy. */
        public boolean isCurrent() {
            return hasMetMajority();
        }

        /** @throws NotReady unless the copy is current */
        public void checkCurrent() {
            if (!hasMetMajority()) {
                ClusterView view = ownership.view();
                throw new NotReady(
                        view.isJoining(view.self())
                                ? "node is still loading the cluster's " + subject
                                : "this node has not met a majority since it started, so its " + subject
                                        + " may be outdated" + ownership.quorum().advice(),
                        Optional.of(RETRY_AFTER));
            }
        }
    }
}
