// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.parsing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Match;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPattern;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyReader;
import io.tagbahn.semantics.OntologyScope;
import io.tagbahn.semantics.TaxonomySource;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.closure.Concepts;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.matching.MatchResult;
import io.tagbahn.semantics.internal.matching.TagIndex;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Taxonomies in YAML, plain names in inference, and the names of concepts. */
final class TaxonomyTest {

    private static final String NS = "https://shop.example/ns#";
    private static final String HEAD = "ontology: https://shop.example/ns\nprefix: shop\nconcepts:\n";
    private static final String SHOP = HEAD + """
              payment:
                label: Takes a "payment"
                synonyms: [billing]
              card-payment:
                is-a: [payment]
                services: [stripe, "old cards", "cards:v1"]
              wallet-payment:
                is-a: shop:payment
                tags: wallet
            """;

    private static Ontology read(String text) {
        return new OntologyReader().read(text.getBytes(StandardCharsets.UTF_8)).ontology();
    }

    private static TermClosure closure(String... documents) {
        return TermClosure.of(Stream.of(documents).map(TaxonomyTest::read).toList());
    }

    private static TagIndex index(TermClosure closure, String... tags) {
        return TagIndex.of(closure, Tag.parseAll("tags", List.of(tags)));
    }

    private static List<String> found(TagIndex index, String query) {
        return index.match(MatchQuery.parse(query)).matches().stream()
                .map(Match::tag)
                .toList();
    }

    @ParameterizedTest
    @EnumSource(OntologyScope.class)
    void registeredNamesMatchTheirConceptsWithoutBeingStored(OntologyScope scope) {
        Ontology shop = read(SHOP);
        TermClosure closure = TermClosure.of(List.of(shop), scope);
        TagIndex index = index(closure, "stripe", "old cards", "wallet", "unmentioned");

        MatchResult result = index.match(MatchQuery.parse("payment").explained());

        assertThat(result.matches()).extracting(Match::tag).containsExactly("old cards", "stripe", "wallet");
        assertThat(result.serviceNames()).containsExactlyInAnyOrder("old cards", "stripe");
        assertThat(result.matches().get(1).explanation())
                .hasSize(2)
                .last()
                .isEqualTo("<urn:tagbahn:service:stripe> <" + Vocabulary.RDFS + "subClassOf> <" + NS + "card-payment>");
        assertThat(found(index(closure, "cards:v1"), "card-payment")).containsExactly("cards:v1");
        assertThat(index.size()).isZero();
        assertThat(shop.concepts()).isEqualTo(3);
        assertThat(List.of(shop.warnings(), closure.warnings(), closure.oddities(shop)))
                .allMatch(List::isEmpty);
    }

