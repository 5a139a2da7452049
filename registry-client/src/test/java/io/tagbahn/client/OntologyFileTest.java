// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.Iri;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uploads of files through the client. */
class OntologyFileTest {

    private static final Iri SHOP = new Iri("https://shop.example/ns");

    @TempDir
    private Path folder;

    @Test
    void fileIsUploadedWhateverItsExtension() throws IOException {
        String rdfXml = """
                <rdf:RDF xmlns:rdf="http://www.w3.org/1999/02/22-rdf-syntax-ns#"
                         xmlns:rdfs="http://www.w3.org/2000/01/rdf-schema#">
                  <rdf:Description rdf:about="#Card"><rdfs:subClassOf rdf:resource="#Payment"/></rdf:Description>
                </rdf:RDF>
                """;
        try (Node node = TestNodes.start(folder);
                RegistryClient registry = RegistryClient.connect(TestClients.patient(node))) {
            for (String name : List.of("shop", "shop.download", "shop.ttl")) {
                OntologyFile file = OntologyFile.read(SHOP, Files.writeString(folder.resolve(name), rdfXml));
                assertThat(registry.ontologies().put(file).info().concepts())
                        .as(name)
                        .isEqualTo(2);
            }
        }
    }

    @Test
    void missingFileIsNamedWithTheCause() {
        Path missing = folder.resolve("missing.ttl");
        assertThatThrownBy(() -> OntologyFile.read(SHOP, missing))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessage("cannot read " + missing + ": no such file or directory");
    }
}
