// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.parsing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyReader;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.StorableOntology;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * Generates small documents with unusual bases, references and forms of RDF/XML. The file {@code released-documents.txt}
 * has what the release 0.9.0 reads from them, so do not change what is generated. It was recorded with:
 *
 * <pre>java -cp 'DISTRIBUTION/lib/*' DocumentCorpus.java 3000</pre>
 */
final class DocumentCorpus {

    private static final List<String> STARTS = List.of(
            "https://e.org/",
            "http://e.org",
            "https://e.org/a/",
            "HTTP://E.org/",
            "urn:acme:",
            "urn:acme:/",
            "urn:",
            "tag:e.org,2020:",
            "x:",
            "x:/",
            "x://h/",
            "file:///d/",
            "mailto:a@e.org",
            "ftp://e.org/",
            "urn:x-a:");
    private static final List<String> ODD_STARTS = List.of(
            "urn:uuid:",
            "uuid:",
            "urn:uuid:6e8bc430-9c3a-11d9-9669-0800200c9a66",
            "http://u:p@e.org:80/",
            "http://e.org:/",
            "http://a_b.org/",
            "http://-a.org/",
            "http://a-.org/",
            "http://1.2.3.4/",
            "http://1.2.3.400/",
            "http://01.2.3.4/",
            "http://[::1]/",
            "http://[::A]/",
            "http://[v1.a]/",
            "http://[x]/",
            "http://é.org/",
            "http://xn--a.org/",
            "http://é_a.org/",
            "http://a..b/",
            "x://h:p/",
            "urn://h/",
            "file://h/",
            "//e.org/",
            "//h",
            "http:",
            "1a:",
            ":",
            "urn:urn:",
            "did:example:",
            "x://",
            "news:",
            "news://h/",
            "nntp://h/",
            "file://h:1/",
            "ftp://e.org/~");
    private static final List<String> SEGMENTS = List.of("a", "b", "card", "v1", "a", "b", "", ".", "..", "..", "a:b");
    private static final List<String> ODD_SEGMENTS = List.of(
            "é", "%41", "%zz", "a b", "[1]", "...", ".a", "a;b", "a|b", "\u0149", "\uE000", "\u2003", "😀", "%2e%2e",
            "@");
    private static final List<String> ENDS =
            List.of("", "", "", "", "", "/", "#", "#f", "?q", "?q/../r#f/./g", "?", "#a#b");

    private static final List<String> ODD_LANGUAGES = List.of(
            "en_GB", "abcdefghi", "x-a", "en--ltr", "en--x", "en-", "-en", "1a", "é", "en GB", "ZH-hant-tw", "i-AMI");

    private static final String NAMESPACES = " xmlns:rdf='http://www.w3.org/1999/02/22-rdf-syntax-ns#'"
            + " xmlns:e='https://e.org/ns#' xmlns:its='http://www.w3.org/2005/11/its'";

    private final Random random;

    /** A document, with the IRI under which it is stored. */
    record Document(String base, RdfFormat format, String text) {

        /** Returns what a node reads from the stored text, what it stores for an upload, and the tags as a description. */
        List<String> readings() {
            byte[] bytes = text.getBytes(UTF_8);
            return List.of(
                    orRefused(() -> triples(new OntologyParser().parse(new Iri(base), format, bytes))),
                    orRefused(() -> {
                        StorableOntology stored =
                                new OntologyReader().withIri(new Iri(base)).read(bytes);
                        // A conversion may number the blank nodes in another order.
                        return (Arrays.equals(stored.document(), bytes) ? "kept\n" : "converted\n")
                                + triples(stored.ontology())
                                        .replaceAll("_:b\\d+", "[]")
                                        .lines()
                                        .sorted()
                                        .collect(joining("\n"));
                    }),
                    orRefused(() -> Description.read("description", bytes).tags().stream()
                            .map(Object::toString)
                            .sorted()
                            .collect(joining("\n"))));
        }

        /** Returns the document's line in the recording. */
        String checksums() {
            return readings().stream().map(Document::checksum).collect(joining(" "));
        }

