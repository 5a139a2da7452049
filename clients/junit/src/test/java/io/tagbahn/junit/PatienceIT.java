// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PatienceIT {

    @Test
    void clientWaitsAMinuteButStillReportsAnOutage() {
        List<Duration> timeouts = new ArrayList<>();
        try (TagbahnExtension tagbahn = new TagbahnExtension().withClient(config -> {
            timeouts.addAll(List.of(
                    config.call().readTimeout(),
                    config.call().writeTimeout(),
                    config.lease().closeTimeout(),
                    config.inference().callTimeout(),
                    config.inference().timeout()));
            return config;
        })) {
            tagbahn.start();
            tagbahn.client().register("cards", "127.0.0.1:9001");
            tagbahn.stop();

            assertThat(timeouts).containsOnly(Duration.ofMinutes(1));
            assertThatThrownBy(() -> tagbahn.client().discover("wallet")).isInstanceOf(RegistryException.class);
        }
    }

    @Test
    void ownAdmissionSettingDoesNotConflictWithTheLongDelays() {
        try (TagbahnExtension tagbahn = new TagbahnExtension().withSetting("admission.critical-delay-max", "30s")) {
            tagbahn.start();

            assertThat(tagbahn.client().status().ready()).isTrue();
        }
    }

    @Test
    void quotasStillApply() {
        try (TagbahnExtension tagbahn = new TagbahnExtension()
                .withSetting("quota.calls-per-second", "1")
                .withSetting("quota.burst", "5")
                .withClient(config -> config.withCall(config.call().withAttemptsMax(1)))) {
            tagbahn.start();

            assertThatThrownBy(() -> {
                        for (int i = 0; i < 1_000; i++) {
                            tagbahn.client().ontologies().list();
                        }
                    })
                    .isInstanceOf(Overloaded.class);
        }
    }
}
