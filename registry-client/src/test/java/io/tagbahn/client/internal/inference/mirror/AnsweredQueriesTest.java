// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import static io.tagbahn.client.TestShop.selector;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.client.TestShop;
import io.tagbahn.client.internal.inference.copy.SimulatedInference;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.selection.FactGraph;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AnsweredQueriesTest {

    @Test
    void noQueryIsRefusedBeyondTheMaximum() {
        SimulatedInference inference = new SimulatedInference(Reasoning.rdfs());
        inference.node.register(1, TestShop.describe(":acme a :card ; :embargo :IR ."));
        SparqlSelector right = selector("{ ?provider a :card MINUS { ?provider :embargo [] } }");
        SparqlSelector misspelled = selector("{ ?provider a :card MINUS { ?provider :embrago [] } }");
        inference.follow(right);
        FactGraph graph = inference.await(CompletableFuture.supplyAsync(
                () -> inference.tags.runs().graph().orElseThrow().facts(), inference.tags.thread()));
        AnsweredQueries answered = new AnsweredQueries(1);
        assertThatThrownBy(() -> answered.check(misspelled, graph, Set.of())).isInstanceOf(InvalidArgument.class);

        answered.check(right, graph, Set.of());

        assertThatCode(() -> answered.check(misspelled, graph, Set.of())).doesNotThrowAnyException();
    }
}
