// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference.explain;

import io.tagbahn.semantics.internal.description.DescriptionText;
import io.tagbahn.text.Plural;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/** The sentences of one explanation, and the limits on their number and length. */
final class ExplanationText {

    static final int SENTENCES_MAX = 20;
    static final int SENTENCE_CHARS_MAX = 2_000;
    private static final int QUOTED_CHARS_MAX = 255;
    private static final int LISTED_MAX = 5;

    private final List<String> sentences = new ArrayList<>();
    private int omitted;

    void add(String sentence) {
        add(() -> sentence);
    }

    private void add(Supplier<String> sentence) {
        if (sentences.size() < SENTENCES_MAX) {
            sentences.add(abbreviated(sentence.get(), SENTENCE_CHARS_MAX));
        } else {
            omitted++;
        }
    }

    /**
     * Adds one sentence for each distinct claim about the candidates.
     *
     * @param start precedes the id of the instance that the sentence names
     */
    void addFacts(String start, List<Candidate> candidates, Function<Candidate, List<Fact>> facts) {
        record About(Candidate candidate, Fact fact) {}
        Map<String, List<About>> byClaim = new LinkedHashMap<>();
        for (Candidate candidate : candidates) {
            for (Fact fact : facts.apply(candidate)) {
                byClaim.computeIfAbsent(fact.claim(), claim -> new ArrayList<>())
                        .add(new About(candidate, fact));
            }
        }
        byClaim.forEach((claim, all) -> add(() -> {
            About first = all.get(0);
            String others = all.size() == 1 ? "" : ", like " + Plural.of(all.size() - 1L, "other") + ",";
            return start + quoted(first.candidate().instance().id().value()) + others + " " + claim
                    + first.fact().detail().get();
        }));
    }

    /** @param remarks are about the explanation as a whole, and are never left out */
    List<String> endWith(List<String> remarks) {
        List<String> all = new ArrayList<>(sentences);
        if (omitted > 0) {
            all.add("this explanation leaves out " + Plural.of(omitted, "more finding"));
        }
        all.addAll(remarks);
        return all;
    }

    static String quoted(Object text) {
        return "'" + abbreviated(DescriptionText.withOriginalNames(text.toString())) + "'";
    }

    static String abbreviated(String text) {
        return abbreviated(text, QUOTED_CHARS_MAX);
    }

    private static String abbreviated(String text, int charsMax) {
        return text.codePointCount(0, text.length()) <= charsMax
                ? text
                : text.substring(0, text.offsetByCodePoints(0, charsMax)) + "...";
    }

    /** Returns "a, b and c", with a count in place of the items beyond the first few. */
    static String listed(Collection<String> items, String conjunction) {
        List<String> shown = new ArrayList<>(items.stream().limit(LISTED_MAX).toList());
        if (items.size() > LISTED_MAX) {
            shown.add(items.size() - LISTED_MAX + " more");
        }
        String last = shown.remove(shown.size() - 1);
        return shown.isEmpty() ? last : String.join(", ", shown) + " " + conjunction + " " + last;
    }

    /** Lists the distinct names in quotes and in alphabetical order. */
    static String names(Collection<String> names) {
        return listed(
                names.stream().distinct().sorted().map(ExplanationText::quoted).toList(), "and");
    }
}
