// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.parsing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.OntologyReader;
import io.tagbahn.semantics.SourceFormat;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The limits on the memory and the work that reading a document takes. */
@Tag("extended")
class DocumentCostTest {

    private static final OntologyReader READER = new OntologyReader().withIri(new Iri("https://cost.example/ns"));

    /** Refuses one call, and only that one. */
    private static final class RefusingOnce implements MemoryBudget {

        private final RuntimeException refusal = new IllegalStateException("no room");
        private final int refused;
        private int calls;

        RefusingOnce(int refused) {
            this.refused = refused;
        }

        @Override
        public void charge(long bytes) {
            if (++calls == refused) {
                throw refusal;
            }
        }

        @Override
        public void require(long bytes) {
            charge(bytes);
        }
    }

    @ParameterizedTest
    @EnumSource(SourceFormat.class)
    void refusalAtAnyPointReachesTheCallerUnchanged(SourceFormat format) {
        byte[] file = SavedFiles.in(format).getBytes(UTF_8);
        RefusingOnce never = new RefusingOnce(0);
        READER.read(file, never);
        assertThat(never.calls).isPositive();
        for (int call = 1; call <= never.calls; call++) {
            RefusingOnce budget = new RefusingOnce(call);
            assertThatThrownBy(() -> READER.read(file, budget))
                    .as("call %d", call)
                    .isSameAs(budget.refusal);
        }
    }

    private static void assertTooSlow(String document, String cause) {
        assertThatThrownBy(() -> READER.read(document.getBytes(UTF_8)))
                .isInstanceOf(InvalidArgument.class)
                .hasMessageContainingAll("would take too long", cause);
    }

    @Test
    void numberWithAMillionDigitsIsRefused() {
        assertTooSlow("<#a> <#b> " + "9".repeat(1_000_000) + " .", "digits");
    }

    @Test
    void escapedDigitsCountAsDigits() {
        assertTooSlow("<#a> <#b> \"" + "\\u0039".repeat(300_000) + "\" .", "digits");
        assertTooSlow(
                "<rdf:RDF xmlns:rdf='http://www.w3.org/1999/02/22-rdf-syntax-ns#'><rdf:Seq><rdf:value>"
                        + "&#x39;&#57;".repeat(150_000) + "</rdf:value></rdf:Seq></rdf:RDF>",
                "digits");
    }

    @ParameterizedTest
    @ValueSource(strings = {"x", "u", "U", "#", ".", ";", "&", "1x"})
    void longRunThatIsNoNumberIsAccepted(String piece) {
        String run = piece.repeat(400_000);
        String document = "# " + run + "\n<#a> <#b> \"" + run + "\" .";

        assertThat(READER.read(document.getBytes(UTF_8)).ontology().triples()).isEqualTo(1);
    }

    @Test
    void jsonLdPropertyWithVeryManyValuesIsRefusedEvenIfTheyAreScattered() {
        String nodes = IntStream.range(0, 12_000)
                .mapToObj(number -> "{\"@id\": \"urn:a\", \"urn:p\": " + number + "}")
                .collect(Collectors.joining(","));
        assertTooSlow("[" + nodes + "]", "riot --output=turtle");
    }
}
