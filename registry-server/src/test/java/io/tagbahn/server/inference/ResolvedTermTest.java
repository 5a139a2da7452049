// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.tagbahn.model.MatchMode;
import io.tagbahn.semantics.OntologyReader;
import io.tagbahn.semantics.internal.closure.TermClosure;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The ancestors that supply substitutes. */
final class ResolvedTermTest {

    private static final int DEPTH = 3_000;

    @Test
    void onlyTheNearestAncestorsOfADeepConceptAreExplained() {
        StringBuilder yaml = new StringBuilder("ontology: urn:deep\nconcepts:\n  c" + DEPTH + ":\n");
        for (int i = 0; i < DEPTH; i++) {
            yaml.append("  c" + i + ": {is-a: c" + (i + 1) + "}\n");
        }
        byte[] document = yaml.toString().getBytes(StandardCharsets.UTF_8);
        TermClosure closure =
                TermClosure.of(List.of(new OntologyReader().read(document).ontology()));
        ResolvedTerm term = ResolvedTerm.of("all", List.of("c0"), MatchMode.SPECIALISE, closure, MeaningSince.NOW)
                .get(0);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

        long before = threads.getCurrentThreadAllocatedBytes();
        List<ResolvedTerm.Ancestor> ancestors = term.ancestors(closure);
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;

        assertThat(ancestors).hasSize(ResolvedTerm.ANCESTORS_MAX).allSatisfy(ancestor -> {
            assertThat(ancestor.concept().value()).isEqualTo("urn:deep#c" + ancestor.steps());
            assertThat(ancestor.axioms()).hasSize(ancestor.steps());
        });
        assertThat(allocated)
                .as("bytes, which must not grow with the square of the depth")
                .isLessThan(10_000L * DEPTH);
    }
}
