// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.model.Diagnostic;
import io.tagbahn.model.Diagnostics;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.SparqlSelector;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TermWarningLogTest {

    private final Logger logger = Logger.getLogger(RegistryFeed.class.getName());

    @AfterEach
    void stopListening() {
        logger.setFilter(null);
    }

    @Test
    void unknownValuesShareOneWarningAndHideNoTermOfTheQuery() {
        List<String> logged = new CopyOnWriteArrayList<>();
        logger.setFilter(line -> logged.add(line.getMessage()));
        SparqlSelector own = SparqlSelector.parse("SELECT ?provider { ?provider <urn:curency> ?currency }");
        TermWarningLog warnings = new TermWarningLog();

        for (String term : List.of("urn:XAA", "urn:XAB", "urn:curency", "urn:XAC", "urn:curency")) {
            warnings.report(
                    new CallTarget.Selected(own.with("currency", new Iri(term))),
                    Diagnostics.NONE.plus(Diagnostic.unknown(term, "nobody knows " + term)));
        }

        assertThat(logged)
                .satisfiesExactly(
                        first -> assertThat(first)
                                .contains("the value of ?currency")
                                .doesNotContain("XAA"),
                        second -> assertThat(second).contains("nobody knows urn:curency"));
    }
}
