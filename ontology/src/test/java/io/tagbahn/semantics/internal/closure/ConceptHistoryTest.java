// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.Iri;
import io.tagbahn.model.TagPattern;
import io.tagbahn.semantics.OntologyReader;
import io.tagbahn.semantics.internal.axioms.PlainNames;
import io.tagbahn.semantics.internal.limits.Gzip;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a node remembers of earlier ontologies. */
@Tag("extended")
final class ConceptHistoryTest {

    private static final long SEED = Long.getLong("history.seed", 1);
    private static final String NS = "https://shop.example/ns#";
    private static final String HEAD = "ontology: https://shop.example/ns\nprefix: shop\nconcepts:\n";
    private static final int CONCEPTS = 8;

    private final ConceptHistory history = new ConceptHistory();

    private static TermClosure closure(String... documents) {
        return TermClosure.of(Stream.of(documents)
                .map(text -> new OntologyReader()
                        .read(text.getBytes(StandardCharsets.UTF_8))
                        .ontology())
                .toList());
    }

    private static Iri iri(String name) {
        return new Iri(NS + name);
    }

    private static TermClosure randomTaxonomy(Random random) {
        StringBuilder text = new StringBuilder(HEAD + "  c0:\n");
        List<Integer> kept = IntStream.range(0, CONCEPTS)
                .filter(i -> i == 0 || random.nextInt(4) > 0)
                .boxed()
                .toList();
        for (int i = 1; i < kept.size(); i++) {
            text.append("  c%d: {%s: c%d, services: s%d}\n"
                    .formatted(
                            kept.get(i),
                            random.nextInt(6) == 0 ? "same-as" : "is-a",
                            kept.get(random.nextInt(i)),
                            random.nextInt(3)));
        }
        return closure(text.toString());
    }

    @Test
    void remembersExactlyWhatAChangeTookAway() throws IOException {
        Random random = new Random(SEED);
        List<Iri> concepts =
                IntStream.range(0, CONCEPTS).mapToObj(i -> iri("c" + i)).toList();
        List<Iri> terms = Stream.concat(
                        concepts.stream(),
                        Stream.of("s0", "s1", "s2").map(PlainNames::serviceTerm).map(Iri::new))
                .toList();
        for (int round = 0; round < 60; round++) {
            TermClosure before = randomTaxonomy(random);
            TermClosure after = randomTaxonomy(random);
            ConceptHistory recorded = new ConceptHistory();
            assertThat(recorded.record(before, after, 10, () -> TermsInUse.UNKNOWN))
                    .isTrue();
            ConceptHistory copy = new ConceptHistory();
            copy.merge(recorded.toBytes(Integer.MAX_VALUE));
            for (Iri concept : concepts) {
                for (Iri term :
                        terms.stream().filter(term -> !term.equals(concept)).toList()) {
                    boolean lost = before.isUnder(term, concept) && !after.isUnder(term, concept);
                    boolean removed = !after.knows(concept) || (concepts.contains(term) && !after.knows(term));
                    assertThat(List.of(copy.wasUnder(term, concept, 9, after), copy.wasUnder(term, concept, 10, after)))
                            .as("seed %d, round %d: %s under %s", SEED, round, term, concept)
                            .containsExactly(lost, lost && removed);
                }
            }
        }
    }

    @Test
    void lastMeaningOmitsWhatLeftTheConceptEarlier() {
        TermClosure first = closure(HEAD + "  a:\n  b: {is-a: a}\n  c: {is-a: a, services: x}");
        TermClosure second = closure(HEAD + "  a:\n  b:\n  c: {is-a: a, services: x}");
        TermClosure third = closure(HEAD + "  b:\n  c: {services: x}");
        history.record(first, second, 1, () -> TermsInUse.UNKNOWN);
        history.record(second, third, 2, () -> TermsInUse.UNKNOWN);

        for (String text : List.of("a", "A", "shop:a", NS + "a", "<" + NS + "a>")) {
            ConceptHistory.LastMeaning last = history.lastMeaning(text, third).orElseThrow();
            assertThat(last.patterns()).map(TagPattern::spelling).containsExactlyInAnyOrder(NS + "a", NS + "c");
            assertThat(last.plainNames()).containsExactly(new Iri(PlainNames.serviceTerm("x")));
        }
        assertThat(history.lastMeaning("* * a", third).orElseThrow().patterns())
                .map(TagPattern::spelling)
                .containsExactly("* * <" + NS + "a>");
        assertThat(history.wasUnder(iri("b"), iri("a"), Long.MAX_VALUE, third)).isFalse();
        assertThat(history.lastMeaning("b", third)).isEmpty();
        assertThat(history.lastMeaning("a", first)).isEmpty();
    }

