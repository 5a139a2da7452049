// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.NotReady;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.server.cluster.write.WriteResult;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes whose coordinator or primary has missed something. Each test checks the nodes as soon as the call returns. */
@Tag("extended")
final class WriteRacesTest {

    private static final Duration HOUR = Duration.ofHours(1);

    private final PlacedInstance cards = new PlacedInstance();
    private final SimulatedCluster cluster = cards.cluster;
    private final String tag = cards.tagOf("n3");

    private void registerUnseenByFirstHome(long generation) {
        cards.cut("n1", "n0");
        cards.register("n1", generation, tag);
        assertThat(cards.generationAt("n0")).isLessThan(generation);
        assertThat(cards.posts("n3", tag)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"n0", "n1"})
    void homePostsAnInheritedTagBeforeItHearsOfTheOwnersDeath(String home) {
        String inherited = cards.tagOf("n3", home);
        cards.takeForDead("n3", "n4");

        cards.register("n4", 1, inherited);

        assertThat(cards.posts(home, inherited)).isTrue();
    }

    @Test
    void nodeThatBecomesAnOwnerDuringAWriteReceivesIt() {
        String inherited = cards.tagOf("n3", "n4");
        cluster.lateAt.put("n1", Duration.ofMillis(50));
        var write = cards.begin("n0", cards.command(RegisterMode.REPLACE, HOUR, inherited));

        cards.takeForDead("n3", "n0", "n4");
        cards.await(write);

        assertThat(cards.posts("n4", inherited)).isTrue();
    }

    @Test
    void replacementRemovesATagThatThePrimaryNeverSaw() {
        registerUnseenByFirstHome(1);

        cards.register("n0", 2);

        assertThat(cards.posts("n3", tag)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deregistrationRemovesAGenerationThatThePrimaryNeverSaw(boolean knowsAnEarlierOne) {
        if (knowsAnEarlierOne) {
            cards.register("n0", 1);
        }
        registerUnseenByFirstHome(2);

        cards.deregister("n0");

        assertThat(cluster.nodes.keySet()).allMatch(node -> cards.generationAt(node) == 0);
    }

    @Test
    void staleWriteThatThePrimaryAcceptedIsRolledBack() {
        String refused = cards.tagOf("n4");
        registerUnseenByFirstHome(9);

        assertThatThrownBy(() -> cards.register("n0", 5, refused)).hasCauseInstanceOf(StaleGeneration.class);

        assertThat(cards.posts("n4", refused)).isFalse();
        assertThat(cards.generationAt("n0")).isEqualTo(9);
    }

    @ParameterizedTest
    @ValueSource(strings = {"n0", "n2"})
    void writeWithoutAGenerationReplacesOneFromAFasterClock(String primary) {
        long ahead = cluster.now().epochMillis() + 60_000;
        registerUnseenByFirstHome(ahead);

        WriteResult result = cards.await(cards.begin(primary, cards.command(RegisterMode.REPLACE, HOUR)));

        assertThat(result.generation()).isGreaterThan(ahead);
        assertThat(cards.posts("n3", tag)).isFalse();
    }

    @Test
    void overlappingAdditionsAtTwoHomesKeepBothTags() {
        String other = cards.tagOf("n4");
        cards.register("n0", 1);
        cluster.lateAt.put("n2", Duration.ofMillis(100));

        var first = cards.begin("n1", cards.command(RegisterMode.ADD, HOUR, tag));
        cluster.run(Duration.ofMillis(20));
        cards.await(cards.begin("n2", cards.command(RegisterMode.ADD, HOUR, other)));
        cards.await(first);

        assertThat(cards.posts("n3", tag)).isTrue();
        assertThat(cards.posts("n4", other)).isTrue();
    }

    @Test
    void additionThatALaterOneOvertakesDoesNotCountASilentHome() {
        cards.register("n0", 1);
        cards.cut("n0", "n2");
        cluster.lateAt.put("n1", Duration.ofMillis(100));
        var overtaken = cards.begin("n0", cards.command(RegisterMode.ADD, HOUR, tag));
        cluster.run(Duration.ofMillis(20));
        cluster.lateAt.clear();

        cards.await(cards.begin("n0", cards.command(RegisterMode.ADD, HOUR, cards.tagOf("n4"))));

        assertThat(cards.await(overtaken).copiesMade()).isEqualTo(2);
    }

    @Test
    void onlyHomesCountAsCopiesAndTowardsTheQuorumOfADeregistration() {
        assertThat(cards.register("n0", 1, tag)).isEqualTo(new WriteResult(1, HOUR, 3, 3));
        cards.cut("n0", "n1", "n2");

        assertThat(cards.register("n0", 2, tag)).isEqualTo(new WriteResult(2, HOUR, 1, 3));
        assertThatThrownBy(() -> cards.deregister("n0")).hasMessageContaining("only 1 of 3 homes");
    }

    @Test
    void nodeThatMissedAPersistentRegistrationDeletesItOnlyWithAMajority() {
        String atHome = cards.tagOf("n0");
        cards.cut("n1", "n4");
        cards.registerPersistent("n1", atHome);
        assertThat(cards.node("n4").context().local().findPersistent(cards.id)).isEmpty();
        cards.cut("n4", "n1", "n2", "n3");

        assertThatThrownBy(() -> cards.deregister("n4")).hasCauseInstanceOf(NotReady.class);
        assertThat(cards.posts("n0", atHome)).isTrue();

        cards.heal();
        cards.deregister("n4");
        assertThat(cards.posts("n0", atHome)).isFalse();
    }
}
