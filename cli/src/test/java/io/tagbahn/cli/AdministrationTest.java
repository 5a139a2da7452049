// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.cli.command.AccessOptions;
import io.tagbahn.cli.command.RegistryOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Managing tokens and namespaces: who may do what, and what the commands tell an operator. */
@Tag("extended")
final class AdministrationTest {

    @TempDir
    private static Path folder;

    private static TestingNode node;
    private static String root;

    @BeforeAll
    static void start() throws IOException {
        Path data = folder.resolve("node");
        root = TestingRun.of("token", "bootstrap", "--data-dir", data.toString())
                .out()
                .strip();
        node = TestingNode.start(data, Map.of("access.mode", "tokens"));
        await().until(() -> run(root, "token list").exitCode() == 0);
        String taxonomy = "ontology: https://shop.example/ns\nprefix: shop\nconcepts:\n  payment: {}\n  shipping: {}\n";
        succeed(root, "ontology put " + Files.writeString(folder.resolve("shop.yaml"), taxonomy));
        succeed(root, "namespace create prod");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    /** @param rules each is passed with {@code --allow} */
    private static Outcome run(String token, String command, String... rules) {
        List<String> arguments = new ArrayList<>(List.of(command.split(" ")));
        List.of(rules).forEach(rule -> arguments.add("--allow=" + rule));
        return new TestingRun()
                .with(RegistryOptions.VARIABLE, node.address())
                .with(AccessOptions.TOKEN, token)
                .run(arguments.toArray(String[]::new));
    }

    private static Outcome succeed(String token, String command, String... rules) {
        Outcome outcome = run(token, command, rules);
        assertThat(outcome.exitCode()).as("%s: %s", command, outcome).isZero();
        return outcome;
    }

    private static void assertRefused(String token, String command, String message) {
        Outcome outcome = run(token, command);
        assertThat(outcome.exitCode()).as("%s: %s", command, outcome).isEqualTo(2);
        assertThat(outcome.err()).contains(message);
    }

    private static String token(String... rules) {
        return succeed(root, "token create", rules).out().strip();
    }

    private static String id(String token) {
        return token.split("_", -1)[1];
    }

    @Test
    void addingAFallbackNeedsUnlimitedReadOnIt() {
        succeed(root, "namespace create shared");
        succeed(root, "namespace create pr-1");
        String previews =
                token("operate namespace=*", "read namespace=pr-1 namespace=shared", "read namespace=prod name=docs");

        assertRefused(previews, "namespace set pr-1 --fallback shared,prod", "'read namespace=prod'");
        assertRefused(previews, "namespace create pr-2 --fallback prod", "'read namespace=prod'");
        assertRefused(previews, "namespace set pr-1 --fallback default", "'read namespace=default'");
        succeed(previews, "namespace set pr-1 --fallback shared");

        succeed(root, "namespace set pr-1 --fallback prod");
        succeed(previews, "namespace set pr-1 --max-instances 3");
        succeed(previews, "namespace set pr-1 --no-fallback");
    }

    @Test
    void aTokenCannotRevokeOneThatReachesFurther() {
        String full = succeed(root, "token create --scope read,register,operate,ontology")
                .out()
                .strip();
        String local = succeed(root, "token create --scope read,register").out().strip();

        for (String operator : List.of(
                token("operate"),
                succeed(root, "token create --scope operate").out().strip())) {
            assertRefused(operator, "token revoke " + id(full), "operate namespace=*");
            succeed(operator, "token revoke " + id(local));
        }
        succeed(full, "token list");
        succeed(token("operate namespace=*"), "token revoke " + id(full));
    }

    @Test
    void deletingAndCreatingANamespaceNameItsTokens() {
        succeed(root, "namespace create reused");
        String team = token("read namespace=prod", "register namespace=reused");
        String revoked = token("read namespace=reused");
        String other = token("read namespace=*");
        succeed(root, "token revoke " + id(revoked));

        for (String command : List.of("namespace delete reused", "namespace create reused")) {
            assertThat(succeed(root, command).err())
                    .contains("warning", id(team), "token revoke")
                    .doesNotContain(id(revoked), id(other), id(root));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            read name=card*                              | did you mean name-prefix=card?
            read name-prefix=card*                       | did you mean name-prefix=card?
            read tag=v*                                  | did you mean tag-prefix=v?
            read name=*                                  | leave the limit out
            read concept=shop:paymnet                    | did you mean 'payment'?
            read concept=https://shop.example/ns#shiping | did you mean 'shipping'?
            read concept=shpo:payment                    | did you mean 'payment'?
            read concept=https://other.example/ns#later  | no ontology knows
            """)
    void aLimitThatMatchesNothingGetsAWarning(String rule, String warning) {
        assertThat(succeed(root, "token create", rule).err())
                .containsOnlyOnce("warning")
                .contains(warning);
    }

    @Test
    void otherWaysToCreateATokenWarnTooAndRightLimitsDoNot() {
        assertThat(succeed(root, "token create --scope read --name card*").err())
                .contains("name-prefix=card");
        assertThat(succeed(root, "token bootstrap --data-dir " + folder.resolve("other"), "read name=card*")
                        .err())
                .contains("name-prefix=card");
        assertThat(succeed(root, "token create", "read name-prefix=card concept=shop:payment concept=shipping")
                        .err())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            name=cards concept=payment | --tag v2 --tag eu  | tag=v2 tag=eu
            name=cards                 | --tag cards:v1     | tag=cards:v1
            name=cards concept=payment | --concept shipping | concept=https://shop.example/ns#shipping
            """)
    void aDeniedTagNamesTheLimitThatAllowsIt(String limits, String tags, String addition) {
        String rule = "register namespace=prod " + limits;
        String register = "register --once --name cards --address 10.0.0.1:1 --id " + addition.length() + " " + tags;

        assertRefused(token(rule), register, "'" + addition + "'");
        succeed(token(rule + " " + addition), register);
    }
}
