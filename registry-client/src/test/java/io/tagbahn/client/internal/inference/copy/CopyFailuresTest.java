// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import static io.tagbahn.client.TestShop.FAST_PAYMENT;
import static io.tagbahn.client.TestShop.provider;
import static io.tagbahn.client.TestShop.rules;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.NotFound;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Unauthorized;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CopyFailuresTest {

    private final SimulatedInference client = new SimulatedInference(rules(""));

    @Test
    void eachCauseIsLoggedOnceUntilTheCopyHasRecovered() {
        client.node.register(1, provider("acme", 1));
        client.follow(FAST_PAYMENT);
        Optional<RegistryException> revoked =
                Optional.of(new Unauthorized(Unauthorized.Reason.BAD_TOKEN, "the token is revoked"));

        assertThat(warningsWhile(revoked)).singleElement().asString().contains("the token is revoked");
        assertThat(warningsWhile(Optional.of(new NotFound("no such namespace"))))
                .singleElement()
                .asString()
                .contains("no such namespace");
        assertThat(warningsWhile(revoked)).isEmpty();
        assertThat(warningsWhile(Optional.empty())).isEmpty();
        assertThat(warningsWhile(revoked)).hasSize(1);
    }

    private List<String> warningsWhile(Optional<RegistryException> rejection) {
        client.warnings.clear();
        client.node.rejection = rejection;
        client.timer.run(Duration.ofSeconds(20));
        return client.warnings;
    }
}
