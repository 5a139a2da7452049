// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.Diagnostic;
import io.tagbahn.model.Diagnostics;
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
        TermWarningLog warnings =
                new TermWarningLog(SparqlSelector.parse("SELECT ?provider { ?provider <urn:curency> ?currency }"));

        for (String term : List.of("urn:XAA", "urn:XAB", "urn:curency", "urn:XAC", "urn:curency")) {
            warnings.report(
                    CallTarget.named("pay"), Diagnostics.NONE.plus(Diagnostic.unknown(term, "nobody knows " + term)));
        }

        assertThat(logged)
                .satisfiesExactly(
                        first -> assertThat(first).contains("urn:XAA"),
                        second -> assertThat(second).contains("urn:curency"));
    }
}
