// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.semantics.internal.reasoning.TestFacts;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A value that cannot be ranked never wins. */
class RankingTest {

    private static final FactGraph SHOP = TestFacts.graphOf(
            List.of(":a a :card ; :days 0 .", ":b a :card ; :days 1 .", ":c a :card ; :days 2 .", ":d a :card ."));

    /** Joins providers that tie with an equals sign. */
    private static String ranking(Providers found) {
        List<String> names = TestFacts.names(found);
        StringBuilder text = new StringBuilder(names.get(0));
        for (int i = 1; i < names.size(); i++) {
            text.append(found.ranks().get(i).equals(found.ranks().get(i - 1)) ? "=" : " ")
                    .append(names.get(i));
        }
        return text.toString();
    }

    private static FactGraph graphWithFees(String... fees) {
        return TestFacts.graphOf(IntStream.range(0, fees.length)
                .mapToObj(i -> ":%c a :card ; :fee %s ; :days %d .".formatted('a' + i, fees[i], -i))
                .toList());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            '10.00' '9.00'                        | b a     | a b     |
            '9.00' 0.25 '-.5' '+10.'              | c b a d | d a b c |
            '9.00' 9.0 9 9e0                      | a=b=c=d | a=b=c=d |
            0.1 '0.1'^^xsd:float 0.10000000000000000001 | a=b c | c a=b |
            '1.2.3' '1.2' 2                       | b c a   | c b a   | #a', the sort key ?fee is a string
            'NaN' '1e3' 1                         | c b a   | c a b   | #a', the sort key ?fee is a string
            '1'@en 2 3                            | b c a   | c b a   | #a', the sort key ?fee is a string
            :free 2 3                             | b c a   | c b a   | #a', the sort key ?fee is a resource
            true 2 3                              | b c a   | c b a   | #a', the sort key ?fee is a boolean
            'May' '2030-01-01'^^xsd:date '2031-01-01'^^xsd:date | b c a | c b a | #a', the sort key ?fee is a string
            'b' 'a' 'c'                           | b a c   | c a b   |
            """)
    void numbersAndDecimalStringsComeFirst(String fees, String ascending, String descending, @Nullable String warning) {
        FactGraph graph = graphWithFees(fees.split(" "));

        Providers found = TestFacts.select(graph, "{ ?provider :fee ?fee } ORDER BY ?fee");

        assertThat(ranking(found)).isEqualTo(ascending);
        assertThat(ranking(TestFacts.select(graph, "{ ?provider :fee ?fee } ORDER BY DESC(?fee)")))
                .isEqualTo(descending);
        assertThat(found.diagnostics())
                .hasSize(warning == null ? 0 : 1)
                .allSatisfy(text -> assertThat(text).contains(warning));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2032-01-01T00:00:00Z 2031-01-01 2030-01-01T00:00:00Z              | c b a | a b c
            2031-01-01T23:59 2031-01-01T23:58:59.5 2031-01-02                 | b a c | c a b
            2031-01-01T01:00+02:00 2031-01-01 2031-01-01T00:00Z               | a b=c | b=c a
            2031-01-01-01:00 2031-01-01T00:00:00.1 2030-12-31T24:00:00        | c b a | a b c
            soon 2031-01-01T25:00 2031-01-01                                  | c b a | c a b
            """)
    void datesOfSchemaOrgRankByTime(String dates, String ascending, String descending) {
        FactGraph graph = graphWithFees(
                dates.replaceAll("\\S+", "'$0'^^<http://schema.org/Date>").split(" "));

        Providers found = TestFacts.select(graph, "{ ?provider :fee ?date } ORDER BY ?date");

        assertThat(ranking(found)).isEqualTo(ascending);
        assertThat(ranking(TestFacts.select(graph, "{ ?provider :fee ?date } ORDER BY DESC(?date)")))
                .isEqualTo(descending);
        assertThat(found.diagnostics()).hasSize(dates.contains("soon") ? 1 : 0);
    }

    @Test
    void nextKeyDecidesBetweenSpellingsOfOneNumber() {
        FactGraph graph = graphWithFees("1", "'1.00'", "1.0", "2");

        assertThat(ranking(TestFacts.select(graph, "{ ?provider :fee ?fee ; :days ?d } ORDER BY ?fee ?d")))
                .isEqualTo("c b a d");
    }

    @Test
    void stringOfMoreThanAThousandDigitsIsNoNumber() {
        FactGraph graph = graphWithFees("'" + "9".repeat(1_001) + "'", "'" + "9".repeat(1_000) + "'", "1");

        assertThat(ranking(TestFacts.select(graph, "{ ?provider :fee ?fee } ORDER BY DESC(?fee)")))
                .isEqualTo("b c a");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            { ?provider :days ?d }                                                             | 1 / ?d     | c b a   | b c a
            { ?provider :days ?d }                                                             | ?d / (?d * 1e0) | b=c a | b=c a
            { ?provider :days ?d }                                                             | 1e0 / ?d   | c b a   | b c a
            { ?provider :days ?d }                                                             | xsd:double(1) / ?d | c b a | a b c
            { ?provider :days ?d BIND (1 / ?d AS ?e) }                                         | ?e         | c b a   | b c a
            (1 / ?d AS ?e) { ?provider :days ?d }                                              | ?e         | c b a   | b c a
            { ?provider a :card OPTIONAL { ?provider :days ?d } }                              | ?d         | a b c d | c b a d
            { ?provider a :card OPTIONAL { ?provider :days ?d } }                              | 1 / ?d     | c b a=d | b c a=d
            { ?provider a :card OPTIONAL { ?provider :days ?d BIND (1 / ?d AS ?e) } }          | ?e         | c b a=d | b c a=d
            { { ?provider :days ?d BIND (1 / ?d AS ?e) } UNION { ?provider a :card MINUS { ?provider :days [] } } } | ?e | c b a=d | b c a=d
            { ?provider a :card OPTIONAL { SELECT ?provider (1 / ?d AS ?e) { ?provider :days ?d } } } | ?e  | c b a=d | b c a=d
            { SELECT ?provider ?e { ?provider a :card OPTIONAL { ?provider :days ?d BIND (1 / ?d AS ?e) } } } | ?e | c b a=d | b c a=d
            { ?provider :days ?d } GROUP BY ?provider                                          | SUM(1 / ?d) | c b a  | b c a
            { ?provider :days ?d } GROUP BY ?provider (1 / ?d AS ?e)                           | ?e         | c b a   | b c a
            { ?provider :days ?d VALUES (?d ?e) { (0 1) (1 UNDEF) (2 2) } }                    | ?e         | a c b   | c a b
            """)
    void failedOrUnboundKeyComesLast(String rows, String key, String ascending, String descending) {
        assertThat(ranking(TestFacts.select(SHOP, rows + " ORDER BY ASC(" + key + ")")))
                .isEqualTo(ascending);
        assertThat(ranking(TestFacts.select(SHOP, rows + " ORDER BY DESC(" + key + ")")))
                .isEqualTo(descending);
    }
}
