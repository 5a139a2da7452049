// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.StoreKeys;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A service may regain its recent size and no more, and invented names take bounded memory. */
class ShrunkServicesTest {

    private static final Namespace STAGING = new Namespace("staging");

    private double roomLeft = 1;
    private final ShrunkServices shrunk = new ShrunkServices(10, () -> roomLeft);

    private void add(Namespace namespace, String service, long amount) {
        shrunk.add(
                StoreKeys.stored(namespace, Instance.of(new ServiceName(service), HostPort.parse("10.0.0.1:80"))),
                amount);
    }

    private boolean mayRegain(Namespace namespace, String service) {
        return shrunk.mayRegain(namespace, new ServiceName(service), 1);
    }

    @Test
    void sizeIsForgottenAfterAWholePeriodDespiteChurn() {
        add(STAGING, "cards", -1_000);
        shrunk.age();
        assertThat(mayRegain(STAGING, "cards")).isTrue();
        add(STAGING, "cards", -100);
        add(STAGING, "cards", 100);
        shrunk.age();

        assertThat(mayRegain(STAGING, "cards")).isFalse();
    }

    @Test
    void concurrentWritesDoNotRaiseTheSize() {
        add(STAGING, "leak", -100);
        assertThat(mayRegain(STAGING, "leak")).isTrue();
        add(STAGING, "leak", 100);
        add(STAGING, "leak", 100);

        add(STAGING, "leak", -100);

        assertThat(mayRegain(STAGING, "leak")).isFalse();
    }

    @Test
    void serviceLeavesAnEighthOfTheFullestNodesRoomAndTheNextOneHalfOfThat() {
        add(STAGING, "large", -1_000);
        add(STAGING, "cards", -100);
        ServiceName large = new ServiceName("large");
        ServiceName cards = new ServiceName("cards");

        assertThat(shrunk.mayRegain(STAGING, large, 1)).isTrue();
        assertThat(shrunk.mayRegain(STAGING, large, 0.13)).isTrue();
        assertThat(shrunk.mayRegain(STAGING, large, 0.12)).isFalse();
        assertThat(shrunk.mayRegain(STAGING, cards, 0.12)).isTrue();
        assertThat(shrunk.mayRegain(STAGING, cards, 0.07)).isTrue();
        assertThat(shrunk.mayRegain(STAGING, cards, 0.05)).isFalse();
    }

    @Test
    void serviceTakesBackAllThatItHasFreedOnANodeWithoutRoom() {
        roomLeft = 0;
        add(STAGING, "cards", -100);
        roomLeft = 0.2;
        assertThat(mayRegain(STAGING, "cards")).isTrue();
        add(STAGING, "cards", 90);
        roomLeft = 0.02;

        assertThat(mayRegain(STAGING, "cards")).isTrue();
    }

    @Test
    void inventedNamesDisplaceOnlyThoseOfTheirNamespace() {
        add(Namespace.DEFAULT, "cards", -100);

        IntStream.range(0, 1_000).forEach(number -> add(STAGING, "s" + number, -100));

        assertThat(mayRegain(Namespace.DEFAULT, "cards")).isTrue();
        assertThat(IntStream.range(0, 1_000).filter(number -> mayRegain(STAGING, "s" + number)))
                .hasSize(9);
    }
}
