// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.client.TestShop.NS;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A random taxonomy of the shop, whose first concept is the broadest. */
record DrawnTaxonomy(boolean hasConceptTags, List<Concept> concepts) {

    private static final int CONCEPTS = 10;

    record Concept(String name, List<String> parents, List<String> sameAs, List<String> was, List<String> services) {

        /** Changes the concepts that this one refers to. */
        Concept linking(UnaryOperator<List<String>> change) {
            return new Concept(name, change.apply(parents), change.apply(sameAs), was, services);
        }
    }

    static DrawnTaxonomy draw(Random random) {
        List<Concept> concepts = new ArrayList<>();
        for (int i = 0; i < CONCEPTS; i++) {
            // A concept with both parents and an equivalent could close a cycle.
            boolean isTwin = i > 0 && random.nextInt(4) == 0;
            List<String> earlier = i == 0
                    ? List.of()
                    : random.ints(isTwin ? 1 : 1 + random.nextInt(2), 0, i)
                            .distinct()
                            .mapToObj(other -> "c" + other)
                            .toList();
            concepts.add(new Concept(
                    "c" + i,
                    isTwin ? List.of() : earlier,
                    isTwin ? earlier : List.of(),
                    List.of("old" + i, "older" + i).subList(0, Math.max(0, random.nextInt(5) - 2)),
                    random.nextInt(3) == 0 ? List.of("service" + i) : List.of()));
        }
        return new DrawnTaxonomy(random.nextBoolean(), concepts);
    }

    /** Returns the present and the former names, beginning with the broadest concept. */
    List<String> names() {
        return concepts.stream()
                .flatMap(concept -> Stream.concat(Stream.of(concept.name()), concept.was().stream()))
                .toList();
    }

    /** Returns the IRIs of all names, services and tags. */
    List<String> terms() {
        List<String> terms = new ArrayList<>();
        names().forEach(name -> terms.add(NS + name));
        names().stream().filter(any -> hasConceptTags).forEach(name -> terms.add("urn:tagbahn:tag:" + name));
        concepts.forEach(concept -> concept.services().forEach(name -> terms.add("urn:tagbahn:service:" + name)));
        return terms;
    }

    /** Removes a concept, with the links to it, or a former name. */
    DrawnTaxonomy without(String name) {
        UnaryOperator<List<String>> drop =
                names -> names.stream().filter(each -> !each.equals(name)).toList();
        return new DrawnTaxonomy(
                hasConceptTags,
                concepts.stream()
                        .filter(each -> !each.name().equals(name))
                        .map(each -> new Concept(
                                        each.name(),
                                        each.parents(),
                                        each.sameAs(),
                                        drop.apply(each.was()),
                                        each.services())
                                .linking(drop))
                        .toList());
    }

    /** Takes a concept from its parents and equivalents. */
    DrawnTaxonomy detaching(String name) {
        return new DrawnTaxonomy(
                hasConceptTags,
                concepts.stream()
                        .map(each -> each.name().equals(name) ? each.linking(names -> List.of()) : each)
                        .toList());
    }

    /** Gives a concept a new name, and lists the present one under {@code was}. */
    DrawnTaxonomy renaming(String name) {
        UnaryOperator<String> rename = each -> each.equals(name) ? "new-" + name : each;
        return new DrawnTaxonomy(
                hasConceptTags,
                concepts.stream()
                        .map(each -> new Concept(
                                        rename.apply(each.name()),
                                        each.parents(),
                                        each.sameAs(),
                                        Stream.concat(
                                                        each.was().stream(),
                                                        Stream.of(name).filter(each.name()::equals))
                                                .toList(),
                                        each.services())
                                .linking(names -> names.stream().map(rename).toList()))
                        .toList());
    }

    byte[] yaml() {
        return toString().getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the triples that release 522d5a58 stored, which state an equivalence only with {@code owl:equivalentClass}. */
    byte[] releasedTurtle() {
        StringBuilder turtle = new StringBuilder("""
                # Compiled from a YAML taxonomy by Tagbahn.
                @prefix owl: <http://www.w3.org/2002/07/owl#> .
                @prefix rdfs: <http://www.w3.org/2000/01/rdf-schema#> .
                @prefix shop: <https://shop.example/ns#> .
                <https://shop.example/ns> a owl:Ontology .
                """);
        for (String name : names()) {
            turtle.append("shop:%s a owl:Class .\n".formatted(name));
            if (hasConceptTags) {
                turtle.append("shop:%s <urn:tagbahn:conceptTag> true .\n".formatted(name));
                turtle.append("<urn:tagbahn:tag:%s> rdfs:subClassOf shop:%s .\n".formatted(name, name));
            }
        }
        for (Concept concept : concepts) {
            String name = concept.name();
            concept.parents()
                    .forEach(each -> turtle.append("shop:%s rdfs:subClassOf shop:%s .\n".formatted(name, each)));
            concept.sameAs()
                    .forEach(each -> turtle.append("shop:%s owl:equivalentClass shop:%s .\n".formatted(name, each)));
            concept.was()
                    .forEach(each -> turtle.append(
                            "shop:%s owl:equivalentClass shop:%s ; owl:deprecated true .\n".formatted(each, name)));
            concept.services()
                    .forEach(each -> turtle.append(
                            "<urn:tagbahn:service:%s> rdfs:subClassOf shop:%s .\n".formatted(each, name)));
        }
        return turtle.toString().getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the YAML. */
    @Override
    public String toString() {
        return concepts.stream()
                .map(each -> "  %s: {is-a: %s, same-as: %s, was: %s, services: %s}\n"
                        .formatted(each.name(), each.parents(), each.sameAs(), each.was(), each.services()))
                .collect(Collectors.joining(
                        "",
                        "ontology: https://shop.example/ns\nprefix: shop\nconcept-tags: " + hasConceptTags
                                + "\nconcepts:\n",
                        ""));
    }
}
