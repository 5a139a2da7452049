// SPDX-License-Identifier: Apache-2.0
package org.example.payments;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the descriptions against the shapes, as the registry will. This needs no node. */
class DescriptionsTest {

    private final List<Ontology> ontologies = Stream.of("taxonomy.yaml", "shapes.ttl")
            .map(file -> new OntologyReader().read(Path.of(file)).ontology())
            .toList();

    @ParameterizedTest
    @ValueSource(strings = {"acme.ttl", "globex.ttl"})
    void descriptionIsValid(String file) {
        assertDoesNotThrow(() -> Description.read(Path.of(file)).check(ontologies));
    }

    @Test
    void feeInCentsIsRefused() throws IOException {
        String turtle = Files.readString(Path.of("acme.ttl")).replace(":fee 0.25", ":fee 25");
        Description inCents = Description.read("acme.ttl", turtle.getBytes(UTF_8));

        InvalidArgument refusal = assertThrows(InvalidArgument.class, () -> inCents.check(ontologies));
        assertTrue(refusal.reason().contains("not in cents"), refusal.reason());
    }
}