        private static String checksum(String reading) {
            CRC32 checksum = new CRC32();
            checksum.update(reading.getBytes(UTF_8));
            return reading.equals("refused") ? "-" : Long.toString(checksum.getValue(), Character.MAX_RADIX);
        }

        private static String triples(Ontology ontology) {
            return ontology.graph().stream().map(Object::toString).sorted().collect(joining("\n"));
        }

        private static String orRefused(Supplier<String> reading) {
            try {
                return reading.get();
            } catch (InvalidArgument e) {
                return "refused";
            }
        }
    }

    private DocumentCorpus(int number) {
        random = new Random(number * 0x9E3779B97F4A7C15L);
    }

    static Document document(int number) {
        return new DocumentCorpus(number).document();
    }

    public static void main(String[] arguments) {
        IntStream.range(0, Integer.parseInt(arguments[0]))
                .forEach(number -> System.out.println(document(number).checksums()));
    }

    private Document document() {
        String base = oneIn(2) ? "https://e.org/shop/v1" : absolute();
        return switch (random.nextInt(8)) {
            case 0, 1 -> new Document(base, RdfFormat.TURTLE, turtle());
            case 2 -> new Document(base, RdfFormat.JSON_LD, jsonLd());
            case 3 ->
                new Document(
                        base,
                        RdfFormat.N_TRIPLES,
                        "<%s> <https://e.org/ns#p> <%s> .\n".formatted(absolute(), absolute()));
            default -> new Document(base, RdfFormat.RDF_XML, xml());
        };
    }

    private String turtle() {
        return sometimes(3, () -> "@base <" + reference() + "> .\n")
                + sometimes(8, () -> "BASE <" + reference() + ">\n")
                + "@prefix p: <%s> .\n<%s> a p:C ; <https://e.org/ns#p> %s .\n"
                        .formatted(oneIn(2) ? "https://e.org/ns#" : reference(), reference(), turtleObject());
    }

    private String turtleObject() {
        return oneIn(2)
                ? "<" + reference() + ">"
                : pick(
                        "'1'^^<" + reference() + ">",
                        "'a'@EN-gb",
                        "'a'@en--ltr",
                        "1.50",
                        "[ a p:D ]",
                        "(1 p:a)",
                        "p:a\\/..");
    }

    private String jsonLd() {
        return "{%s\"@id\": \"%s\", \"@type\": \"https://e.org/ns#C\", \"https://e.org/ns#p\": %s}"
                .formatted(
                        sometimes(3, () -> "\"@context\": {\"@base\": \"" + reference() + "\"}, "),
                        reference(),
                        oneIn(2)
                                ? "{\"@id\": \"" + reference() + "\"}"
                                : pick(
                                        "19.99",
                                        "{\"@value\": \"a\", \"@language\": \"en_GB\"}",
                                        "{\"@value\": \"a\", \"@language\": \"EN-gb\", \"@direction\": \"ltr\"}",
                                        "{\"@value\": \"1\", \"@type\": \"" + reference() + "\"}",
                                        "{\"@list\": [1]}"));
    }

    private String xml() {
        if (oneIn(8)) {
            return node(NAMESPACES, 0);
        }
        return "<rdf:RDF" + NAMESPACES + scope()
                + sometimes(
                        8,
                        () -> pick(
                                " e:q='1'",
                                " rdf:about='a'",
                                " version='1'",
                                " xml:id='a'",
                                " rdf:version='1.2'",
                                " its:dir='rtl' its:version='2.0'",
                                " xmlns='https://e.org/default#'"))
                + ">\n" + node("", 0) + sometimes(5, () -> node("", 0)) + "\n</rdf:RDF>";
    }

    private String node(String namespaces, int depth) {
        String name = oneIn(40) ? "rdf:version" : pick("rdf:Description", "e:C", "e:C");
        String subject = oneIn(2)
                ? " rdf:about='" + reference() + "'"
                : pick("", " rdf:ID='n'", " rdf:nodeID='n'", " rdf:about=''");
        return "<" + name + namespaces + subject + scope() + sometimes(6, this::propertyAttribute) + ">"
                + properties(depth) + "</" + name + ">";
    }

