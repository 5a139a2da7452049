// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.HealthProbe;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.protocol.HealthVerdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The health checks of one namespace neither delay nor overrule those of another. */
class NamespaceChecksTest {

    private static final long SECOND = 1_000_000_000;
    private static final Namespace PROD = new Namespace("prod");

    private final List<HealthChecks.Subject> subjects = new ArrayList<>();

    private void add(String namespace, int count) {
        for (int i = 0; i < count; i++) {
            Instance instance = Instance.of(new ServiceName("cards"), HostPort.parse("10.0.0.1:" + (1_000 + i)))
                    .withCheck(HealthCheck.of(new HealthProbe.Tcp())
                            .every(Duration.ofSeconds(1))
                            .withTimes(1, 1));
            subjects.add(
                    new HealthChecks.Subject(StoreKeys.stored(new Namespace(namespace), instance), HealthVerdict.NONE));
        }
    }

    private HealthChecks watched(HealthLimits limits) {
        HealthChecks checks = new HealthChecks(limits, new SplittableRandom(7), 0);
        checks.watch(subjects, 0);
        return checks;
    }

    private static <T> List<T> only(Class<T> kind, List<HealthEffect> effects) {
        return effects.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    private static List<String> probedNamespaces(List<HealthEffect> effects) {
        return only(HealthEffect.Probe.class, effects).stream()
                .map(probe -> StoreKeys.namespace(probe.instance().id()).name())
                .toList();
    }

    @Test
    void namespaceThatCameFirstGivesUpSlotsBeyondItsShare() {
        add("preview", 20);
        HealthChecks checks = watched(new HealthLimits(10, 1_000, 1_000));
        add("prod", 3);
        checks.watch(subjects, 0);

        assertThat(probedNamespaces(checks.tick(SECOND)))
                .hasSize(10)
                .filteredOn("prod"::equals)
                .hasSize(3);
    }

    @Test
    void namespacesTakeTurnsAtTheLimitOfProbes() {
        add("preview", 500);
        HealthChecks checks = watched(new HealthLimits(1_000, 1_000, 4));
        add("prod", 1);
        checks.watch(subjects, SECOND);

        // The second probe of the backlog may have been queued before the first of production.
        List<HealthEffect> started = new ArrayList<>(checks.tick(2 * SECOND));
        only(HealthEffect.Probe.class, started)
                .forEach(probe -> checks.onProbeResult(probe, ProbeResult.unreachable("no"), 2 * SECOND));
        started.addAll(checks.tick(2 * SECOND));

        assertThat(probedNamespaces(started)).hasSize(4).contains("prod");
    }

    @Test
    void massFailureProtectsOnlyItsOwnNamespace() {
        add("preview", 8);
        add("prod", 1);
        HealthChecks checks = watched(new HealthLimits(100, 100, 100));

        Set<Namespace> declared = new HashSet<>();
        for (long now = 0; now < 10 * SECOND; now += SECOND / 10) {
            for (HealthEffect.Probe probe : only(HealthEffect.Probe.class, checks.tick(now))) {
                for (HealthEffect.Confirm confirm : only(
                        HealthEffect.Confirm.class, checks.onProbeResult(probe, ProbeResult.unreachable("no"), now))) {
                    only(HealthEffect.Declare.class, checks.onConfirmation(confirm, List.of(), now))
                            .forEach(declare -> declared.add(
                                    StoreKeys.namespace(declare.instance().id())));
                }
            }
        }

        assertThat(declared).containsExactly(PROD);
    }
}