    @Test
    void nameThatIsPlacedAsServiceAndAsTagMatchesOnceAndAdmitsAllInstances() {
        TermClosure closure = closure(HEAD + "  a: {services: x}\n  b: {is-a: a, tags: x}");

        MatchResult result = index(closure, "x").match(MatchQuery.parse("a"));

        assertThat(result.matches()).hasSize(1);
        assertThat(result.serviceNames()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(OntologyScope.class)
    void conceptTagsPlaceOnlyTheExactNames(OntologyScope scope) {
        Ontology shop = read("concept-tags: true\n" + SHOP);
        TermClosure closure = TermClosure.of(List.of(shop), scope);
        String[] tags = {"card-payment", "payment", "Payment", "billing", "stripe"};

        assertThat(found(index(closure, tags), "payment")).containsExactly("payment", "card-payment", "stripe");
        assertThat(found(index(closure(SHOP), tags), "payment")).containsExactly("stripe");
        assertThat(found(index(closure("concept-tags: false\n" + SHOP), tags), "payment"))
                .containsExactly("stripe");
        assertThat(closure.concepts().namedByTag("payment")).containsExactly(new Iri(NS + "payment"));
        assertThat(closure.concepts().namedByTag("wallet")).isEmpty();
        assertThat(shop.concepts()).isEqualTo(3);
        assertThat(List.of(shop.warnings(), closure.warnings(), closure.oddities(shop)))
                .allMatch(List::isEmpty);
        assertThatThrownBy(() -> read("concept-tags: maybe\n" + SHOP)).hasMessageContaining("line 1: concept-tags");
    }

    @Test
    void sharedConceptTagDoesNotMakeTwoConceptsEquivalent() {
        String bank = "concept-tags: true\nontology: https://bank.example/ns\nprefix: bank\nconcepts:\n  payment:\n";
        TagIndex index = index(closure("concept-tags: true\n" + SHOP, bank), "payment", "stripe");

        assertThat(found(index, "bank:payment")).containsExactly("payment");
        assertThat(found(index, "shop:payment")).containsExactly("payment", "stripe");
    }

    @Test
    void storedTurtleKeepsItsYamlUntilItIsEdited() {
        Random random = new Random(5);
        List<String> pieces = List.of(
                "%",
                "%000a", "\\u12", "\"\"\"", "<", "{", "é", "\uD83D\uDE00", "\t", "$1", "\n#| ", "\r\n#", "@prefix ");
        for (int i = 0; i < 30; i++) {
            StringBuilder yaml = new StringBuilder(i % 2 == 0 ? "\uFEFF" : "").append(SHOP + "# ");
            random.ints(i == 0 ? 30_000 : i, 0, pieces.size()).forEach(piece -> yaml.append(pieces.get(piece)));
            byte[] file = yaml.toString().getBytes(StandardCharsets.UTF_8);

            byte[] stored = new OntologyReader().read(file).document();
            byte[] restored = new OntologyReader().read(stored).document();
            byte[] edited = new String(stored, StandardCharsets.UTF_8)
                    .replaceFirst("billing", "bills")
                    .getBytes(StandardCharsets.UTF_8);

            assertThat(TaxonomySource.of(restored).orElseThrow()).isEqualTo(file);
            assertThat(TaxonomySource.of(edited)).isEmpty();
        }
    }

    @Test
    void statementPatternTakesShortNamesOfConceptsPropertiesAndIndividuals() {
        TermClosure closure = closure(SHOP, """
                @prefix money: <https://money.example/ns#> .
                @prefix owl: <http://www.w3.org/2002/07/owl#> .
                money:accepts a owl:ObjectProperty . money:EUR a money:Currency . money:Currency a owl:Class .
                """);
        String tag = "<" + NS + "card-payment> <https://money.example/ns#accepts> <https://money.example/ns#EUR>";
        TagIndex index = index(closure, tag);

        for (String pattern : List.of(
                "payment accepts EUR", "billing * * .", "* money:accepts currency", "<" + NS + "payment> accepts *")) {
            assertThat(found(index, pattern)).as(pattern).containsExactly(tag);
        }
        assertThat(found(index, "payment accepts \"a b\"@en")).isEmpty();
        assertThat(found(index(closure, "stripe"), "* a payment")).containsExactly("stripe");
        assertThatThrownBy(() -> found(index, "payment acepts *")).hasMessageContaining("did you mean 'accepts'?");
        assertThatThrownBy(() -> found(index, "pay * *"))
                .hasMessageContaining("did you mean 'card-payment' or 'payment' or 'wallet-payment'?");
        assertThat(index.hasMatch(MatchQuery.parse("pay * *"))).isFalse();
    }

    @Test
    void damagedPatternIsRejectedOrKeepsItsSpelling() {
        Random random = new Random(11);
        String alphabet = " \t*<>\"\\:._a@^/";
        for (int i = 0; i < 5_000; i++) {
            StringBuilder text = new StringBuilder(i % 2 == 0 ? "shop:pay a \"x y\"@en ." : "* accepts <urn:x>");
            for (int edit = random.nextInt(3); edit >= 0; edit--) {
                text.setCharAt(random.nextInt(text.length()), alphabet.charAt(random.nextInt(alphabet.length())));
            }
            TagPattern pattern;
            try {
                pattern = TagPattern.parseQuery(text.toString());
            } catch (InvalidArgument e) {
                continue;
            }
            assertThat(TagPattern.parseQuery(pattern.spelling())).isEqualTo(pattern);
        }
    }

    @Test
    void conceptIsFoundByEveryFormOfItsName() {
        TagIndex index = index(closure(SHOP), "stripe", "shop:payment");

        for (String name : List.of("payment", "PAYMENT", "billing", NS + "payment")) {
            assertThat(found(index, name)).as(name).containsExactly("stripe");
        }
        assertThat(found(index, "shop:payment")).containsExactly("shop:payment", "stripe");
        assertThatThrownBy(() -> found(index, "paymnet")).hasMessageContaining("did you mean 'payment'?");
    }

    @Test
    void ambiguousNameListsItsCandidatesUnlessTheyAreEquivalent() {
        String bank = "ontology: https://bank.example/ns\nprefix: bank\nconcepts:\n  payment:\n";
        Concepts concepts = closure(SHOP, bank).concepts();

        assertThatThrownBy(() -> concepts.find("payment")).hasMessageContainingAll("bank:payment", "shop:payment");
        assertThat(concepts.nameOf(new Iri(NS + "payment"))).isEqualTo("shop:payment");
        assertThat(concepts.shortNamesOffered("stripe", List.of("wallet")))
                .containsExactly("card-payment", "wallet-payment");
        assertThat(concepts.shortNamesOffered("other", List.of("stripe"))).isEmpty();
        assertThat(closure(SHOP, bank + "    same-as: " + NS + "payment")
                        .concepts()
                        .find("payment"))
                .isPresent();
    }

    @Test
    void schemaOrgIsBrowsableAndLendsItsPrefix() {
        Path file = Path.of("src/test/resources/ontologies/schemaorg-30.0-all-https.ttl");
        Ontology schema = new OntologyReader().read(file).ontology();
        TermClosure loaded = TermClosure.of(List.of(schema));
        Concepts concepts = loaded.concepts();
        OntologyReader reader = new OntologyReader().withPrefixesOf(new Closure(loaded));
        Ontology shop = reader.read(
                        (HEAD + "  pay: {is-a: schema:PayAction, services: s}").getBytes(StandardCharsets.UTF_8))
                .ontology();

        assertThat(concepts.find("Organization")).contains(new Iri("https://schema.org/Organization"));
        assertThat(concepts.all().stream()
                        .filter(iri -> concepts.parents(iri).isEmpty())
                        .map(concepts::nameOf))
                .contains("Thing")
                .hasSizeLessThan(20);
        assertThat(found(index(TermClosure.of(List.of(schema, shop)), "s"), "Action"))
                .containsExactly("s");
        assertThatThrownBy(
                        () -> reader.read((HEAD + "  pay: {is-a: schema:PayActon}").getBytes(StandardCharsets.UTF_8)))
                .hasMessageContaining("did you mean <https://schema.org/PayAction>?");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            payment:;card: {is-a: paymnet}     | line 5: is-a: unknown concept 'paymnet'; did you mean 'payment'?
            a: {is-a: b};b: {is-a: c};c: {is-a: b} | line 6: is-a: a cycle: b is-a c is-a b
            a: {is-a: a}                       | line 4: is-a: a cycle: a is-a a
            card payment:                      | line 4: card payment: not a valid concept name
            a: {service: x}                    | line 4: service: unknown key; did you mean 'services'?
            a: {services: [ok, <x>]}           | is not a valid name
            a: {is-a: bank:b}                  | line 4: is-a: unknown prefix 'bank'
            a:;a:                              | line 5
            a: [                               | line
            ""                                 | line 3: concepts: at least one concept is required
            """)
    void errorNamesLineAndCause(String concepts, String expected) {
        assertThatThrownBy(() -> read(HEAD + "  " + concepts.replace(";", "\n  ")))
                .isInstanceOf(InvalidArgument.class)
                .hasMessageContaining(expected);
    }

    @Test
    void limitsHold() {
        StringBuilder chain = new StringBuilder(HEAD);
        for (int i = 0; i < 20_000; i++) {
            chain.append("  c" + i + ": {is-a: c" + (i + 1) % 20_000 + "}\n");
        }
        assertThatThrownBy(() -> read(chain.toString())).hasMessageContaining("c9 ... is-a c0");
        assertThatThrownBy(() -> read(SHOP + "#".repeat(Taxonomy.CHARS_MAX))).hasMessageContaining("at most 8388608");
        assertThatThrownBy(() -> read(HEAD + "  a: {synonyms: [" + "x,".repeat(101) + "]}"))
                .hasMessageContaining("at most 100");
    }

    @Test
    void damagedTaxonomyIsReadOrRejectedByLine() {
        Random random = new Random(23);
        String alphabet = " \n\t:-#[]{},&*\"'<>\\%/é\u0000\u2028a";
        for (int i = 0; i < 1_000; i++) {
            StringBuilder text = new StringBuilder(SHOP);
            for (int edit = random.nextInt(3); edit >= 0; edit--) {
                text.setCharAt(random.nextInt(text.length()), alphabet.charAt(random.nextInt(alphabet.length())));
            }
            try {
                TermClosure.of(List.of(new OntologyReader()
                        .expectingMediaType(OntologyReader.YAML)
                        .read(text.toString().getBytes(StandardCharsets.UTF_8))
                        .ontology()));
            } catch (InvalidArgument e) {
                assertThat(e.field()).as(text.toString()).isEqualTo("document");
            }
        }
    }
}
