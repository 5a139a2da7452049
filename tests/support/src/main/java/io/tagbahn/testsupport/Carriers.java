// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.testsupport;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;

/** Shapes for carriers, a valid description, and everyday mistakes in it. The tests of the other languages read the same files. */
public final class Carriers {

    public static final String IRI = "https://freight.example/ns";
    public static final String SHAPES = read("shapes.ttl");
    public static final String VALID = read("swift.ttl");

    /** A description that is accepted with {@link #WARNING}. */
    public static final String DOUBTFUL = VALID.replace("+49 ", "0");

    public static final String WARNING = "Add the country code";

    /** @param named the texts that the refusal must contain */
    public record Mistake(String description, List<String> named) {}

    private Carriers() {}

    public static List<Mistake> mistakes() {
        return read("mistakes.tsv")
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> List.of((line + "\tswift").split("\t", -1)))
                .map(cells -> new Mistake(VALID.replace(cells.get(0), cells.get(1)), cells.subList(2, cells.size())))
                .toList();
    }

    private static String read(String name) {
        try (InputStream file = Carriers.class.getResourceAsStream("carriers/" + name)) {
            return new String(Objects.requireNonNull(file, name).readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
