// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.ServiceName;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Two test classes inherit one extension, and share an application as they would share Spring's cached context. */
@Tag("slow")
class SharedNodeIT {

    private static @Nullable RegistryClient application;

    abstract static class Base {

        @RegisterExtension
        static final TagbahnExtension tagbahn = new TagbahnExtension();

        @BeforeAll
        static void prepare() {
            if (application == null) {
                application = RegistryClient.connect(tagbahn.address());
                application.register("checkout", "127.0.0.1:9000");
            }
            tagbahn.client().register("catalog", "127.0.0.1:9004");
        }

        @RepeatedTest(2)
        void seesTheApplicationAndItsOwnRegistrationsOnly() {
            RegistryClient client = tagbahn.client();
            assertThat(client.inventory().all(InstanceSelector.ALL))
                    .extracting(listed -> listed.instance().serviceName().toString())
                    .containsExactlyInAnyOrder("checkout", "catalog");

            var cards = client.register("cards", "127.0.0.1:9001");
            assertThat(client.discover("cards").instances())
                    .extracting(Instance::weight)
                    .containsExactly(Instance.WEIGHT_DEFAULT);
            client.setWeight(cards.id(), OptionalInt.of(5), Optional.empty());
            client.setStatus(cards.id(), InstanceStatus.OUT_OF_SERVICE);
            client.registerPersistent(
                    Instance.of(new ServiceName("orders-db"), HostPort.parse("127.0.0.1:5432")), List.of());
        }
    }

    @Nested
    class First extends Base {}

    @Nested
    class Second extends Base {}

    @AfterAll
    static void stopApplication() {
        if (application != null) {
            application.close();
            application = null;
        }
    }

    @Test
    void extensionThatIsUsedAgainKeepsItsAddresses() {
        TagbahnExtension extension = new TagbahnExtension();
        try {
            extension.start();
            String addresses = extension.address() + extension.httpUri();
            extension.close();

            extension.start();

            assertThat(extension.address() + extension.httpUri()).isEqualTo(addresses);
        } finally {
            extension.close();
        }
    }
}
