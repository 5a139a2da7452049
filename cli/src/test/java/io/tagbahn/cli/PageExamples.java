// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.command.RegistryOptions;
import io.tagbahn.testsupport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The shell examples of a Markdown page, which run in order in one bash with the packaged distribution.
 *
 * <ul>
 *   <li>Every command of an {@code sh} block must succeed. Its output is not compared.
 *   <li>In a {@code console} block, a command follows {@code "$ "} and may fail. The lines after it are its standard
 *       output and error. The width of spaces is ignored, and {@code …} stands for any text within a line.
 *   <li>A block on the line after {@code <!-- not run -->} is left out.
 *   <li>Each port that the page writes after {@code 127.0.0.1:} or {@code localhost:} is replaced with a free one
 *       throughout the page. So are the node's default ports.
 *   <li>The working directory holds only {@code examples} and {@code tagbahn}, which is also on the {@code PATH}. Start
 *       servers with {@code &}; they are stopped at the end.
 * </ul>
 */
final class PageExamples {

    private static final Duration RUN_MAX = Duration.ofMinutes(8);
    private static final Pattern BLOCK = Pattern.compile("(?ms)(?<!<!-- not run -->\\n)^```(sh|console)\\n(.*?)^```$");
    private static final Pattern PROMPT = Pattern.compile("(?m)^\\$ ((?:.*\\\\\\n)*.*\\n)((?:(?!\\$ ).*\\n)*)");
    private static final Pattern LOCAL_PORT = Pattern.compile("(?:127\\.0\\.0\\.1|localhost):(\\d{4,5})\\b");
    private static final String DEFAULT_THRIFT = "127.0.0.1:21300";
    private static final String DEFAULT_HTTP = "127.0.0.1:8500";

    /** A node also uses the port after its own. */
    private static final int PORT_STEP = 2;

    /**
     * Moves a node off the default ports, unless a settings file names its own, and gives requests enough time for a busy
     * machine.
     */
    @SuppressWarnings("InlineFormatString") // a script is easier to read on its own
    private static final String LAUNCHER = """
            #!/bin/sh
            case "$*" in
              *--config* | *--timeout* | *" -- "* | "token bootstrap"*) ;;
              serve*) shift; set -- serve --set node.listen=%s --set http.listen=%s "$@" ;;
              register* | deregister* | discover* | members* | namespace* | ontology* | set-* | snapshot* | token*)
                set -- "$@" --timeout 2m ;;
            esac
            exec '%s' "$@"
            """;

    /** Commands that start on a line of the page, and the output that the page shows for them, if it does. */
    private record Example(long line, String commands, Optional<String> shown) {}

    /** Watches the examples as they run. The default adds nothing, and accepts only the output that the page shows. */
    interface Observer {

        /**
         * Returns the problems that an example has caused. The next example waits for this method.
         *
         * @param registries the nodes that the shell's commands now use
         * @param token their token, or empty
         */
        default List<String> afterExample(String commands, String registries, String token) {
            return List.of();
        }

        default boolean accepts(String shown, String printed) {
            return matches(shown, printed);
        }
    }

    private final Path page;
    private final List<String> ports;
    private final int firstFreePort;
    private final List<Example> examples = new ArrayList<>();

    private PageExamples(Path page, String markdown) {
        this.page = page;
        this.ports = Stream.of(DEFAULT_THRIFT, DEFAULT_HTTP, markdown)
                .flatMap(text -> LOCAL_PORT.matcher(text).results())
                .map(address -> address.group(1))
                .distinct()
                .toList();
        this.firstFreePort = FreePorts.next(ports.size(), PORT_STEP);
        String text = onFreePorts(markdown);
        for (MatchResult block : BLOCK.matcher(text).results().toList()) {
            if (block.group(1).equals("sh")) {
                examples.add(new Example(lineAt(text, block.start(2)), block.group(2), Optional.empty()));
            } else {
                PROMPT.matcher(text)
                        .region(block.start(2), block.end(2))
                        .results()
                        .forEach(prompt -> examples.add(new Example(
                                lineAt(text, prompt.start()), prompt.group(1), Optional.of(prompt.group(2)))));
            }
        }
        assertThat(examples).as("the examples of %s", page).isNotEmpty();
    }

    static PageExamples read(Path page) throws IOException {
        return of(page, Files.readString(page));
    }

    /** Returns the examples of a text that stands for the page. */
    static PageExamples of(Path page, String markdown) {
        return new PageExamples(page, markdown);
    }

    /** Runs the examples below an empty folder, and reports every one that does not do what the page says. */
    void verify(Path folder) throws IOException {
        verify(folder, new Observer() {});
    }

