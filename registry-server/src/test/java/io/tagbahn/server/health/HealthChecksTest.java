// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.HealthProbe;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.peer.Checked;
import io.tagbahn.peer.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What one node makes of what it finds, step by step. */
class HealthChecksTest {

    private static final long SECOND = 1_000_000_000;
    private static final Finding FAILED = Finding.failed("no");
    private static final List<Checked.Outcome> NOBODY = List.of();

    private HealthChecks checks = checks(HealthTerms.defaults());
    private long now;
    private int port = 1_000;

    private static HealthChecks checks(HealthTerms terms) {
        return new HealthChecks(terms, new SplittableRandom(7), 0);
    }

    private Instance instance(int up, int down) {
        HealthCheck check = HealthCheck.of(new HealthProbe.Tcp())
                .every(Duration.ofSeconds(10))
                .withTimes(up, down);
        return Instance.of(new ServiceName("s"), HostPort.parse("10.0.0.1:" + port++))
                .withCheck(check);
    }

    private List<Instance> watch(int count, int up, int down) {
        List<Instance> instances = new ArrayList<>();
        List<HealthChecks.Subject> subjects = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            instances.add(instance(up, down));
            subjects.add(new HealthChecks.Subject(instances.get(i), Verdict.NONE));
        }
        checks.watch(subjects, now);
        return instances;
    }

    /** One check of everything, all with the same finding; what follows of it. */
    private List<HealthEffect> round(Finding finding) {
        List<HealthEffect> effects = new ArrayList<>();
        long endNanos = now + 11 * SECOND;
        TreeMap<String, Boolean> seen = new TreeMap<>();
        while (now < endNanos) {
            for (HealthEffect effect : checks.tick(now)) {
                HealthEffect.Probe probe = (HealthEffect.Probe) effect;
                boolean first = seen.put(probe.instance().id().value(), true) == null;
                effects.addAll(checks.found(probe, first ? finding : Finding.unknown("not this time"), now));
            }
            now += SECOND / 10;
        }
        return effects;
    }

    private List<HealthEffect> answer(HealthEffect ask, List<Checked.Outcome> outcomes) {
        return checks.confirmed((HealthEffect.Ask) ask, outcomes, now);
    }

    private void keep(HealthEffect effect, long version) {
        HealthEffect.Declare declare = (HealthEffect.Declare) effect;
        checks.declared(declare, new Verdict(declare.failing(), declare.reason(), version), now);
    }

    @Test
    void instanceFailsOnceItHasFailedOftenEnoughInARowAndAnotherHomeAgrees() {
        Instance instance = watch(1, 2, 3).get(0);
        assertThat(round(FAILED)).isEmpty();
        assertThat(round(FAILED)).isEmpty();
        assertThat(round(Finding.PASSED)).isEmpty();
        assertThat(round(FAILED)).isEmpty();
        assertThat(round(FAILED)).isEmpty();
        List<HealthEffect> asked = round(FAILED);
        assertThat(asked).singleElement().isInstanceOf(HealthEffect.Ask.class);

        assertThat(answer(asked.get(0), List.of(Checked.Outcome.FAILED)))
                .containsExactly(new HealthEffect.Declare(instance, true, "no"));
    }

    @Test
    void whatAnotherHomeReachesIsNotTakenOutAndAskedForAgain() {
        watch(1, 1, 1);
        List<HealthEffect> asked = round(FAILED);
        assertThat(answer(asked.get(0), List.of(Checked.Outcome.PASSED))).isEmpty();
        assertThat(round(FAILED)).singleElement().isInstanceOf(HealthEffect.Ask.class);
        assertThat(checks.figures().heldByOthers()).isEqualTo(1);
    }

    @Test
    void answerThatComesAfterTheInstanceWorkedAgainIsNotHeeded() {
        watch(1, 1, 1);
        List<HealthEffect> asked = round(FAILED);
        round(Finding.PASSED);
        assertThat(answer(asked.get(0), List.of(Checked.Outcome.FAILED))).isEmpty();
    }

    @Test
    void failingInstanceWorksOnceItHasPassedOftenEnoughInARow() {
        Instance instance = watch(1, 2, 1).get(0);
        keep(answer(round(FAILED).get(0), List.of(Checked.Outcome.FAILED)).get(0), 5);
        assertThat(checks.figures().failing()).isEqualTo(1);
        assertThat(round(FAILED)).as("nothing new").isEmpty();
        assertThat(round(Finding.PASSED)).isEmpty();
        assertThat(round(FAILED)).isEmpty();
        assertThat(round(Finding.PASSED)).isEmpty();
        assertThat(round(Finding.unknown("busy"))).as("says nothing").isEmpty();
        List<HealthEffect> works = round(Finding.PASSED);
        assertThat(works).containsExactly(new HealthEffect.Declare(instance, false, ""));
        keep(works.get(0), 6);
        assertThat(checks.figures().failing()).isZero();
    }

    @Test
    void ownWordIsEnoughAfterAnIntervalWhereNobodyElseCanSay() {
        watch(1, 1, 1);
        now = 10 * SECOND;
        HealthEffect.Probe probe = (HealthEffect.Probe) checks.tick(now).get(0);
        HealthEffect ask = checks.found(probe, FAILED, now).get(0);
        now += 9 * SECOND;
        assertThat(answer(ask, NOBODY)).as("within the interval").isEmpty();
        now += 2 * SECOND;
        probe = (HealthEffect.Probe) checks.tick(now).get(0);
        ask = checks.found(probe, FAILED, now).get(0);
        assertThat(answer(ask, NOBODY)).as("after it").hasSize(1);
    }

    @Test
    void waveThatNobodyElseSeesIsThisNodesOwnFault() {
        watch(8, 1, 2);
        round(Finding.PASSED);
        round(FAILED);
        List<HealthEffect> asked = round(FAILED);
        assertThat(asked).hasSize(8).allSatisfy(ask -> {
            assertThat(((HealthEffect.Ask) ask).everyone()).isTrue();
            assertThat(answer(ask, NOBODY)).isEmpty();
        });
        assertThat(checks.figures().heldByWave()).isEqualTo(8);
        List<HealthEffect> again = round(FAILED);
        assertThat(again)
                .hasSize(8)
                .allSatisfy(ask -> assertThat(answer(ask, List.of(Checked.Outcome.FAILED, Checked.Outcome.PASSED)))
                        .as("one that reaches it is enough")
                        .isEmpty());
        assertThat(round(FAILED))
                .hasSize(8)
                .allSatisfy(ask -> assertThat(answer(ask, List.of(Checked.Outcome.FAILED, Checked.Outcome.UNKNOWN)))
                        .as("others agree")
                        .isNotEmpty());
    }

    @Test
    void fewFailuresAreNoWave() {
        watch(4, 1, 2);
        assertThat(round(FAILED)).isEmpty();
        assertThat(round(FAILED)).hasSize(4).allSatisfy(ask -> {
            assertThat(((HealthEffect.Ask) ask).everyone()).isFalse();
            assertThat(answer(ask, NOBODY)).isNotEmpty();
        });
    }

    @Test
    void instancesThatWereTakenOutLatelyCountForTheWave() {
        watch(8, 1, 1);
        List<HealthEffect> asked = round(FAILED);
        for (int i = 0; i < 4; i++) {
            keep(answer(asked.get(i), List.of(Checked.Outcome.FAILED)).get(0), 1);
        }
        asked.subList(4, 8).forEach(ask -> assertThat(answer(ask, NOBODY)).isEmpty());
        assertThat(answer(round(FAILED).get(0), NOBODY)).isEmpty();
    }

    @Test
    void verdictOfTheNodeBeforeIsTakenOver() {
        Instance instance = instance(1, 1);
        checks.watch(List.of(new HealthChecks.Subject(instance, new Verdict(true, "no", 9))), now);
        assertThat(checks.figures().failing()).isEqualTo(1);
        assertThat(round(Finding.PASSED)).containsExactly(new HealthEffect.Declare(instance, false, ""));
    }

    @Test
    void checksAreSpreadOverTheIntervalAndComeOnceInEach() {
        watch(100, 1, 1);
        Integer[] bySecond = new Integer[40];
        Arrays.fill(bySecond, 0);
        for (; now < 40 * SECOND; now += SECOND / 20) {
            for (HealthEffect effect : checks.tick(now)) {
                bySecond[(int) (now / SECOND)]++;
                checks.found((HealthEffect.Probe) effect, Finding.PASSED, now);
            }
        }
        assertThat(bySecond).allSatisfy(count -> assertThat(count).isBetween(1, 30));
        assertThat(checks.figures().passed()).isBetween(380L, 420L);
    }

    @Test
    void neverMoreAreBegunThanMayBe() {
        checks = checks(new HealthTerms(50, 10, 15));
        watch(60, 1, 1);
        assertThat(checks.figures().watched()).isEqualTo(50);
        assertThat(checks.figures().left()).isEqualTo(10);
        now = 30 * SECOND;
        List<HealthEffect> begun = new ArrayList<>(checks.tick(now));
        assertThat(begun).as("a second's worth").hasSize(10);
        now += SECOND;
        begun.addAll(checks.tick(now));
        assertThat(begun).as("under way").hasSize(15);
        checks.found((HealthEffect.Probe) begun.get(0), Finding.PASSED, now);
        assertThat(checks.tick(now)).hasSize(1);
    }

    @Test
    void instanceThatIsGoneIsCheckedNoMoreAndWhatComesLateIsNotHeeded() {
        watch(1, 1, 1);
        now = 10 * SECOND;
        HealthEffect.Probe probe = (HealthEffect.Probe) checks.tick(now).get(0);
        checks.watch(List.of(), now);
        assertThat(checks.found(probe, FAILED, now)).isEmpty();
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
        assertThat(checks.found(probe, FAILED, now)).singleElement().isInstanceOf(HealthEffect.Ask.class);
        assertThat(checks.tick(now)).hasSize(1);
    }

    @Test
    void answerOfAnotherHomeThatOutlastsAnIntervalCounts() {
        Instance instance = watch(1, 1, 1).get(0);
        HealthEffect ask = round(FAILED).get(0);
        assertThat(round(FAILED)).isEmpty();
        assertThat(round(FAILED)).isEmpty();
        assertThat(answer(ask, List.of(Checked.Outcome.FAILED)))
                .containsExactly(new HealthEffect.Declare(instance, true, "no"));
    }

    @Test
    void failuresOfThoseThatFindNoPlaceEndSomeAtATimeAndNoneLosesItsPlace() {
        checks = checks(new HealthTerms(1, 10, 1));
        Verdict failing = new Verdict(true, "no", 9);
        HealthChecks.Subject first = new HealthChecks.Subject(instance(1, 1), failing);
        HealthChecks.Subject second = new HealthChecks.Subject(instance(1, 1), failing);
        HealthChecks.Subject third = new HealthChecks.Subject(instance(1, 1), failing);
        assertThat(checks.watch(List.of(first), now)).isEmpty();
        assertThat(checks.watch(List.of(second, third, first), now))
                .containsExactly(new HealthEffect.Declare(second.instance(), false, ""));
    }
}
