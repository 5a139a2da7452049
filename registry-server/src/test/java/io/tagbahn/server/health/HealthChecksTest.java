// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.HealthProbe;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.protocol.CheckResponse;
import io.tagbahn.server.protocol.CheckResult;
import io.tagbahn.server.protocol.CheckStatus;
import io.tagbahn.server.protocol.HealthVerdict;
import io.tagbahn.server.protocol.NamedCheck;
import io.tagbahn.server.protocol.ProbeOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** How one node handles probe results, step by step. */
class HealthChecksTest {

    private static final long SECOND = 1_000_000_000;
    private static final ProbeResult FAILED = ProbeResult.unreachable("no");
    private static final List<CheckResponse.Outcome> NOBODY = List.of();

    private HealthChecks checks = checks(NodeConfig.defaults().health().terms());
    private final List<HealthChecks.Subject> added = new ArrayList<>();
    private HealthVerdict explained = HealthVerdict.NONE;
    private long now;
    private int port = 1_000;

    private static HealthChecks checks(HealthLimits terms) {
        return new HealthChecks(terms, new SplittableRandom(7), 0);
    }

    private Instance instance(int up, int down) {
        HealthCheck check = HealthCheck.of(new HealthProbe.Tcp())
                .every(Duration.ofSeconds(10))
                .withTimes(up, down);
        return Instance.of(new ServiceName("s"), HostPort.parse("10.0.0.1:" + port++))
                .withCheck(check);
    }

    private void watch(HealthCheck check, Optional<Duration> interval, int warnAfter) {
        ProbeOptions options =
                new ProbeOptions(Optional.empty(), interval, Optional.empty(), "", false, false, warnAfter);
        Instance target = new NamedCheck.Probed(80, check, options).target(instance(1, 1));
        checks.watch(List.of(new HealthChecks.Subject(target, "named", HealthVerdict.NONE)), now);
    }

    @Test
    void aNamedCheckKeepsAnIntervalAboveAnHour() {
        watch(HealthCheck.of(new HealthProbe.Tcp()).every(Duration.ofHours(1)), Optional.of(Duration.ofHours(6)), 0);
        int probes = 0;
        for (; now < Duration.ofHours(60).toNanos(); now += 600 * SECOND) {
            for (HealthEffect effect : checks.tick(now)) {
                checks.onProbeResult((HealthEffect.Probe) effect, ProbeResult.PASSED, now);
                probes++;
            }
        }
        assertThat(probes).isBetween(9, 11);
    }

    @Test
    void aNamedCheckWarnsAndRecoversAtItsThresholds() {
        watch(HealthCheck.of(new HealthProbe.Tcp()).withTimes(2, 4), Optional.empty(), 2);
        CheckResult result = new CheckResult("named", CheckStatus.PASSING, "", 0);
        StringBuilder statuses = new StringBuilder();
        for (char outcome : "-+--+-++----".toCharArray()) {
            now += 11 * SECOND;
            HealthEffect.Probe probe = (HealthEffect.Probe) checks.tick(now).get(0);
            ProbeResult found = outcome == '+' ? ProbeResult.PASSED : ProbeResult.failed("no");
            for (HealthEffect effect : checks.onProbeResult(probe, found, now)) {
                if (effect instanceof HealthEffect.Explain explain) {
                    result = NamedProbes.result(result, false, explain.reason(), now);
                    checks.onExplained(explain, new HealthVerdict(false, explain.reason(), now));
                } else if (effect instanceof HealthEffect.Confirm confirm) {
                    var declare = (HealthEffect.Declare)
                            checks.onConfirmation(confirm, NOBODY, now).get(0);
                    result = NamedProbes.result(result, declare.failing(), declare.reason(), now);
                }
            }
            statuses.append(result.status().text().charAt(0));
        }
        assertThat(statuses).hasToString("pppwwwwppwwc");
    }

