// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.internal.hosts.Ranking;
import io.tagbahn.client.internal.hosts.RefusedHosts;
import io.tagbahn.client.internal.inference.copy.SelectedHosts;
import io.tagbahn.client.internal.inference.mirror.QueryQueue.Urgency;
import io.tagbahn.model.Instance;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.SparqlSelector;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The feed of a {@link Relay}. It has only the hosts that the proxy can call, and lists none if the first request has failed. */
record UsableHosts(HostFeed feed, Predicate<Instance> isCallable) implements HostFeed {

    private static final Logger log = LoggerFactory.getLogger(Relay.class);

    @Override
    public void start(Sink sink) {
        feed.start(new Sink() {
            private volatile boolean isListed;

            @Override
            public void listed(HostList list) {
                isListed = true;
                sink.listed(list.usable(UsableHosts.this::isUsable));
            }

            @Override
            public void unavailable(RegistryException why) {
                if (!isListed) {
                    sink.listed(HostList.of(List.of(), Ranking.NONE));
                }
            }
        });
    }

    @Override
    public HostList hostsOf(SelectedHosts selection) {
        return feed.hostsOf(selection).usable(this::isUsable);
    }

    /** An exception for one instance must not keep the list of the others from being updated. */
    boolean isUsable(Instance instance) {
        try {
            return isCallable.test(instance);
        } catch (RuntimeException e) {
            log.warn("cannot tell whether {} is usable; leaving it out", instance.id(), e);
            return false;
        }
    }

    @Override
    public void requireRunnable(SparqlSelector selector) {
        feed.requireRunnable(selector);
    }

    @Override
    public CompletableFuture<SelectedHosts> select(SparqlSelector selector, Urgency urgency, boolean isRetry) {
        return feed.select(selector, urgency, isRetry);
    }

    @Override
    public boolean hasArrived(Instance host, long afterNanos) {
        return feed.hasArrived(host, afterNanos);
    }

    @Override
    public boolean lists(Instance host) {
        return feed.lists(host);
    }

    @Override
    public RefusedHosts refusedHosts() {
        return feed.refusedHosts();
    }

    @Override
    public boolean isCatchingUp(long nanos) {
        return feed.isCatchingUp(nanos);
    }

    @Override
    public void close() {
        feed.close();
    }
}
