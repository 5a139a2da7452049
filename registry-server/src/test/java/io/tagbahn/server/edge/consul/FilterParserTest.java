// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.InvalidArgument;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FilterParserTest {

    private static final long SEED = 24;
    private static final Documents DOCUMENTS = new Documents("dc1");
    private static final Object SAMPLE = DOCUMENTS.healthEntry(Documents.SAMPLE);
    private static final Object ENTRY = DOCUMENTS.healthEntry(ConsulRegistrationTest.instance(
            "{'Name':'web','Port':80,'Tags':['v1','a b'],'Meta':{'env':'prod','a.b':'1.5'},'Check':{'TTL':'1s'}}"));

    private static final List<String> TRUE = List.of(
            "Service.Meta.env == prod",
            "Service.Meta[\"a.b\"]==1.5",
            "Service.Meta.absent != \"\"",
            "Service.Meta.absent is empty",
            "`a b` in Service.Tags",
            "v2 not in Service.Tags",
            "Service.Tags contains \"v1\"",
            "Service.Tags is not empty",
            "env in Service.Meta",
            "ro in Service.Meta.env",
            "Service.Port == 80",
            "Checks.CheckID == serfHealth",
            "Checks.CheckID != serfHealth",
            "Node.Meta is empty");
    private static final List<String> FALSE = List.of(
            "Service.Meta.env == \"Prod\"",
            "Service.Meta.env != `prod`",
            "Service.Meta.absent == \"\"",
            "v in Service.Tags",
            "Service.Tags not contains v1",
            "Service.Service is empty",
            "Service.Port == -80",
            "Service.ID == \"a\\\"b\"",
            "Checks.Status == warning");

    private record Expression(String text, boolean value) {}

    /** Builds an expression without redundant parentheses, so that its value depends on precedence. */
    private static Expression random(RandomGenerator random, int level, int depth) {
        if (level < 2) {
            Expression left = random(random, level + 1, depth);
            if (random.nextInt(3) > 0) {
                return left;
            }
            Expression right = random(random, level + 1, depth);
            return level == 0
                    ? new Expression(left.text + " or " + right.text, left.value || right.value)
                    : new Expression(left.text + "\tand " + right.text, left.value && right.value);
        }
        int choice = random.nextInt(depth < 3 ? 4 : 2);
        if (choice < 2) {
            List<String> comparisons = choice == 0 ? TRUE : FALSE;
            return new Expression(comparisons.get(random.nextInt(comparisons.size())), choice == 0);
        }
        Expression inner = random(random, choice == 2 ? 2 : 0, depth + 1);
        return choice == 2
                ? new Expression("not " + inner.text, !inner.value)
                : new Expression("(" + inner.text + ")", inner.value);
    }

    @Test
    void evaluatesRandomExpressions() {
        RandomGenerator random = new SplittableRandom(SEED);
        for (int i = 0; i < 3_000; i++) {
            Expression expression = random(random, 0, 0);
            assertThat(FilterParser.parse(expression.text, SAMPLE).test(ENTRY))
                    .as("seed %d: %s", SEED, expression.text)
                    .isEqualTo(expression.value);
        }
    }

    @Test
    void aMutatedExpressionIsEvaluatedOrRefused() {
        RandomGenerator random = new SplittableRandom(SEED);
        int matches = 0;
        for (int i = 0; i < 20_000; i++) {
            String text = ConsulRegistrationTest.mutated(random(random, 0, 2).text, random);
            try {
                matches += FilterParser.parse(text, SAMPLE).test(ENTRY) ? 1 : 0;
            } catch (InvalidArgument e) {
                assertThat(e.field()).as("seed %d: %s", SEED, text).isEqualTo("filter");
            }
        }
        assertThat(matches).isPositive();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Service.Nothing == 1",
                "Service.Tags == v1",
                "Service.Port == eighty",
                "Service.Meta.a.b == 1",
                "Service == 1",
                "x in Checks",
                "Service.ID matches web",
                "Service.ID == \"web",
                "(Service.Port == 1",
                "Service.Port == 1 Service.Port",
                " "
            })
    void refusesWhatItDoesNotUnderstand(String text) {
        assertThatThrownBy(() -> FilterParser.parse(text, SAMPLE)).isInstanceOf(InvalidArgument.class);
    }

    @Test
    void limitsLengthAndDepth() {
        assertThatThrownBy(() -> FilterParser.parse("(".repeat(FilterParser.CHARS_MAX), SAMPLE))
                .hasMessageContaining("nested");
        assertThatThrownBy(() -> FilterParser.parse("not ".repeat(FilterParser.CHARS_MAX), SAMPLE))
                .hasMessageContaining("characters");
    }
}
