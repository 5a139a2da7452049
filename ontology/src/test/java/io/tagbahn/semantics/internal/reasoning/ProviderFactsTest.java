// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.OntologyScope;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.rules.PredicateSet;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The facts that explain why a host is selected or not. */
class ProviderFactsTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'2031-01-01'^^<http://schema.org/Date>",
                "'2031-01-01T23:59'^^<http://schema.org/Date>",
                "'soon'^^<http://schema.org/Date>",
                "'spring'^^<urn:shop:season>"
            })
    void hostsOwnLiteralIsListedOnceAsStated(String literal) {
        // Jena's parser would register the datatype, which a caller's process never does.
        List<Tag> tags = List.of(Tag.parse("<urn:shop:acme> <urn:shop:until> " + literal.replace('\'', '"')));
        var conclusions = new TagReasoner(Reasoning.rdfs().setup(), List.of(), OntologyScope.EVERYTHING)
                .querying(PredicateSet.ALL)
                .concludeWithGraph(tags.stream().map(Tag::spelling).toList(), MemoryBudget.UNLIMITED);

        List<String> lines = ProviderFacts.of(
                new ServiceName("acme"), tags, conclusions.closure(), conclusions.graph(), PredicateSet.ALL);

        assertThat(lines)
                .filteredOn(line -> line.contains("until"))
                .singleElement()
                .asString()
                .startsWith("stated: ")
                .doesNotContain(", by ");
    }
}
