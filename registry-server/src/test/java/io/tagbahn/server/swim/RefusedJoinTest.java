// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.server.protocol.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A starting node whose seed answers but refuses it. */
final class RefusedJoinTest {

    private static final String SEED = "seed:21300";
    private static final HostPort SEED_GOSSIP = MemberTableTest.node("seed", 2).gossip();

    private final List<Effect> effects = new ArrayList<>();
    private long nowNanos;
    private Refusal.Kind kind = Refusal.Kind.UNAVAILABLE;

    private static SwimMachine start(NodeRecord node, List<HostPort> remembered) {
        SwimMachine machine = new SwimMachine(
                SwimConfig.defaults("c"),
                node,
                1,
                Optional.empty(),
                List.of(SEED),
                remembered,
                new SplittableRandom(1),
                0);
        machine.start(0);
        return machine;
    }

    private static SwimMachine start(HostPort... remembered) {
        return start(MemberTableTest.node("self", 1), List.of(remembered));
    }

    /** Lets time pass, while these addresses refuse every attempt. */
    private void run(SwimMachine machine, int seconds, String... refusing) {
        long endNanos = nowNanos + TimeUnit.SECONDS.toNanos(seconds);
        while (machine.nextTickNanos() <= endNanos) {
            nowNanos = Math.max(nowNanos, machine.nextTickNanos());
            List<Effect> ticked = machine.tick(nowNanos);
            effects.addAll(ticked);
            if (ticked.stream().anyMatch(Effect.ResolveSeeds.class::isInstance)) {
                List.of(refusing)
                        .forEach(address -> effects.addAll(
                                machine.refusedBy(new Refusal(address, kind, false, "refused"), nowNanos)));
            }
        }
        nowNanos = endNanos;
    }

    @Test
    void newNodeStartsAloneOnlyAfterTheSeedHasFallenSilent() {
        SwimMachine machine = start();

        run(machine, 600, SEED);
        run(machine, 25);
        assertThat(effects).noneMatch(Effect.Joined.class::isInstance).noneMatch(Effect.JoinFailed.class::isInstance);

        run(machine, 10);
        assertThat(effects).contains(new Effect.Joined(true));
    }

    @Test
    void seedThatAcceptsAtLastIsContacted() {
        SwimMachine machine = start();
        run(machine, 60, SEED);

        effects.addAll(machine.seedsResolved(Map.of(SEED, SEED_GOSSIP), nowNanos));
        run(machine, 5);

        assertThat(effects)
                .noneMatch(Effect.Joined.class::isInstance)
                .anyMatch(effect -> effect instanceof Effect.OpenStream stream
                        && stream.to().equals(SEED_GOSSIP));
    }

    @Test
    void refusedNodesFormNoClusterWithEachOther() {
        SwimMachine machine = start();
        NodeRecord other = MemberTableTest.node("other", 3);
        SwimMachine joiner = start(other, List.of());
        HostPort address = MemberTableTest.node("self", 1).gossip();
        joiner.seedsResolved(Map.of(SEED, address), 0);

        for (Effect effect : joiner.tick(0)) {
            if (effect instanceof Effect.OpenStream stream) {
                effects.addAll(machine.accept(other.gossip(), stream.message(), 0));
            }
        }
        assertThat(machine.liveMembers()).isEqualTo(2);
        run(machine, 120, SEED);

        assertThat(effects)
                .noneMatch(effect -> effect instanceof Effect.Joined || effect instanceof Effect.PersistPeers);
    }

    @Test
    void nodeWhoseKeysAreRefusedGivesUpAfterAMinute() {
        kind = Refusal.Kind.CREDENTIALS;
        SwimMachine machine = start();

        run(machine, 59, SEED);
        assertThat(effects).noneMatch(Effect.JoinFailed.class::isInstance);

        run(machine, 5, SEED);
        assertThat(effects).contains(new Effect.JoinFailed("refused")).noneMatch(Effect.Joined.class::isInstance);
    }

    @Test
    void formerMemberIsNotDelayed() {
        run(start(SEED_GOSSIP), 30, SEED, SEED_GOSSIP.toString());

        assertThat(effects).contains(new Effect.Joined(true));
    }
}
