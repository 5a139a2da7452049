// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** YAML folds an item whose dash is indented too far into the item before it. */
final class IndentedListTest {

    private static List<String> warnings(String key, String items) {
        String taxonomy = "ontology: https://shop.example/ns\nconcepts:\n  payment:\n    " + key + ":\n" + items;
        return new OntologyReader().read(taxonomy.getBytes(UTF_8)).ontology().warnings();
    }

    @ParameterizedTest
    @ValueSource(strings = {"services", "tags", "synonyms"})
    void dashThatIsIndentedTooFarGetsAWarning(String key) {
        assertThat(warnings(key, "      - wallets\n        - gift cards\n      - iban\n"))
                .singleElement()
                .asString()
                .contains("line 5", "'wallets - gift cards' is read as one item", "indent");
    }

    @Test
    void dashWithinALineOrWithinQuotesGetsNone() {
        assertThat(warnings("synonyms", "      - pay - online\n      - \"pay\n        - later\"\n"))
                .isEmpty();
    }
}
