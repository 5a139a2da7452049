// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.parsing;

import static io.tagbahn.semantics.internal.parsing.SavedFiles.IRI;
import static io.tagbahn.semantics.internal.parsing.SavedFiles.NS;
import static io.tagbahn.semantics.internal.parsing.SavedFiles.PREFIXES;
import static io.tagbahn.semantics.internal.parsing.SavedFiles.gzip;
import static io.tagbahn.semantics.internal.parsing.SavedFiles.jsonLd;
import static io.tagbahn.semantics.internal.parsing.SavedFiles.turtle;
import static io.tagbahn.semantics.internal.parsing.SavedFiles.xml;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyLimits;
import io.tagbahn.semantics.OntologyReader;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.SourceFormat;
import io.tagbahn.semantics.StorableOntology;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.syntax.XmlPrecheck;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.apache.jena.graph.Graph;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class OntologyReaderTest {

    private static final OntologyReader READER = new OntologyReader();
    private static final OntologyReader NAMED = READER.withIri(new Iri(IRI));
    private static final Graph EXPECTED = read(turtle("")).graph();

    @ParameterizedTest
    @EnumSource(SourceFormat.class)
    void everyFormatIsRecognisedHoweverItIsSaved(SourceFormat format) {
        String text = SavedFiles.in(format);
        List<byte[]> files = List.of(
                utf8(text),
                utf8("\uFEFF" + text),
                utf8("\n \n" + text),
                utf8(text.strip().replace("\n", "\r\n")),
                utf8(text.replace("\n", "\r")),
                text.getBytes(UTF_16),
                ("\uFEFF" + text).getBytes(UTF_16LE),
                gzip(utf8(text)),
                gzip(gzip(text.getBytes(UTF_16))));
        for (byte[] file : files) {
            for (OntologyReader reader :
                    List.of(READER, READER.withFormat(format), READER.expecting(SourceFormat.RDF_XML))) {
                Ontology ontology = storable(reader, file).ontology();
                assertThat(ontology.iri().value()).isEqualTo(IRI);
                assertThat(ontology.graph().isIsomorphicWith(EXPECTED)).isTrue();
                assertThat(warnings(ontology)).isEmpty();
                assertThat(ontology.concepts()).isEqualTo(2);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(RdfFormat.class)
    void fileThatEveryNodeReadsIsStoredUnchanged(RdfFormat format) {
        SourceFormat source = SourceFormat.of(format);
        byte[] file = utf8("\uFEFF" + SavedFiles.in(source));
        StorableOntology read = storable(READER.expecting(source), gzip(file));
        assertThat(read.document()).isEqualTo(file);
        assertThat(read.format()).isEqualTo(format);
    }

    @Test
    void forcedFormatTurnsDetectionOff() {
        assertThatThrownBy(
                        () -> READER.withFormat(SourceFormat.named("RDF/XML")).read(utf8(turtle(""))))
                .hasMessageContaining("line 1, column 1: not valid RDF/XML");
        assertThatThrownBy(() -> SourceFormat.named("csv")).hasMessageContaining("turtle, ntriples, rdfxml");
    }

    @Test
    void legacyEncodingIsReadOnlyIfXmlDeclaresIt() {
        byte[] declared = xml("").replace("UTF-8", "ISO-8859-1").getBytes(ISO_8859_1);
        assertThat(READER.read(declared).ontology().graph().isIsomorphicWith(EXPECTED))
                .isTrue();
        assertThatThrownBy(() -> READER.read(turtle("").getBytes(ISO_8859_1)))
                .hasMessageContainingAll("line 6", "save the file as UTF-8");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Prefix(:=<urn:p#>) Ontology(SubClassOf(:A :B))                         | OWL Functional Syntax | robot convert
            Prefix: : <urn:p#> Class: A SubClassOf: B                              | OWL Manchester Syntax | robot convert
            format-version: 1.4                                                    | OBO flat file         | robot convert
            ontology: urn:shopprefix: shopconcepts:  payment: {}                   | line breaks           | --data-binary
            <?xml version="1.0"?><!-- <a> --><Ontology ontologyIRI="urn:p"/>       | OWL/XML               | robot convert
            {"graphs": [{"nodes": [{"id": "urn:p#A"}]}]}                           | OBO Graphs JSON       | robot convert
            {"header": {}, "classAttribute": []}                                   | WebVOWL               | Turtle
            {"@id": "urn:lamp", "@type": "Lamp", "watts": 40}                      | plain JSON            | @context
            [{"@context": "dtmi:dtdl:context;3", "@type": "Interface"}]            | DTDL                  | Turtle
            <!DOCTYPE html><html><body>Payments<br>                                | a web page            | download
            <project><name>pay</name></project>                                    | <project>             | RDF
            version https://git-lfs.example/spec/v1                                | Git LFS               | git lfs pull
            BZh91AY                                                                | bzip2                 | unpack
            name,parent                                                            | unknown format        | Turtle
            """)
    void otherFormatsAreNamedWithTheirFix(String file, String format, String fix) {
        assertThat(refusal(file)).contains(format, fix);
    }

    @Test
    void documentsWithoutTriplesAreRejected() {
        assertThat(refusal("")).isEqualTo("is empty");
        for (String file : List.of(PREFIXES, "# nothing yet\n", "{}", "[]", "{\"@context\": {}, \"a\": 1}")) {
            assertThat(refusal(file)).contains("has no triples");
        }
        assertThat(refusal(("# Payments\n" + turtle("")).replace("\n", ""))).contains("--data-binary");
    }

    @ParameterizedTest
    @EnumSource(SourceFormat.class)
    void truncatedDocumentIsRejectedUnlessItEndsAfterAStatement(SourceFormat format) {
        String text = SavedFiles.in(format).replace("# a comment", "").strip();
        for (int length = text.length() - 1; length > text.length() - 120; length--) {
            String head = text.substring(0, length);
            if (format == SourceFormat.TRIG || !head.strip().endsWith(" .")) {
                assertThat(refusal(head)).as(head).startsWith("line ");
            }
        }
        assertThat(refusal(turtle(":Debit rdfs:subClassOf :Pay"))).contains("line 7", "no final dot", "truncated");
        byte[] packed = gzip(utf8(text));
        assertThatThrownBy(() -> READER.read(Arrays.copyOf(packed, packed.length - 4)))
                .hasMessageContaining("truncated");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "https://pay.example/10%-off",
                "https://pay.example/a|b",
                "https://pay.example/a b",
                "http:/pay.example",
                "http://doi:10.1000/182",
                "data:image/png;base64,AAAA",
                "price list.pdf"
            })
    void malformedIriIsAWarningInAnAnnotationAndAnErrorInAnAxiom(String iri) {
        List<String> templates = List.of(
                turtle(":Card rdfs:PREDICATE <LINK> .\n"),
                xml("<rdfs:PREDICATE rdf:resource='LINK'/>"),
                jsonLd(", {\"@id\": \"p:Card\", \"rdfs:PREDICATE\": {\"@id\": \"LINK\"}}"));
        for (String template : templates) {
            String file = template.replace("LINK", iri);
            Ontology ontology = read(file.replace("PREDICATE", "seeAlso"));
            assertThat(ontology.graph().isIsomorphicWith(EXPECTED)).as(file).isTrue();
            assertThat(warnings(ontology)).singleElement().asString().contains("ignored a triple", iri);
            assertThat(refusal(file.replace("PREDICATE", "subClassOf"))).contains(iri);
        }
    }

    @Test
    void compactIriWithASpaceIsNotTakenForTheOntology() {
        assertThat(refusal(jsonLd(", {\"@id\": \"p:Gift Card\", \"rdfs:subClassOf\": {\"@id\": \"p:Card\"}}")))
                .contains("<" + NS + "Gift Card>");
    }

    @Test
    void defectiveLiteralsAreWarnings() {
        assertThat(warnings(read(xml("<rdfs:comment xml:lang='en_GB'>Card</rdfs:comment>"))))
                .containsExactly("ignored the malformed language tag \"en_GB\"");
        assertThat(warnings(read(turtle(":Card :fee \"low\"^^<http://www.w3.org/2001/XMLSchema#int> ."))))
                .containsExactly("\"low\" is not a valid <http://www.w3.org/2001/XMLSchema#int>");
    }

    @Test
    void relativeDatatypeIsResolvedAgainstTheBaseInScope() {
        Ontology ontology = read(xml("<rdf:value rdf:datatype='#bytes'>1</rdf:value>"
                + "<rdf:value xml:base='units' rdf:datatype='#bytes'>2</rdf:value>"));
        assertThat(ontology.graph().stream().map(triple -> triple.getObject().toString()))
                .contains("\"1\"^^" + NS + "bytes", "\"2\"^^https://pay.example/units#bytes");
        assertThat(warnings(ontology)).isEmpty();
    }

    @Test
    void namedGraphsAreRead() {
        String file = jsonLd("").replace("\"@graph\"", "\"@id\": \"" + IRI + "\", \"@graph\"");
        assertThat(read(file).graph().isIsomorphicWith(EXPECTED)).isTrue();
        assertThat(new OntologyParser()
                        .parse(new Iri(IRI), RdfFormat.JSON_LD, utf8(file))
                        .triples())
                .as("a stored document keeps the meaning that older nodes give it")
                .isZero();
        Ontology merged = read(turtle(":one { :Debit rdfs:subClassOf :Card } :two { :Credit rdfs:subClassOf :Card }"));
        assertThat(merged.concepts()).isEqualTo(4);
        assertThat(warnings(merged)).containsExactly("merged 2 named graphs into one ontology");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            :Debit rdfs:subclassOf :Card .         | rdfs has no term subclassOf | rdfs:subClassOf?
            :Debit owl:subClassOf :Card .          | owl has no term subClassOf  | rdfs:subClassOf?
            :Debit skos:broarder :Card .           | skos has no term broarder   | skos:broader?
            :near a owl:SymetricProperty .         | owl has no term             | owl:SymmetricProperty?
            :Debit <https://www.w3.org/2000/01/rdf-schema#subClassOf> :Card . | prefix | <http://www.w3.org/2000/01/rdf-schema#subClassOf>?
            :Debit <http://www.w3.org/2002/07/owlsameAs> :Card .              | prefix | <http://www.w3.org/2002/07/owl#sameAs>?
            :Debit rdfs:subClassOf "Card" .        | ignored the axiom           | literal
            :Debit owl:unionOf :Card .             | ignored the axiom           | not a list
            <file:///ns#Debit> a :Card .           | file: IRIs                  | base
            """)
    void triplesThatHaveNoEffectAreWarnings(String triple, String problem, String hint) {
        assertThat(read(turtle(triple)).warnings()).singleElement().asString().contains(problem, hint);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "rdfs:subClassOf": "p:Card"                                             | is a literal
            "rdfs:subClassOf": {"@ID": "p:Card"}                                    | not a JSON-LD keyword
            "rdfs:subClassOf": {"@id": ":Card"}                                     | prefix is not declared
            "rdfs:label": {"@value": "Debit", "@language": "en_GB"}                 | malformed language tag
            "subClassOf": {"@id": "p:Card"}                                         | define it in the @context
            "skos:broader": {"@id": "p:Card"}                                       | declaration of its prefix
            "owl:sameAs": {"@id": "p:Card"}, "owl:sameAs": {"@id": "p:Payment"}     | is repeated
            """)
    void axiomsThatJsonLdDropsAreWarnings(String member, String problem) {
        assertThat(read(jsonLd(", {\"@id\": \"p:Debit\", " + member + "}")).warnings())
                .singleElement()
                .asString()
                .contains(problem);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            <urn:a:main> a skos:ConceptScheme .                                                 | urn:a:main | false
            <urn:a:main> a owl:Ontology ; owl:imports <urn:a:b> . <urn:a:b> a owl:Ontology .    | urn:a:main | false
            <urn:a:main> a owl:Ontology ; rdfs:label "Main" . <urn:a:b> a owl:Ontology .        | urn:a:main | false
            <urn:a:main> { :Card rdfs:subClassOf :Payment }                                     | urn:a:main | false
            @base <urn:a:main> . <> a owl:Ontology .                                            | urn:a:main | false
            :Card rdfs:subClassOf :Payment .                                        | https://pay.example/ns | true
            """)
    void iriIsTakenFromTheDocument(String triples, String iri, boolean isGuessed) {
        StorableOntology read = storable(READER, utf8(PREFIXES + triples));
        assertThat(read.ontology().iri().value()).isEqualTo(iri);
        assertThat(read.isIriGuessed()).isEqualTo(isGuessed);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            <> a owl:Ontology . <#Card> rdfs:subClassOf <#Payment> .   | relative IRIs
            <#Card> rdfs:subClassOf <#Payment> .                       | relative IRIs
            <urn:a:a> a owl:Ontology . <urn:a:b> a owl:Ontology .      | declares 2 ontologies: <urn:a:a>, <urn:a:b>
            :Card a owl:Class . <urn:a:b> a owl:Class .                | declares no ontology
            """)
    void documentWithoutASingleAbsoluteIriNeedsOne(String triples, String reason) {
        assertThatThrownBy(() -> read(PREFIXES + triples))
                .hasMessageStartingWith("iri: ")
                .hasMessageContaining(reason);
        assertThat(storable(NAMED, utf8(PREFIXES + triples)).ontology().iri().value())
                .isEqualTo(IRI);
    }

    @Test
    void relativeIrisAreResolvedAgainstTheDeclaredIri() {
        assertThat(read(turtle("").replace("<" + NS + ">", "<#>")).graph().isIsomorphicWith(EXPECTED))
                .isTrue();
    }

    @Test
    void firstOntologyHasTrueCountsAndNoWarningUnderAnyName() {
        Ontology ontology = READER.withIri(new Iri("https://pay.example/first"))
                .read(utf8(PREFIXES + ":ECard rdfs:subClassOf :Card . :takes rdfs:subPropertyOf :handles ."))
                .ontology();
        assertThat(List.of(ontology.concepts(), ontology.properties())).containsExactly(2, 2);
        assertThat(warnings(ontology)).isEmpty();
        assertThat(warnings(read(turtle("<http://purl.org/dc/terms/title> a owl:AnnotationProperty ."))))
                .isEmpty();
        assertThat(warnings(read(turtle(":Debit rdfs:subClassOf :Crad ."))))
                .containsExactly("uses a term that no ontology defines: <" + NS + "Crad>");
    }

    @Test
    void extensionGetsAWarningOnlyForTermsThatAnotherDocumentDescribes() {
        Ontology extension = READER.withIri(new Iri("https://pay.example/more"))
                .read(utf8(
                        PREFIXES + ":Debit rdfs:subClassOf :Card, [ a owl:Restriction ] . :Card rdfs:subClassOf [] ."))
                .ontology();
        assertThat(TermClosure.of(List.of(read(turtle("")), extension)).warnings())
                .singleElement()
                .asString()
                .contains("applied 1 axiom", NS + "Card")
                .doesNotContain("_:");
    }

    @Test
    void entityLimitGrowsWithTheFileButStopsExpansionAttacks() {
        String manyUses = "<rdfs:seeAlso rdf:resource='&ns;Payment'/>".repeat(XmlPrecheck.ENTITY_REFERENCES_MAX + 1);
        assertThat(read(withEntities("<!ENTITY ns '" + NS + "'>", manyUses)).triples())
                .isEqualTo(EXPECTED.size() + 1);

        for (int depth : List.of(30, 30_000)) {
            StringBuilder laughs = new StringBuilder("<!ENTITY e0 ''>");
            for (int i = 1; i <= depth; i++) {
                laughs.append("<!ENTITY e%d '&e%d;&e%2$d;'>".formatted(i, i - 1));
            }
            assertThat(refusal(withEntities(laughs.toString(), "<rdf:value>&e" + depth + ";</rdf:value>")))
                    .contains("entities");
        }
        assertThat(refusal(withEntities(
                        "<!ENTITY a '" + "x".repeat(50_000) + "'>",
                        "<rdf:value>" + "&a;".repeat(5_000) + "</rdf:value>")))
                .contains("entities expand beyond the limit");
    }

    @Test
    void decompressionAndNestingAreLimited() {
        OntologyReader small = new OntologyReader(new OntologyLimits(1_000, 100, 10));
        String fits = turtle(" ".repeat(1_000 - utf8(turtle("")).length));
        assertThat(small.read(gzip(utf8(fits))).document()).hasSize(1_000);
        assertThatThrownBy(() -> small.read(gzip(utf8(fits + " "))))
                .hasMessageContaining("larger than 1000 bytes after decompression");
        assertThatThrownBy(() -> small.read(gzip(gzip(gzip(utf8(fits)))))).hasMessageContaining("more than 2 times");
        for (String open : List.of("{ ", "[ :p ", "( ")) {
            assertThat(refusal(turtle(":s :p " + open.repeat(100_000)))).contains("nested deeper");
        }
        for (String open : List.of("<< :s :p ", "<<( :s :p ", ":o {| :p ")) {
            assertThat(refusal(turtle(":s :p " + open.repeat(100_000)))).contains("not Turtle 1.1");
        }
    }

    @Test
    void syntaxErrorsGiveThePlaceAndTheCause() {
        assertThat(refusal(turtle(":Debit rdf:type :Card ."))).contains("line 7, column 8", "'rdf:' is not declared");
        assertThat(refusal(turtle(":A a :B\n:C a :D ."))).contains("line 8", "expected '.'", "near \":C a :D .\"");
        assertThat(refusal(turtle(":A a [ a :B .\n:C a :D ."))).contains("line 7", "expected ']'");
        assertThat(refusal(xml("<rdfs:comment>R&D </rdfs:comment>"))).contains("line 6", "&amp;");
        assertThat(refusal(jsonLd(","))).contains("line 5", "not valid JSON");
        assertThat(refusal(jsonLd("") + jsonLd(""))).contains("line 6", "not valid JSON");
        assertThat(refusal(jsonLd(", {\"@id\": 7}"))).isEqualTo("not valid JSON-LD: invalid keyword id value");
    }

    /** {@code -Dtagbahn.fuzz.rounds=N} runs N mutations of each format. */
    @ParameterizedTest
    @EnumSource(SourceFormat.class)
    void mutatedFileIsStorableOrRejectedInPlainWords(SourceFormat format) {
        String alphabet = "<>\"'{}[]()#@:;,.\\/&%^_|~=? \n\r\0a1é\uFEFF\u2FE0";
        for (int seed = 0; seed < Integer.getInteger("tagbahn.fuzz.rounds", 120); seed++) {
            Random random = new Random(seed);
            StringBuilder text = new StringBuilder(SavedFiles.in(format));
            for (int edits = 1 + random.nextInt(3); edits > 0; edits--) {
                int at = random.nextInt(text.length());
                char inserted = alphabet.charAt(random.nextInt(alphabet.length()));
                text.replace(at, at + random.nextInt(3), random.nextBoolean() ? "" : String.valueOf(inserted));
            }
            List<String> messages;
            try {
                messages = storable(READER, utf8(text.toString())).ontology().warnings();
            } catch (InvalidArgument e) {
                messages = List.of(e.reason());
            } catch (RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + text, e);
            }
            assertThat(String.join("\n", messages))
                    .as("seed %d: %s", seed, text)
                    .doesNotContainPattern("Exception|java\\.|Code: |code=|JAXP|\\[[A-Z_]{3,}[]:]|x-tagbahn");
        }
    }

    private static String withEntities(String declarations, String elements) {
        return xml(elements).replace("<rdf:RDF", "<!DOCTYPE rdf:RDF [" + declarations + "]><rdf:RDF");
    }

    /** Reads a file, and checks that a node gets the same ontology from the document that is stored for it. */
    private static StorableOntology storable(OntologyReader reader, byte[] file) {
        StorableOntology read = reader.read(file);
        Ontology stored;
        try {
            stored = new OntologyParser().parse(read.ontology().iri(), read.format(), read.document());
        } catch (InvalidArgument e) {
            throw new AssertionError("a node rejects " + new String(read.document(), UTF_8), e);
        }
        assertThat(stored.graph().isIsomorphicWith(read.ontology().graph())).isTrue();
        assertThat(stored.contentHash()).isEqualTo(read.ontology().contentHash());
        return read;
    }

    private static Ontology read(String file) {
        return storable(READER, utf8(file)).ontology();
    }

    private static String refusal(String file) {
        InvalidArgument refusal = catchThrowableOfType(InvalidArgument.class, () -> NAMED.read(utf8(file)));
        assertThat(refusal).as(file).isNotNull();
        assertThat(refusal.field()).isEqualTo("document");
        return refusal.reason();
    }

    /** Returns the warnings of an upload to an empty registry. */
    private static List<String> warnings(Ontology ontology) {
        TermClosure closure = TermClosure.of(List.of(ontology));
        List<String> all = new ArrayList<>(ontology.warnings());
        all.addAll(closure.warnings());
        all.addAll(closure.oddities(ontology));
        return all;
    }

    private static byte[] utf8(String text) {
        return text.getBytes(UTF_8);
    }
}
