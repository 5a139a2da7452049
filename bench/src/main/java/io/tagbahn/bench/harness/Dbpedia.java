// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.harness;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

/** The DBpedia ontology, with generators of random tags and queries over its terms. */
public final class Dbpedia {

    public static final String NAMESPACE = "http://dbpedia.org/ontology/";

    private static final String DOCUMENT = "/io/tagbahn/bench/dbpedia-ontology.ttl.gz";

    private final byte[] document;
    private final List<String> classes;
    private final List<String> properties;

    private Dbpedia(byte[] document) {
        this.document = document;
        this.classes = declared("owl:Class");
        this.properties = declared("owl:ObjectProperty");
    }

    public static Dbpedia load() {
        return new Dbpedia(bytes());
    }

    private static byte[] bytes() {
        try (InputStream in =
                new GZIPInputStream(Objects.requireNonNull(Dbpedia.class.getResourceAsStream(DOCUMENT)))) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The ontology in Turtle. */
    public byte[] document() {
        return document.clone();
    }

    /** Returns the IRI of a random class. */
    public String anyClass(RandomGenerator random) {
        return any(classes, random);
    }

    /** Returns a random tag: a type assertion, a class related to an individual, or a class related to a class. */
    public String anyTag(int instance, RandomGenerator random) {
        return switch (random.nextInt(4)) {
            case 0 -> "<http://example.org/thing" + random.nextInt(1_000_000) + "> a <" + anyClass(random) + ">";
            case 1 ->
                "<" + anyClass(random) + "> <" + any(properties, random) + "> <http://example.org/i" + instance + ">";
            default -> "<" + anyClass(random) + "> <" + any(properties, random) + "> <" + anyClass(random) + ">";
        };
    }

    /** Returns a random query: a concept, or a statement with a wildcard object. */
    public String anyPattern(RandomGenerator random) {
        return random.nextBoolean()
                ? anyClass(random)
                : "<" + anyClass(random) + "> <" + any(properties, random) + "> *";
    }

    private static String any(List<String> terms, RandomGenerator random) {
        return terms.get(random.nextInt(terms.size()));
    }

    /** Finds the terms of a type. Relies on each declaration starting a line. */
    private List<String> declared(String type) {
        List<String> found = new ArrayList<>();
        String text = new String(document, StandardCharsets.UTF_8);
        Matcher subject = Pattern.compile("(?m)^(:\\w+|<[^>]+>|dbo:\\w+)\\s+(?:a|rdf:type)\\s+([^;.]*)")
                .matcher(text);
        while (subject.find()) {
            if (subject.group(2).contains(type) || subject.group(2).contains("#" + type.substring(4) + ">")) {
                String term = subject.group(1);
                found.add(
                        term.startsWith("<")
                                ? term.substring(1, term.length() - 1)
                                : NAMESPACE + term.replaceFirst(".*:", ""));
            }
        }
        if (found.isEmpty()) {
            throw new IllegalStateException("the document declares no " + type);
        }
        return found;
    }
}
