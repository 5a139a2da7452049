// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.Output;
import io.tagbahn.cli.console.StopSignal;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

@Tag("extended")
final class CommandSyntaxTest {

    private static final CommandLine GRAMMAR = grammar();

    static CommandLine grammar() {
        Environment unused = new Environment(
                InputStream.nullInputStream(),
                new Output(OutputStream.nullOutputStream()),
                new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8),
                Map.of(),
                () -> 0,
                new StopSignal());
        return new Tagbahn(unused).commandLine();
    }

    static Stream<String> commands() {
        return GRAMMAR.getSubcommands().keySet().stream();
    }

    @Test
    void commandsMatchTheContract() {
        assertThat(GRAMMAR.getSubcommands().keySet())
                .contains(
                        "demo",
                        "serve",
                        "cluster",
                        "bench",
                        "register",
                        "deregister",
                        "set-status",
                        "node",
                        "discover",
                        "names",
                        "members",
                        "owners");
    }

    @ParameterizedTest
    @MethodSource("commands")
    void commandHelpListsAllOptions(String command) {
        Outcome help = TestingRun.of(command, "--help");
        assertThat(help.exitCode()).isZero();
        assertThat(help.err()).isEmpty();
        assertThat(help.out()).startsWith("Usage: tagbahn " + command);
        CommandLine grammar = requireNonNull(GRAMMAR.getSubcommands().get(command));
        for (OptionSpec option : grammar.getCommandSpec().options()) {
            assertThat(help.out()).contains(option.longestName());
            assertThat(option.description()).as(option.longestName()).isNotEmpty();
        }
        for (ArgSpec parameter : grammar.getCommandSpec().positionalParameters()) {
            assertThat(help.out()).contains(parameter.paramLabel());
        }
    }

    @ParameterizedTest
    @MethodSource("commands")
    void unknownOptionPointsToHelpAndExitsWithTwo(String command) {
        Outcome outcome = TestingRun.of(command, "--no-such-option");
        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(outcome.out()).isEmpty();
        assertThat(outcome.err()).startsWith("tagbahn: ").contains("Run 'tagbahn " + command + " --help'");
    }

    @ParameterizedTest
    @MethodSource("commands")
    void everyCommandPrintsTheVersion(String command) {
        Outcome outcome = TestingRun.of(command, "--version");
        assertThat(outcome.exitCode()).isZero();
        assertThat(outcome.out()).startsWith("tagbahn ");
    }

    @ParameterizedTest
    @MethodSource("commands")
    void usageMistakeTakesTwoLines(String command) {
        assertThat(TestingRun.of(command, "--no-such-option").err()).hasLineCount(2);
    }

    @Test
    void helpGroupsOptionsWithTheCommonOnesFirst() {
        String help = TestingRun.of("register", "--help").out();

        assertThat(help.lines().findFirst())
                .contains("Usage: tagbahn register --name=NAME --address=HOST:PORT [OPTIONS]");
        assertThat(help)
                .containsSubsequence(
                        "Options:",
                        "--name",
                        "--tag",
                        "Health check:",
                        "--check-interval",
                        "Connection:",
                        "--registry",
                        "Token and TLS:",
                        "--tls-key",
                        "General:",
                        "--help");
    }

    @ParameterizedTest
    @CsvSource({
        "names --limt 3, --limit",
        "register --nmae books --address 10.0.0.5:80, --name",
        "discover -name books, --name",
        "services -namespace=prod, --namespace",
        "token create -out a.token, --out",
        "ns list, namespace",
        "discover --tags=a, --tag",
        "serve --port 1, --listen",
        "token create --scopes read, --scope",
        "disover, discover",
        "help disover, discover",
        "token lsit, list"
    })
    void nearMissIsSuggested(String line, String meant) {
        Outcome outcome = TestingRun.of(line.split(" ", -1));
        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(outcome.err()).contains("did you mean " + meant + "?");
    }

    @ParameterizedTest
    @CsvSource({"help, COMMAND", "help discover, discover", "help token list, token list", "token help list, token list"
    })
    void helpIsAlsoACommand(String line, String usage) {
        Outcome outcome = TestingRun.of(line.split(" ", -1));
        assertThat(outcome.exitCode()).isZero();
        assertThat(outcome.out()).startsWith("Usage: tagbahn " + usage);
    }

    @ParameterizedTest
    @CsvSource({
        "register cards 10.0.0.5:80, --name cards --address 10.0.0.5:80",
        "register 10.0.0.5:80 --name cards, --address 10.0.0.5:80",
        "members 10.0.0.5:21300, --registry 10.0.0.5:21300",
        "serve tagbahn.conf, --config tagbahn.conf",
        "cluster 3, --nodes 3",
        "route cards, --to cards",
        "names a$b, --prefix-filter a\\$b"
    })
    void misplacedArgumentSuggestsItsOption(String line, String meant) {
        Outcome outcome = TestingRun.of(line.split(" ", -1));
        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(outcome.err()).contains("did you mean " + meant + "?");
    }

    @ParameterizedTest
    @CsvSource({
        "members cards",
        "instances --service cards wallet",
        "set-status --id a drainin",
        "set-status draining",
        "set-status up draining",
        "set-status cards-1",
        "deregister",
        "describe a --id b"
    })
    void argumentThatFitsNoOptionGetsNoSuggestedOption(String line) {
        Outcome outcome = TestingRun.of(line.split(" ", -1));
        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(outcome.err()).doesNotContain("did you mean --");
    }

    @Test
    void helpListsEachCommandOnceUnderItsTask() {
        String help = TestingRun.of("--help").out();
        assertThat(help)
                .containsSubsequence(
                        "Run Tagbahn:",
                        "  serve ",
                        "Find services:",
                        "  discover ",
                        "Docker Swarm:",
                        "  bench ",
                        "  plan ");
        assertThat(commands()).allSatisfy(command -> assertThat(help).containsOnlyOnce("\n  " + command + " "));
    }

    @Test
    void noCommandAndAnUnknownOneAreUsageErrors() {
        assertThat(TestingRun.of().exitCode()).isEqualTo(2);
        Outcome unknown = TestingRun.of("disover");
        assertThat(unknown.exitCode()).isEqualTo(2);
        assertThat(unknown.err()).contains("disover").contains("Run 'tagbahn --help'");
    }

    @Test
    void helpWithoutACommandListsTheCommands() {
        Outcome help = TestingRun.of("--help");
        assertThat(help.exitCode()).isZero();
        assertThat(help.out()).contains(commands().toArray(String[]::new));
    }

    @Test
    void completionIsAScriptThatKnowsTheOptions() {
        Outcome outcome = TestingRun.of("completion");
        assertThat(outcome.exitCode()).isZero();
        assertThat(outcome.out()).startsWith("#!").contains("--prefix-filter", "complete -F");
        assertThat(outcome.err()).isEmpty();
    }

    @Test
    void nonUtf8ArgumentIsNotAcceptedAsATag() {
        Outcome outcome = TestingRun.of("owners", "caf\uFFFD");
        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(outcome.err()).contains("not valid UTF-8");
    }

    @Test
    void argumentWithAnAtSignIsNotReadAsAFile() {
        List<String> args = List.of("owners", "@/etc/hostname", "--registry", "127.0.0.1:1");
        assertThat(TestingRun.of(args.toArray(String[]::new)).err()).doesNotContain("Unmatched");
    }
}
