// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.cli.TestingRun.Outcome;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Completion of names from a real node, and the script in a real bash. */
@Tag("extended")
final class CompletionTest {

    private static final String ODD_ID = "odd $(touch made) `touch made`; 'a' \"b\" \\ * !! é";

    @TempDir
    private static Path folder;

    private static TestingNode node;

    @BeforeAll
    static void register() {
        node = TestingNode.start(folder.resolve("data"));
        run("ontology", "put", "../examples/shop/shop.yaml");
        run("namespace", "create", "staging");
        register("default", "cards", "cards-1");
        register("default", "catalog", ODD_ID);
        register("staging", "carts", "carts-1");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static void register(String namespace, String name, String id) {
        run(
                "register",
                "--once",
                "--ttl=1h",
                "--address=127.0.0.1:9",
                "--namespace",
                namespace,
                "--name",
                name,
                "--id",
                id);
    }

    private static void run(String... args) {
        Outcome outcome = TestingRun.at(node, args);
        assertThat(outcome.exitCode()).as(outcome.err()).isZero();
    }

    /** Completes a line whose {@code %s} stands for the options that reach the node. */
    private static Outcome suggest(String line) {
        return new TestingRun()
                .input("tagbahn " + line.replace("%s", "--timeout 1m --registry=" + node.address()))
                .run("completion", "--suggest");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "discover %s ca | rds talog",
                "discover %s --namespace staging ca | rts",
                "instances %s --service=car | ds",
                "instances %s --service \"car | ds",
                "discover %s --concept pa | yment",
                "discover %s --all card | -payment s",
                "set-status draining %s --id c | ards-1",
                "services %s --namespace s | taging",
                "namespace delete %s s | taging",
                "namespace create preview %s --fallback default,s | taging"
            })
    void namesComeFromTheRegistry(String line, String endings) {
        assertThat(suggest(line).out().lines()).containsExactly(endings.split(" ", -1));
    }

    @ParameterizedTest
    @CsvSource({"ontology put %s ca", "serve --id ca", "discover %s --token-file ca", "register %s -- run --name ca"})
    void otherWordsAreLeftToTheShell(String line) {
        assertThat(suggest(line)).isEqualTo(new Outcome(1, "", ""));
    }

    @Test
    void failuresAreSilent() throws IOException {
        try (ServerSocket mute = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            for (String options : List.of(
                    "--registry 127.0.0.1:" + mute.getLocalPort(),
                    "--registry $UNEXPANDED:x",
                    "%s --namespace nowhere")) {
                assertThat(suggest("discover " + options + " ca")).as(options).isEqualTo(new Outcome(0, "", ""));
            }
        }
    }

    @Test
    @Tag("slow") // needs bash
    void bashReadsACompletedIdBackUnchanged() throws Exception {
        Files.writeString(folder.resolve("script"), TestingRun.of("completion").out());
        Files.writeString(
                folder.resolve("endings"), suggest("deregister %s --id od").out());
        // The function replays the command's output, which saves starting a JVM.
        String session = """
                source ./script
                compopt() { :; } # The builtin works only while readline is completing.
                tagbahn() { cat >line; cat endings; }
                COMP_WORDS=(tagbahn deregister --id od) COMP_CWORD=3 COMP_LINE="${COMP_WORDS[*]}"
                COMP_POINT=${#COMP_LINE}
                _tagbahn_with_names tagbahn od --id
                eval "printf '[%s]' ${COMPREPLY[*]}"
                """;
        Process bash = new ProcessBuilder("bash", "-c", session)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        assertThat(new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEqualTo("[" + ODD_ID + "]");
        assertThat(bash.waitFor()).isZero();
        assertThat(folder.resolve("line")).hasContent("tagbahn deregister --id od");
        assertThat(folder.resolve("made")).doesNotExist();
    }

    @Test
    void continuationOfAnyLineAddsExactlyItsText() {
        Random random = new Random(1);
        for (int round = 0; round < 20_000; round++) {
            String typed = randomText(random);
            String text = randomText(random);
            ShellLine line = ShellLine.parse(typed);
            line.continuation(text)
                    .ifPresent(
                            ending -> assertThat(ShellLine.parse(typed + ending).current())
                                    .as("[%s] + [%s]", typed, text)
                                    .isEqualTo(line.current() + text));
        }
    }

    private static String randomText(Random random) {
        String alphabet = "ab '\"\\$`!=\n\u001b";
        StringBuilder text = new StringBuilder();
        random.ints(random.nextInt(8), 0, alphabet.length()).forEach(index -> text.append(alphabet.charAt(index)));
        return text.toString();
    }
}