    void verify(Path folder, Observer observer) throws IOException {
        Path work = Files.createDirectory(folder.resolve("work"));
        Files.createSymbolicLink(
                work.resolve("examples"), Path.of("..", "examples").toAbsolutePath());
        Files.setPosixFilePermissions(
                Files.writeString(
                        work.resolve("tagbahn"),
                        LAUNCHER.formatted(
                                onFreePorts(DEFAULT_THRIFT), onFreePorts(DEFAULT_HTTP), TestingProcess.script())),
                PosixFilePermissions.fromString("rwx------"));
        Files.writeString(folder.resolve("page.sh"), script(folder));
        Map<String, String> variables = Map.ofEntries(
                Map.entry("PATH", work + ":" + System.getenv("PATH")),
                Map.entry("TMPDIR", folder.toString()),
                Map.entry("TAGBAHN_JVM_OPTS", "-XX:TieredStopAtLevel=1"),
                Map.entry(RegistryOptions.VARIABLE, onFreePorts(DEFAULT_THRIFT)));
        try (TestingProcess bash = TestingProcess.start(folder, Path.of("bash"), variables, "page.sh")) {
            List<String> problems;
            try {
                problems = follow(bash, folder, observer);
            } finally {
                bash.handle().descendants().forEach(ProcessHandle::destroyForcibly);
            }
            assertThat(problems)
                    .withFailMessage(() -> String.join("\n", problems) + bash.err())
                    .isEmpty();
        }
    }

    /** Each example writes its output to LINE.out and the shell's access to LINE.done, and then waits for LINE.seen. */
    private String script(Path folder) {
        StringBuilder script = new StringBuilder("""
                set -e
                trap 'kill -KILL $(jobs -p) 2> /dev/null || true' EXIT
                finish() {
                  { echo "$TAGBAHN_REGISTRY"; cat "${TAGBAHN_TOKEN_FILE:-/dev/null}"; } > "$1.part"
                  mv "$1.part" "$1.done"
                  until [ -e "$1.seen" ]; do sleep 0.05; done
                }
                cd work
                """);
        for (Example example : examples) {
            Path stem = folder.resolve(Long.toString(example.line()));
            String onFailure = example.shown().isPresent() ? " || true" : "";
            script.append("{\n%s} < /dev/null > '%s.out' 2>&1%s\nfinish '%s'\n"
                    .formatted(example.commands(), stem, onFailure, stem));
        }
        return script.toString();
    }

    private List<String> follow(TestingProcess bash, Path folder, Observer observer) throws IOException {
        List<String> problems = new ArrayList<>();
        long deadlineNanos = System.nanoTime() + RUN_MAX.toNanos();
        for (Example example : examples) {
            Path done = folder.resolve(example.line() + ".done");
            await().forever()
                    .until(() ->
                            Files.exists(done) || !bash.handle().isAlive() || System.nanoTime() - deadlineNanos > 0);
            Path file = folder.resolve(example.line() + ".out");
            String printed = Files.exists(file) ? Files.readString(file) : "";
            String place = page + ":" + example.line();
            if (!Files.exists(done)) {
                String unfinished = bash.handle().isAlive() ? "did not end" : "failed";
                problems.add("%s %s:\n%s\n%s".formatted(place, unfinished, example.commands(), printed));
                break;
            }
            if (example.shown()
                    .filter(shown -> !observer.accepts(shown, printed))
                    .isPresent()) {
                problems.add("%s printed other output:\n$ %s%s".formatted(place, example.commands(), printed));
            }
            String[] access = Files.readString(done).split("\n", 2);
            for (String problem : observer.afterExample(example.commands(), access[0], access[1].strip())) {
                problems.add("%s %s:\n%s".formatted(place, problem, example.commands()));
            }
            Files.createFile(folder.resolve(example.line() + ".seen"));
        }
        return problems;
    }

    private static boolean matches(String shown, String printed) {
        return normalize(printed)
                .matches(Arrays.stream(normalize(shown).split("…", -1))
                        .map(Pattern::quote)
                        .collect(joining(".*")));
    }

    private static String normalize(String output) {
        return output.strip()
                .lines()
                .map(line -> line.strip().replaceAll("\\s+", " "))
                .collect(joining("\n"));
    }

    private String onFreePorts(String text) {
        return Pattern.compile("\\b(" + String.join("|", ports) + ")\\b")
                .matcher(text)
                .replaceAll(port -> Integer.toString(firstFreePort + PORT_STEP * ports.indexOf(port.group())));
    }

    private static long lineAt(String text, int offset) {
        return text.chars().limit(offset).filter(character -> character == '\n').count() + 1;
    }
}