    @Test
    void onlyUnusedFactsMakeRoomForAChangeThatIsTooLarge() throws IOException {
        TermClosure small = closure(HEAD + "  unused:\n  limit:\n  leased: {is-a: limit}\n  watched: {services: x}");
        TermClosure none = TermClosure.empty();
        TermsInUse used = new TermsInUse(
                Set.of(NS + "leased", NS + "c399"), Set.of(iri("limit"), iri("c7")), Set.of("watched", "c390"), true);

        history.record(small, none, 1, () -> {
            throw new AssertionError("the history is not full");
        });
        assertThat(history.lastMeaning("unused", none)).isPresent();
        assertThat(history.record(chain(), none, 2, () -> used)).isTrue();

        ConceptHistory sent = new ConceptHistory();
        sent.merge(history.toBytes(2_000));
        for (ConceptHistory each : List.of(history, sent)) {
            assertThat(each.lastMeaning("unused", none)).isEmpty();
            assertThat(each.wasUnder(iri("leased"), iri("limit"), Long.MAX_VALUE, none))
                    .isTrue();
            assertThat(each.wasUnder(iri("c399"), iri("c7"), Long.MAX_VALUE, none))
                    .isTrue();
            assertThat(each.lastMeaning("watched", none).orElseThrow().plainNames())
                    .hasSize(1);
            assertThat(each.lastMeaning("c390", none).orElseThrow().patterns()).hasSize(10);
        }
        assertThat(Gzip.decompress(
                        history.toBytes(Integer.MAX_VALUE), ConceptHistory.CHARS_MAX, MemoryBudget.UNLIMITED))
                .isPresent();
    }

    @Tag("slow")
    @Test
    void historyGrowsWhileItIsUnknownWhatIsInUse() throws IOException {
        TermClosure none = TermClosure.empty();
        history.record(closure(HEAD + "  small:"), none, 1, () -> TermsInUse.UNKNOWN);

        assertThat(history.record(chain(), none, 2, () -> TermsInUse.UNKNOWN)).isFalse();
        assertThat(history.lastMeaning("small", none)).isPresent();

        history.record(chain(), none, 3, () -> TermsInUse.UNKNOWN);
        assertThat(Gzip.decompress(
                        history.toBytes(Integer.MAX_VALUE), ConceptHistory.CHARS_IN_USE_MAX, MemoryBudget.UNLIMITED))
                .isPresent();
    }

    private static TermClosure chain() {
        StringBuilder chain = new StringBuilder(HEAD + "  c0:\n");
        IntStream.range(1, 400).forEach(i -> chain.append("  c%d: {is-a: c%d}\n".formatted(i, i - 1)));
        return closure(chain.toString());
    }

    @Test
    void damagedHistoryIsRejectedOrUsable() throws IOException {
        history.record(
                closure("concept-tags: true\n" + HEAD + "  a:\n  b: {is-a: a}"),
                TermClosure.empty(),
                1,
                () -> TermsInUse.UNKNOWN);
        byte[] text = Gzip.decompress(history.toBytes(Integer.MAX_VALUE), 10_000, MemoryBudget.UNLIMITED)
                .orElseThrow();
        Random random = new Random(SEED);
        TermClosure none = TermClosure.empty();
        int rejected = 0;
        for (int round = 0; round < 500; round++) {
            byte[] damaged = text.clone();
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt(256);
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (OutputStream out = new GZIPOutputStream(bytes)) {
                out.write(damaged);
            }
            ConceptHistory read = new ConceptHistory();
            try {
                read.merge(bytes.toByteArray());
            } catch (IOException e) {
                rejected++;
            }
            assertThat(read.lastMeaning("a", none)
                            .map(last -> last.patterns().size())
                            .orElse(1))
                    .as("seed %d, round %d", SEED, round)
                    .isPositive();
        }
        assertThat(rejected).isPositive();
        assertThatThrownBy(() -> history.merge(text)).isInstanceOf(IOException.class);
    }
}
