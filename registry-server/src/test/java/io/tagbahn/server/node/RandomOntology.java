// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** An ontology with the classes k0, k1, … and the properties p0, p1, …, whose axioms, inverses and SKOS links change at random. */
final class RandomOntology {
    static final String IRI = "https://linked.example/ns";
    static final int CLASSES = 5;
    static final int PROPERTIES = 3;

    private static final String HEAD = """
            @prefix : <https://linked.example/ns#> .
            @prefix owl: <http://www.w3.org/2002/07/owl#> .
            @prefix rdfs: <http://www.w3.org/2000/01/rdf-schema#> .
            @prefix skos: <http://www.w3.org/2004/02/skos/core#> .
            """;

    private final Random random;
    private final List<String> axioms = new ArrayList<>();

    RandomOntology(Random random) {
        this.random = random;
        while (axioms.size() < 5) {
            add();
        }
    }

    String anyClass() {
        return "<" + IRI + "#k" + random.nextInt(CLASSES) + ">";
    }

    String anyProperty() {
        return "<" + IRI + "#p" + random.nextInt(PROPERTIES) + ">";
    }

    private void add() {
        axioms.add(
                switch (random.nextInt(9)) {
                    case 0 -> anyClass() + " rdfs:subClassOf " + anyClass();
                    case 1 -> anyClass() + " skos:broader " + anyClass();
                    case 2 -> anyClass() + " skos:exactMatch " + anyClass();
                    case 3 -> anyClass() + " skos:broadMatch <" + RandomTaxonomy.IRI + "#c0>";
                    case 4 -> anyProperty() + " rdfs:subPropertyOf " + anyProperty();
                    case 5, 6 -> anyProperty() + " owl:inverseOf " + anyProperty();
                    case 7 -> anyProperty() + " a owl:SymmetricProperty";
                    default -> "<urn:tagbahn:service:s" + random.nextInt(RandomTaxonomy.SERVICES) + "> a " + anyClass();
                });
    }

    /** Adds or removes an axiom. */
    void change() {
        if (random.nextInt(8) < axioms.size() - 1) {
            axioms.remove(random.nextInt(axioms.size()));
        } else {
            add();
        }
    }

    String turtle() {
        Stream<String> classes = IntStream.range(0, CLASSES).mapToObj(i -> ":k" + i + " a owl:Class");
        Stream<String> properties = IntStream.range(0, PROPERTIES).mapToObj(i -> ":p" + i + " a owl:ObjectProperty");
        return Stream.of(classes, properties, axioms.stream())
                .flatMap(lines -> lines)
                .collect(Collectors.joining(" .\n", HEAD, " .\n"));
    }
}
