// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class RuleTermsTest {

    @Test
    void termsIncludeTheIrisInsideFunctors() {
        String rules = """
                @prefix : <urn:shop:> .
                [(?p :price net(?fee, :EUR)) noValue(?p, :price, net(?fee, :CHF)) -> (?p :price gross(?fee, :USD))]
                """;

        assertThat(Reasoning.rules("my.rules", rules.getBytes(StandardCharsets.UTF_8))
                        .setup()
                        .ruleTerms())
                .containsExactlyInAnyOrder("urn:shop:price", "urn:shop:EUR", "urn:shop:CHF", "urn:shop:USD");
    }
}
