// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.router.RateLimit;
import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.TextFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RoutesParserTest {

    private static List<Route> parse(String yaml) throws BadTextFile {
        return new RoutesParser(RateLimit.NONE, () -> 0, RoutesParserTest::document)
                .parse(TextFile.decode("routes.yaml", yaml.getBytes(StandardCharsets.UTF_8)), warning -> {});
    }

    private static byte[] document(String name) {
        if (!Path.of(name).endsWith("a.rq")) {
            throw new InvalidArgument(name, "no such file");
        }
        return "SELECT ?provider { ?provider <urn:days> ?d FILTER (?d <= ?days) }".getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void errorsOfASelectionNameTheLineAndTheKey() {
        Map.of(
                        "sparql: b.rq", "sparql: b.rq: no such file",
                        "sparql: \"\\0\"", "sparql: not a file name",
                        "sparql: a.rq", "?days",
                        "sparql: a.rq, bind: {days: 2, weeks: 1}", "weeks",
                        "sparql: a.rq, bind: {days: [1, 2]}", "days: expected a single value",
                        "sparql: a.rq, concept: a", "needs exactly one of",
                        "concept: a, bind: {days: 2}", "bind: applies only to sparql",
                        "concept: a, reasoner: a.rq", "reasoner: ",
                        "concept: a, reasoner: ", "reasoner: has no value",
                        "service: a, reasoner: owl", "reasoner: applies only to")
                .forEach((to, error) -> assertThatThrownBy(() -> parse("routes:\n  - to: {" + to + "}"), to)
                        .isInstanceOf(BadTextFile.class)
                        .hasMessageStartingWith("routes.yaml:2: ")
                        .hasMessageContaining(error));
    }

    @Test
    void errorsOfValuesAndRowsNameTheLineAndTheFix() {
        Map.of(
                        "to: {sparql: a.rq, from-request: {day: number}}", "did you mean ?days",
                        "to: {sparql: a.rq, from-request: {days: integer}}", "days: must be iri, number",
                        "to: {sparql: a.rq, from-request: {days: 'shop:'}}", "add a PREFIX line",
                        "to: {sparql: a.rq, from-request: {days: }}", "needs a kind",
                        "to: {sparql: a.rq, from-request: {d: number}}", "?days has no value",
                        "to: {sparql: a.rq, bind: {days: 1}, from-request: {days: number}}", "name it only once",
                        "to: {service: a, from-request: {days: number}}", "applies only to sparql",
                        "{to: {service: a}, rows: header}", "applies only to a route with sparql",
                        "{to: {sparql: a.rq, bind: {days: 1}}, rows: true}", "must be header or body",
                        "{to: {sparql: a.rq, bind: {days: 1}}, rows: body, idempotent: true}", "calls no instance")
                .forEach((rule, error) -> assertThatThrownBy(() -> parse("routes:\n  - " + rule), rule)
                        .isInstanceOf(BadTextFile.class)
                        .hasMessageStartingWith("routes.yaml:2: ")
                        .hasMessageContaining(error));
    }

    @Test
    void selectionsShareABoundedNumberOfCopies() throws BadTextFile {
        String full = IntStream.range(0, RoutesParser.COPIES_MAX)
                .mapToObj(i -> "\n  - to: {concept: a, reasoner: RDFS, namespace: n" + i + "}")
                .collect(Collectors.joining("", "routes:", "\n  - to: {sparql: a.rq, bind: {days: 2}, namespace: "));

        assertThat(parse(full + "n0}")).hasSize(RoutesParser.COPIES_MAX + 1);
        assertThatThrownBy(() -> parse(full + "other}")).hasMessageContaining("at most 16 combinations");
    }

    @Test
    void errorsNameTheLineAndTheKey() {
        Map.of(
                        "match: {prefix: /a}", "to: needs exactly one of",
                        "to: {service: a, tag: b}", "to: needs exactly one of",
                        "to: {servise: a}", "did you mean 'service'",
                        "to: {statement: a b}", "statement: ",
                        "to: {query: {not: a}}", "query: ",
                        "{to: {tag: a}, match: {prefix: pay}}", "prefix: 'pay' must be",
                        "{to: {tag: a}, match: {host: 'a:80'}}", "host: 'a:80' must be",
                        "{to: {tag: a}, timeout: 0s}", "timeout: must be between",
                        "{to: {tag: a}, rate-limit: -1}", "rate-limit: '-1' is not")
                .forEach((rule, error) -> assertThatThrownBy(() -> parse("routes:\n  - " + rule), rule)
                        .isInstanceOf(BadTextFile.class)
                        .hasMessageStartingWith("routes.yaml:2: ")
                        .hasMessageContaining(error));
    }

    @Test
    void namespaceOfARuleMustBeAValidName() {
        assertThatThrownBy(() -> parse("routes:\n  - to: {service: a, namespace: Prod}"))
                .hasMessageContainingAll("routes.yaml:2: ", "did you mean 'prod'");
        assertThatThrownBy(() -> parse("routes:\n  - to: {service: a, namespace: }"))
                .hasMessageContaining("namespace: has no value");
    }

    @Test
    void tiesNeedAQueryAndABoolean() {
        Map.of(
                        "concept: payment, ties: true", "ties: applies only to sparql",
                        "sparql: a.rq, ties: all", "ties: 'all' is not true or false",
                        "sparql: a.rq, ties: ", "ties: has no value")
                .forEach((to, error) -> assertThatThrownBy(() -> parse("routes:\n  - to: {" + to + "}"))
                        .hasMessageContaining(error));
    }

    @Test
    void numberOfRoutesIsBounded() throws BadTextFile {
        String rule = "\n  - to: {service: a}";

        assertThat(parse("routes: []")).isEmpty();
        assertThat(parse("routes:" + rule.repeat(RoutesParser.ROUTES_MAX))).hasSize(RoutesParser.ROUTES_MAX);
        assertThatThrownBy(() -> parse("routes:" + rule.repeat(RoutesParser.ROUTES_MAX + 1)))
                .hasMessageContaining("at most 256");
        assertThatThrownBy(() -> parse("routes:")).hasMessageContaining("routes: []");
    }

    @Test
    void damagedFilesAreParsedOrRejectedCleanly() {
        String valid = """
                routes:
                  - match: {host: "*.shop.example", prefix: /pay/}
                    to: {query: {all: [payment], where: {zone: eu}, limit: 3}}
                    timeout: 2s
                  - {to: {statement: "<urn:a> <urn:b> *"}, rate-limit: 5}
                  - to: {service: a}
                  - to: {sparql: a.rq, bind: {days: 2}, ties: true, reasoner: rdfs}
                """;
        long seed = System.nanoTime();
        Random random = new Random(seed);
        for (int i = 0; i < 1_000; i++) {
            int from = random.nextInt(valid.length() - 8);
            String damaged = valid.substring(0, from)
                    + (char) (' ' + random.nextInt(95))
                    + valid.substring(from + random.nextInt(8));
            try {
                parse(damaged);
            } catch (BadTextFile | RuntimeException e) {
                assertThat(e).as("seed %d: %s", seed, damaged).isInstanceOf(BadTextFile.class);
            }
        }
    }
}