    private List<Instance> watch(int count, int up, int down) {
        List<Instance> instances = new ArrayList<>();
        List<HealthChecks.Subject> subjects = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            instances.add(instance(up, down));
            subjects.add(new HealthChecks.Subject(instances.get(i), HealthVerdict.NONE));
        }
        checks.watch(subjects, now);
        return instances;
    }

    /** Checks every instance once with the same result and returns the effects. */
    private List<HealthEffect> round(ProbeResult finding) {
        List<HealthEffect> effects = new ArrayList<>();
        long endNanos = now + 11 * SECOND;
        TreeMap<String, Boolean> seen = new TreeMap<>();
        while (now < endNanos) {
            for (HealthEffect effect : checks.tick(now)) {
                HealthEffect.Probe probe = (HealthEffect.Probe) effect;
                boolean first = seen.put(probe.instance().id().value(), true) == null;
                effects.addAll(probed(probe, first ? finding : ProbeResult.unknown("not this time")));
            }
            now += SECOND / 10;
        }
        return effects;
    }

    /** Reports a result and stores the new reason, if any. Returns the other effects. */
    private List<HealthEffect> probed(HealthEffect.Probe probe, ProbeResult result) {
        List<HealthEffect> others = new ArrayList<>();
        for (HealthEffect effect : checks.onProbeResult(probe, result, now)) {
            if (effect instanceof HealthEffect.Explain explain) {
                HealthVerdict before = explain.verdict();
                explained = new HealthVerdict(before.failing(), explain.reason(), before.version() + 1);
                checks.onExplained(explain, explained);
            } else {
                others.add(effect);
            }
        }
        return others;
    }

    private List<HealthEffect> answer(HealthEffect ask, List<CheckResponse.Outcome> outcomes) {
        return checks.onConfirmation((HealthEffect.Confirm) ask, outcomes, now);
    }

    private void keep(HealthEffect effect, long version) {
        HealthEffect.Declare declare = (HealthEffect.Declare) effect;
        checks.onDeclared(declare, new HealthVerdict(declare.failing(), declare.reason(), version), now);
    }

    /** Adds checked instances. Each timeout equals the interval. */
    private List<Instance> add(int count, int intervalSeconds) {
        Duration interval = Duration.ofSeconds(intervalSeconds);
        HealthCheck check =
                HealthCheck.of(new HealthProbe.Tcp()).every(interval).withTimeout(interval);
        List<Instance> instances = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            instances.add(instance(1, 1).withCheck(check));
            added.add(new HealthChecks.Subject(instances.get(i), HealthVerdict.NONE));
        }
        checks.watch(added, now);
        return instances;
    }

    /** Advances time while no other home responds. Returns the instances marked unhealthy. */
    private List<Instance> runAlone(int seconds, Function<Instance, ProbeResult> findings) {
        List<Instance> out = new ArrayList<>();
        for (long endNanos = now + seconds * SECOND; now < endNanos; now += SECOND / 10) {
            for (HealthEffect probe : checks.tick(now)) {
                out.addAll(foundAlone(probe, findings.apply(probe.instance())));
            }
        }
        return out;
    }

    private List<Instance> foundAlone(HealthEffect probe, ProbeResult finding) {
        List<Instance> out = new ArrayList<>();
        for (HealthEffect ask : probed((HealthEffect.Probe) probe, finding)) {
            for (HealthEffect declare : answer(ask, NOBODY)) {
                keep(declare, now);
                out.add(declare.instance());
            }
        }
        return out;
    }

    private static Function<Instance, ProbeResult> failing(List<Instance> instances) {
        return instance -> instances.contains(instance) ? FAILED : ProbeResult.PASSED;
    }

    @Test
    void instanceFailsAfterConsecutiveFailuresAndConfirmation() {
        Instance instance = watch(1, 2, 3).get(0);
        assertThat(round(FAILED)).isEmpty();
        assertThat(round(FAILED)).isEmpty();
        assertThat(round(ProbeResult.PASSED)).isEmpty();
        assertThat(round(FAILED)).isEmpty();
        assertThat(round(FAILED)).isEmpty();
        List<HealthEffect> asked = round(FAILED);
        assertThat(asked).singleElement().isInstanceOf(HealthEffect.Confirm.class);

        assertThat(answer(asked.get(0), List.of(CheckResponse.Outcome.FAILED)))
                .containsExactly(new HealthEffect.Declare(instance, CheckKey.OWN, true, "no"));
    }

    @Test
    void instanceThatAnotherHomeReachesStaysHealthyAndIsConfirmedAgain() {
        watch(1, 1, 1);
        List<HealthEffect> asked = round(FAILED);
        assertThat(answer(asked.get(0), List.of(CheckResponse.Outcome.PASSED))).isEmpty();
        assertThat(round(FAILED)).singleElement().isInstanceOf(HealthEffect.Confirm.class);
        assertThat(checks.stats().heldByOthers()).isEqualTo(1);
    }

    @Test
    void confirmationAfterRecoveryIsIgnored() {
        watch(1, 1, 1);
        List<HealthEffect> asked = round(FAILED);
        round(ProbeResult.PASSED);
        assertThat(answer(asked.get(0), List.of(CheckResponse.Outcome.FAILED))).isEmpty();
    }

    @Test
    void failingInstanceRecoversAfterConsecutivePasses() {
        Instance instance = watch(1, 2, 1).get(0);
        keep(answer(round(FAILED).get(0), List.of(CheckResponse.Outcome.FAILED)).get(0), 5);
        assertThat(checks.stats().failing()).isEqualTo(1);
        assertThat(round(FAILED)).as("nothing new").isEmpty();
        assertThat(round(ProbeResult.PASSED)).isEmpty();
        assertThat(round(FAILED)).isEmpty();
        assertThat(round(ProbeResult.PASSED)).isEmpty();
        assertThat(round(ProbeResult.unknown("busy"))).as("says nothing").isEmpty();
        List<HealthEffect> works = round(ProbeResult.PASSED);
        assertThat(works).containsExactly(new HealthEffect.Declare(instance, CheckKey.OWN, false, ""));
        keep(works.get(0), 6);
        assertThat(checks.stats().failing()).isZero();
    }

    @Test
    void localResultSufficesAfterAnIntervalWithoutConfirmation() {
        watch(1, 1, 1);
        now = 10 * SECOND;
        HealthEffect.Probe probe = (HealthEffect.Probe) checks.tick(now).get(0);
        HealthEffect ask = probed(probe, FAILED).get(0);
        now += 9 * SECOND;
        assertThat(answer(ask, NOBODY)).as("within the interval").isEmpty();
        now += 2 * SECOND;
        probe = (HealthEffect.Probe) checks.tick(now).get(0);
        ask = probed(probe, FAILED).get(0);
        assertThat(answer(ask, NOBODY)).as("after it").hasSize(1);
    }

    @Test
    void unconfirmedMassFailureIsTreatedAsALocalFault() {
        watch(8, 1, 2);
        round(ProbeResult.PASSED);
        round(FAILED);
        List<HealthEffect> asked = round(FAILED);
        assertThat(asked).hasSize(8).allSatisfy(ask -> {
            assertThat(((HealthEffect.Confirm) ask).everyone()).isTrue();
            assertThat(answer(ask, NOBODY)).isEmpty();
        });
        assertThat(checks.stats().heldByWave()).isEqualTo(8);
        List<HealthEffect> again = round(FAILED);
        assertThat(again)
                .hasSize(8)
                .allSatisfy(ask -> assertThat(
                                answer(ask, List.of(CheckResponse.Outcome.FAILED, CheckResponse.Outcome.PASSED)))
                        .as("one that reaches it is enough")
                        .isEmpty());
        assertThat(round(FAILED))
                .hasSize(8)
                .allSatisfy(ask -> assertThat(
                                answer(ask, List.of(CheckResponse.Outcome.FAILED, CheckResponse.Outcome.UNKNOWN)))
                        .as("others agree")
                        .isNotEmpty());
    }

    @Test
    void instancesThatRespondWithErrorsAreRemovedHoweverMany() {
        List<Instance> all = add(50, 1);
        assertThat(runAlone(4, instance -> ProbeResult.failed("HTTP 503"))).hasSameElementsAs(all);
        assertThat(checks.stats().heldByWave()).isZero();
    }

    @Test
    void errorResponsesProveTheNetworkForUnreachableInstancesToo() {
        List<Instance> silent = add(5, 1);
        add(20, 1);
        assertThat(runAlone(5, instance -> silent.contains(instance) ? FAILED : ProbeResult.failed("HTTP 503")))
                .hasSize(25);
    }

    @Test
    void resultFollowsTheProbesWhileTheInstanceStaysInService() {
        checks.watch(List.of(new HealthChecks.Subject(instance(2, 3), HealthVerdict.initial(false, 1))), now);
        assertThat(round(ProbeResult.PASSED)).isEmpty();
        assertThat(explained.result()).isEqualTo(HealthVerdict.Result.PASSING);
        assertThat(round(FAILED)).isEmpty();
        assertThat(explained.result()).isEqualTo(HealthVerdict.Result.FAILING);
        round(ProbeResult.PASSED);
        for (int i = 0; i < 3; i++) {
            assertThat(round(ProbeResult.unknown("busy"))).isEmpty();
        }
        assertThat(explained).isEqualTo(new HealthVerdict(false, "not checked: busy", 5));
    }

    @Test
    void hiddenInstanceIsProbedAtOnceAndNeedsOnePass() {
        Instance instance = instance(5, 1);
        checks.watch(List.of(new HealthChecks.Subject(instance, HealthVerdict.initial(true, 1))), now);
        assertThat(probed((HealthEffect.Probe) checks.tick(now).get(0), ProbeResult.notAllowed("denied")))
                .isEmpty();
        assertThat(round(FAILED)).isEmpty();
        assertThat(explained).isEqualTo(new HealthVerdict(true, "not passed yet: no", 3));
        assertThat(explained.awaitsFirstPass()).isTrue();
        assertThat(round(ProbeResult.PASSED))
                .containsExactly(new HealthEffect.Declare(instance, CheckKey.OWN, false, ""));
    }

    @Test
    void fewFailuresAreNotAMassFailure() {
        watch(4, 1, 2);
        assertThat(round(FAILED)).isEmpty();
        assertThat(round(FAILED)).hasSize(4).allSatisfy(ask -> {
            assertThat(((HealthEffect.Confirm) ask).everyone()).isFalse();
            assertThat(answer(ask, NOBODY)).isNotEmpty();
        });
    }

    @Test
    void recentlyFailedInstancesCountTowardsAMassFailure() {
        watch(8, 1, 1);
        List<HealthEffect> asked = round(FAILED);
        for (int i = 0; i < 4; i++) {
            keep(answer(asked.get(i), List.of(CheckResponse.Outcome.FAILED)).get(0), 1);
        }
        asked.subList(4, 8).forEach(ask -> assertThat(answer(ask, NOBODY)).isEmpty());
        assertThat(answer(round(FAILED).get(0), NOBODY)).isEmpty();
    }

    @Test
    void uncheckedInstancesDoNotEndAMassFailure() {
        add(8, 1);
        assertThat(runAlone(10, instance -> FAILED)).isEmpty();
        add(30, 10);
        assertThat(runAlone(200, instance -> FAILED)).isEmpty();
    }

    @Test
    void earlierPassesDoNotHideAMassFailure() {
        add(20, 1);
        add(100, 60);
        runAlone(70, instance -> ProbeResult.PASSED);
        assertThat(runAlone(200, instance -> FAILED)).isEmpty();
    }

    @Test
    void skippedChecksDoNotHideAMassFailure() {
        List<Instance> reached = add(6, 1);
        List<Instance> barred = add(10, 1);
        add(10, 1);
        Function<Instance, ProbeResult> others = instance ->
                barred.contains(instance) ? ProbeResult.notAllowed("denied") : ProbeResult.unknown("no name");
        assertThat(runAlone(100, instance -> reached.contains(instance) ? FAILED : others.apply(instance)))
                .isEmpty();
    }

    @Test
    void failuresAmongMorePassesAreNotAMassFailure() {
        List<Instance> broken = add(10, 10);
        add(30, 10);
        assertThat(runAlone(35, failing(broken))).hasSameElementsAs(broken);
    }

    @Test
    void massFailureGuardLastsAMinuteIfOtherChecksPass() {
        List<Instance> broken = add(20, 1);
        List<Instance> working = add(5, 1);
        assertThat(runAlone(59, failing(broken))).isEmpty();
        assertThat(runAlone(6, failing(broken))).hasSameElementsAs(broken);

        broken.add(working.get(0));
        assertThat(runAlone(65, failing(broken))).containsExactly(working.get(0));
    }

    @Test
    void checkInFlightDuringNetworkRecoveryFailsNoInstance() {
        Instance slowest = add(1, 10).get(0);
        add(8, 1);
        runAlone(100, instance -> FAILED);
        List<HealthEffect> underWay = new ArrayList<>();
        for (; underWay.isEmpty(); now += SECOND / 10) {
            for (HealthEffect probe : checks.tick(now)) {
                if (probe.instance().equals(slowest)) {
                    underWay.add(probe);
                } else {
                    foundAlone(probe, FAILED);
                }
            }
        }
        runAlone(5, instance -> ProbeResult.PASSED);
        assertThat(foundAlone(underWay.get(0), FAILED)).isEmpty();
        assertThat(runAlone(20, instance -> ProbeResult.PASSED)).isEmpty();
    }

    @Test
    void previousCheckersVerdictIsAdopted() {
        Instance instance = instance(1, 1);
        checks.watch(List.of(new HealthChecks.Subject(instance, new HealthVerdict(true, "no", 9))), now);
        assertThat(checks.stats().failing()).isEqualTo(1);
        assertThat(round(ProbeResult.PASSED))
                .containsExactly(new HealthEffect.Declare(instance, CheckKey.OWN, false, ""));
    }

    @Test
    void checksAreSpreadOverTheIntervalAndComeOnceInEach() {
        watch(100, 1, 1);
        Integer[] bySecond = new Integer[40];
        Arrays.fill(bySecond, 0);
        for (; now < 40 * SECOND; now += SECOND / 20) {
            for (HealthEffect effect : checks.tick(now)) {
                bySecond[(int) (now / SECOND)]++;
                checks.onProbeResult((HealthEffect.Probe) effect, ProbeResult.PASSED, now);
            }
        }
        assertThat(bySecond).allSatisfy(count -> assertThat(count).isBetween(1, 30));
        assertThat(checks.stats().passed()).isBetween(380L, 420L);
    }

    @Test
    void concurrentChecksAreBounded() {
        checks = checks(new HealthLimits(50, 10, 15));
        watch(60, 1, 1);
        assertThat(checks.stats().watched()).isEqualTo(50);
        assertThat(checks.stats().left()).isEqualTo(10);
        runAlone(20, instance -> ProbeResult.PASSED);
        now += 30 * SECOND;
        List<HealthEffect> begun = new ArrayList<>(checks.tick(now));
        assertThat(begun).as("a second's worth").hasSize(10);
        now += SECOND;
        begun.addAll(checks.tick(now));
        assertThat(begun).as("under way").hasSize(15);
        checks.onProbeResult((HealthEffect.Probe) begun.get(0), ProbeResult.PASSED, now);
        assertThat(checks.tick(now)).hasSize(1);
    }

    @Test
    void unresponsiveInstancesUseAtMostHalfOfTheCheckSlots() {
        checks = checks(new HealthLimits(100, 100, 10));
        List<Instance> working = add(5, 1);
        runAlone(2, instance -> ProbeResult.PASSED);
        List<Instance> silent = add(20, 60);
        List<Instance> timedOut = new ArrayList<>();
        for (int minute = 0; minute < 6; minute++) {
            long passedBefore = checks.stats().passed();
            List<HealthEffect> hanging = new ArrayList<>();
            for (long endNanos = now + 60 * SECOND; now < endNanos; now += SECOND / 10) {
                for (HealthEffect probe : checks.tick(now)) {
                    if (working.contains(probe.instance())) {
                        foundAlone(probe, ProbeResult.PASSED);
                    } else {
                        hanging.add(probe);
                    }
                }
            }
            assertThat(checks.stats().passed() - passedBefore).isBetween(290L, 310L);
            assertThat(hanging).hasSize(5).allSatisfy(probe -> foundAlone(probe, FAILED));
            hanging.forEach(probe -> timedOut.add(probe.instance()));
        }
        assertThat(timedOut).as("each has its turn").containsAll(silent);

        checks.watch(List.of(), now);
        assertThat(checks.tick(now)).as("those that waited are gone too").isEmpty();
    }

    @Test
    void removedInstanceIsNotCheckedAndLateResultsAreIgnored() {
        watch(1, 1, 1);
        now = 10 * SECOND;
        HealthEffect.Probe probe = (HealthEffect.Probe) checks.tick(now).get(0);
        checks.watch(List.of(), now);
        assertThat(probed(probe, FAILED)).isEmpty();
        now = 100 * SECOND;
        assertThat(checks.tick(now)).isEmpty();
    }

    @Test
    void checkThatOutlastsItsIntervalCountsAndTheNextFollowsIt() {
        watch(1, 1, 1);
        now = 10 * SECOND;
        HealthEffect.Probe probe = (HealthEffect.Probe) checks.tick(now).get(0);
        now += 11 * SECOND;
        assertThat(checks.tick(now)).isEmpty();
        assertThat(probed(probe, FAILED)).singleElement().isInstanceOf(HealthEffect.Confirm.class);
        assertThat(checks.tick(now)).hasSize(1);
    }

    @Test
    void confirmationThatOutlastsAnIntervalCounts() {
        Instance instance = watch(1, 1, 1).get(0);
        HealthEffect ask = round(FAILED).get(0);
        assertThat(round(FAILED)).isEmpty();
        assertThat(round(FAILED)).isEmpty();
        assertThat(answer(ask, List.of(CheckResponse.Outcome.FAILED)))
                .containsExactly(new HealthEffect.Declare(instance, CheckKey.OWN, true, "no"));
    }

    @Test
    void failuresOfUnscheduledInstancesClearInBatchesWithoutEviction() {
        checks = checks(new HealthLimits(1, 10, 1));
        HealthVerdict failing = new HealthVerdict(true, "no", 9);
        HealthChecks.Subject first = new HealthChecks.Subject(instance(1, 1), failing);
        HealthChecks.Subject second = new HealthChecks.Subject(instance(1, 1), failing);
        HealthChecks.Subject third = new HealthChecks.Subject(instance(1, 1), failing);
        assertThat(checks.watch(List.of(first), now)).isEmpty();
        assertThat(checks.watch(List.of(second, third, first), now))
                .containsExactly(new HealthEffect.Declare(
                        second.instance(), CheckKey.OWN, false, "not checked: the node has reached health.instances"));
    }
}