    private String properties(int depth) {
        return Stream.generate(() -> property(depth + 1))
                .limit(depth > 2 ? 0 : random.nextInt(3))
                .collect(joining("\n"));
    }

    private String property(int depth) {
        String name = oneIn(30)
                ? pick("rdf:version", "rdf:annotation", "its:dir")
                : pick("e:p", "e:p", "e:r", "rdf:li", "rdf:type");
        String start = "<" + name + scope() + sometimes(8, () -> " rdf:ID='s" + depth + "'");
        if (oneIn(12)) {
            name = "n:p";
            start = "<n:p xmlns:n='" + reference() + "'";
        }
        String content = switch (random.nextInt(9)) {
            case 0, 1 ->
                " rdf:resource='" + reference() + "'" + sometimes(5, this::propertyAttribute) + ">" + surplus(depth);
            case 2 -> (oneIn(3) ? " rdf:nodeID='n'" : propertyAttribute()) + ">" + surplus(depth);
            case 3 -> ">" + node("", depth);
            case 4 -> " rdf:parseType='Resource'>" + properties(depth);
            case 5 ->
                " rdf:parseType='Collection'>" + sometimes(2, () -> node("", depth))
                        + sometimes(3, () -> node("", depth));
            case 6 ->
                " rdf:parseType='" + (oneIn(4) ? pick("literal", "Statements", "Triple", "Plain", "Other") : "Literal")
                        + "'>"
                        + pick(
                                "",
                                "a &amp; <![CDATA[<b>]]>",
                                "<e:b rdf:about='../a' q='1&#10;&#9;\"'>é<!-- c --><?p d?></e:b>",
                                "<b xmlns='x:b' xml:base='a/'><c xmlns=''/>&#13;</b>",
                                node("", 3));
            case 7 -> " rdf:datatype='" + reference() + "'>1";
            default -> ">" + pick("", " ", "a\n\tb&#13;", "a<!-- c -->b", "&lt;😀\u0085\u2028");
        };
        return start + content + "</" + name + ">";
    }

    /** Returns content for an element that should have none. */
    private String surplus(int depth) {
        return oneIn(6) ? property(depth + 1) : oneIn(3) ? pick(" ", "\n", "<!-- c -->", " ", "text") : "";
    }

    private String propertyAttribute() {
        return oneIn(3)
                ? pick(
                        " rdf:version='1.2'",
                        " rdf:annotation='a'",
                        " rdf:annotationNodeID='n'",
                        " its:dir='rtl'",
                        " its:dir='x'",
                        " type='a'",
                        " about='a'",
                        " xmlfoo='1'",
                        " q='1'",
                        " xml:space='preserve'")
                : pick(" e:q='1'", " e:q='a&#10;b' e:r=''", " rdf:type='" + reference() + "'");
    }

    private String scope() {
        return sometimes(8, () -> " xml:base='" + reference() + "'")
                + sometimes(8, () -> " xml:lang='" + (oneIn(2) ? pick("en", "EN-gb", "") : pick(ODD_LANGUAGES)) + "'");
    }

    private String reference() {
        return oneIn(2) ? absolute() : sometimes(5, () -> "/") + path();
    }

    private String absolute() {
        return pick(oneIn(8) ? ODD_STARTS : STARTS) + path();
    }

    private String path() {
        return Stream.generate(() -> pick(oneIn(25) ? ODD_SEGMENTS : SEGMENTS))
                        .limit(random.nextInt(4))
                        .collect(joining("/"))
                + sometimes(2, () -> pick(ENDS));
    }

    private boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    private String sometimes(int oneIn, Supplier<String> text) {
        return oneIn(oneIn) ? text.get() : "";
    }

    private String pick(String... choices) {
        return pick(List.of(choices));
    }

    private String pick(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
