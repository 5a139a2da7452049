// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.lab.measure;

import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistrationListener;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.WatchListener;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.InstanceWatch;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.TagPeers;
import java.util.List;

/** Runs a {@link FleetMember} on the Java client with its default settings, as a check on {@link FleetClient}'s model. */
final class JavaFleetClient {

    /** The five watches of a member, and one whose list shows what a load balancer would use. */
    static final int WATCHES = FleetMember.WATCHES + 1;

    private JavaFleetClient() {}

    /** Returns the client, which runs until it is closed. */
    static RegistryClient start(FleetMember member, List<HostPort> nodes) {
        RegistryClient client =
                RegistryClient.connect(RegistryClientConfig.defaults().withRegistries(nodes));
        client.keepRegistered(member.instance(), List.of(), new RegistrationListener() {
            @Override
            public void onLost(Registration registration) {
                member.lostLeases.incrementAndGet();
            }
        });
        for (int watch = 0; watch < FleetMember.WATCHES; watch++) {
            client.engine().rawWatches().watch(List.of(member.watched(watch)), new Results(member, watch));
        }
        InstanceWatch.of(client, CallTarget.named(member.watched(0)), new Drops(member));
        return client;
    }

    private static final class Results implements WatchListener<TagPeers> {
        private final FleetMember member;
        private final int watch;
        private int instances;

        Results(FleetMember member, int watch) {
            this.member = member;
            this.watch = watch;
        }

        @Override
        public void changed(TagPeers peers) {
            instances = peers.allInstances().size();
            member.results.incrementAndGet();
            member.confirmed(watch, instances);
        }

        @Override
        public void recovered() {
            member.confirmed(watch, instances);
        }

        @Override
        public void failed(RegistryException error) {
            member.failedCalls.incrementAndGet();
        }
    }

    private static final class Drops implements InstanceWatch.Listener {
        private final FleetMember member;
        private int before;

        Drops(FleetMember member) {
            this.member = member;
        }

        @Override
        public void changed(List<Instance> instances) {
            if (instances.size() < before) {
                member.drops.incrementAndGet();
            }
            before = instances.size();
        }
    }
}
