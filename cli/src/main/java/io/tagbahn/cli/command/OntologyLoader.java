// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyReader;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the ontology files for inference in the client. */
final class OntologyLoader {

    private OntologyLoader() {}

    /**
     * Reads each distinct file, under the IRI that {@code ontology put} would give it. A file that has no IRI of its own
     * is named after its path.
     *
     * @throws InvalidArgument with the file name and, for a syntax error, the line and column
     */
    static List<Ontology> read(List<Path> files) {
        Map<Iri, Ontology> read = new LinkedHashMap<>();
        files.stream().map(file -> file.toAbsolutePath().normalize()).distinct().forEach(file -> {
            Ontology ontology = underOwnIri(file)
                    .filter(named -> !read.containsKey(named.iri()))
                    .orElseGet(() -> new OntologyReader()
                            .withIri(new Iri(file.toUri().toString()))
                            .read(file)
                            .ontology());
            read.put(ontology.iri(), ontology);
        });
        return List.copyOf(read.values());
    }

    private static Optional<Ontology> underOwnIri(Path file) {
        try {
            return Optional.of(new OntologyReader().read(file).ontology());
        } catch (InvalidArgument e) {
            if (e.field().equals("iri")) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
