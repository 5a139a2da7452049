// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rules of tokens, their text form and their size limits. */
final class TokenRuleTest {

    @Test
    void parsesEveryKey() {
        TokenRule rule = TokenRule.parse(" REGISTER,read  namespace=prod namespace=dev name=\"my shop\" name-prefix=a="
                + " tag=eu\ttag-prefix=\"<urn:a> <urn:b> \\\"c\" concept=<urn:pay> concept=payment\r\n");
        assertThat(rule)
                .isEqualTo(new TokenRule(
                        Set.of(Scope.READ, Scope.REGISTER),
                        List.of("prod", "dev"),
                        new TokenLimits(
                                List.of("my shop"),
                                List.of("a="),
                                List.of("<urn:a> <urn:b> \"c"),
                                List.of(new Iri("urn:pay")),
                                List.of("eu"),
                                List.of("payment"))));
        assertThat(rule)
                .hasToString("read,register namespace=prod namespace=dev name=\"my shop\" name-prefix=a= tag=eu"
                        + " tag-prefix=\"<urn:a> <urn:b> \\\"c\" concept=urn:pay concept=payment");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            read                                             | true  | false
            read,register,operate                            | true  | false
            read,register,operate,ontology                   | true  | true
            read namespace=*                                 | true  | true
            read namespace=prod                              | false | true
            """)
    void coversOnlyTheDefaultNamespaceUnlessItSaysOtherwise(String text, boolean coversDefault, boolean coversProd) {
        assertThat(TokenRule.parse(text).covers(Namespace.DEFAULT)).isEqualTo(coversDefault);
        assertThat(TokenRule.parse(text).covers(new Namespace("prod"))).isEqualTo(coversProd);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                      | must start with its scopes
            namespace=prod          | must start with its scopes
            write                   | must be read, register, operate or ontology
            read, register          | without spaces
            read ns=prod            | namespace, name, name-prefix, tag, tag-prefix, concept
            read prod               | expected KEY=VALUE
            read namespace=Prod     | did you mean
            read namespace=         | limits.namespaces[0]
            read name=              | limits.names[0]
            read tag=               | limits.tags[0]
            read concept=           | limits.concepts[0]
            read name="a            | is not closed
            ontology name=a         | cannot be limited
            ontology namespace=prod | all namespaces share the ontologies
            """)
    void rejectsBadText(String text, String message) {
        assertThatThrownBy(() -> TokenRule.parse(text))
                .isInstanceOf(InvalidArgument.class)
                .hasMessageContaining(message);
    }

    @Test
    void limitsTheSizeOfAToken() {
        assertThat(request(32, "read name=a name=b name=c").rules()).hasSize(32);
        assertThatThrownBy(() -> request(33, "read")).hasMessageContaining("at most 32");
        assertThatThrownBy(() -> request(26, "read" + " tag=a".repeat(4))).hasMessageContaining("100 limits");
        assertThatThrownBy(() -> request(26, "read" + " namespace=a".repeat(4))).hasMessageContaining("100 namespaces");
    }

    private static TokenRequest request(int copies, String rule) {
        return new TokenRequest(Collections.nCopies(copies, TokenRule.parse(rule)), Optional.empty(), Optional.empty());
    }

    @Test
    void anyTextIsRejectedOrRoundTrips() {
        List<String> pieces = List.of(
                " name=",
                " tag=",
                " tag-prefix=",
                " concept=",
                " namespace=",
                "a",
                "urn:b",
                "*",
                "\"",
                "\"",
                "\\",
                " ",
                "\t",
                "\u2003",
                "<",
                ">",
                "=",
                ",",
                "%",
                "ü",
                "\ud800");
        SplittableRandom random = new SplittableRandom(1);
        int accepted = 0;
        for (int i = 0; i < 20_000; i++) {
            StringBuilder text = new StringBuilder("read").append(pieces.get(random.nextInt(5)));
            random.ints(random.nextInt(1, 7), 0, pieces.size()).forEach(piece -> text.append(pieces.get(piece)));
            TokenRule rule;
            try {
                rule = TokenRule.parse(text.toString());
            } catch (InvalidArgument e) {
                continue;
            }
            accepted++;
            assertThat(TokenRule.parse(rule.toString())).as("%s", text).isEqualTo(rule);
            assertThat(rule.toString()).doesNotContain("\t", "\n");
        }
        assertThat(accepted).isGreaterThan(1_000);
    }
}
