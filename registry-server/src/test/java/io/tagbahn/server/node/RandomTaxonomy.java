// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A taxonomy of the concepts c0, c1, … over the services s0, s1, … and the tags t0, t1, …, which changes at random. */
final class RandomTaxonomy {

    static final String IRI = "https://random.example/ns";
    static final int CONCEPTS = 8;
    static final int SERVICES = 10;
    static final int TAGS = 3;

    private static final class Concept {
        String name;
        final List<Concept> parents = new ArrayList<>();
        final Set<String> services = new TreeSet<>();
        final Set<String> tags = new TreeSet<>();
        final Set<String> was = new TreeSet<>();

        Concept(String name) {
            this.name = name;
        }
    }

    private final Random random;
    /** A concept follows its parents, so there is no cycle. */
    private final List<Concept> concepts = new ArrayList<>();

    private int named;

    RandomTaxonomy(Random random) {
        this.random = random;
        while (concepts.size() < CONCEPTS) {
            add();
        }
    }

    private void add() {
        Concept concept = new Concept("c" + named++);
        concepts.add(concept);
        move(concept);
        refill(concept);
    }

    private void move(Concept concept) {
        int place = concepts.indexOf(concept);
        concept.parents.clear();
        if (place > 0) {
            random.ints(random.nextInt(3), 0, place).distinct().forEach(i -> concept.parents.add(concepts.get(i)));
        }
    }

    private void refill(Concept concept) {
        concept.services.clear();
        concept.tags.clear();
        random.ints(random.nextInt(3), 0, SERVICES).forEach(i -> concept.services.add("s" + i));
        random.ints(random.nextInt(2), 0, TAGS).forEach(i -> concept.tags.add("t" + i));
    }

    /** Adds, moves, refills, renames and removes concepts. The first one stays, so that some name always lasts. */
    void change(int edits) {
        for (int edit = 0; edit < edits; edit++) {
            Concept concept = concepts.get(1 + random.nextInt(concepts.size() - 1));
            switch (random.nextInt(7)) {
                case 0, 1 -> move(concept);
                case 2 -> refill(concept);
                case 3 -> {
                    concept.was.add(concept.name);
                    concept.name = "c" + named++;
                }
                case 4 -> concept.name = "c" + named++;
                case 5 -> concepts.forEach(each -> each.was.clear());
                default -> {
                    concepts.remove(concept);
                    concepts.forEach(each -> each.parents.remove(concept));
                    add();
                }
            }
        }
    }

    /** Returns the current and the former names. */
    List<String> names() {
        return Stream.concat(concepts.stream().map(concept -> concept.name), formerNames().stream())
                .toList();
    }

    Set<String> formerNames() {
        return concepts.stream()
                .flatMap(concept -> concept.was.stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    String yaml() {
        return concepts.stream()
                .map(concept -> "  %s: {is-a: %s, services: %s, tags: %s, was: %s}\n"
                        .formatted(
                                concept.name,
                                concept.parents.stream()
                                        .map(parent -> parent.name)
                                        .toList(),
                                concept.services,
                                concept.tags,
                                concept.was))
                .collect(Collectors.joining("", "ontology: " + IRI + "\nconcepts:\n", ""));
    }
}
