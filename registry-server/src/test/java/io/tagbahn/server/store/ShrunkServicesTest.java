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

    private final ShrunkServices shrunk = new ShrunkServices(10);

    private void add(Namespace namespace, String service, long amount) {
        shrunk.add(
                StoreKeys.stored(namespace, Instance.of(new ServiceName(service), HostPort.parse("10.0.0.1:80"))),
                amount);
    }

    private boolean mayRegain(Namespace namespace, String service) {
        return shrunk.mayRegain(namespace, new ServiceName(service));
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
    void inventedNamesDisplaceOnlyThoseOfTheirNamespace() {
        add(Namespace.DEFAULT, "cards", -100);

        IntStream.range(0, 1_000).forEach(number -> add(STAGING, "s" + number, -100));

        assertThat(mayRegain(Namespace.DEFAULT, "cards")).isTrue();
        assertThat(IntStream.range(0, 1_000).filter(number -> mayRegain(STAGING, "s" + number)))
                .hasSize(9);
    }
}
