// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.client.Ranking;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.RankedInstance;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Unreachable;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/** Forwards a feed's updates to a roster. */
class RosterSink implements HostFeed.Sink {

    private final HostRoster roster;

    RosterSink(HostRoster roster) {
        this.roster = roster;
    }

    @Override
    public void listed(Collection<Instance> instances, boolean complete) {
        roster.listed(instances, complete);
    }

    @Override
    public void ranked(List<RankedInstance> instances, boolean complete) {
        roster.ranked(instances, complete);
    }

    @Override
    public void ranking(Ranking ranking) {
        roster.ranking(ranking);
    }

    @Override
    public void withdrawn(Set<InstanceId> ids) {
        roster.withdraw(ids);
    }

    @Override
    public void restarted() {
        roster.restarted();
    }

    @Override
    public void unavailable(RegistryException why) {
        roster.recordFailure(why);
        if (why instanceof Unreachable || why instanceof OutcomeUnknown || why instanceof NotReady) {
            roster.outage();
        }
    }
}
