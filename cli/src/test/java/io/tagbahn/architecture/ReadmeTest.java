// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the claims in the README, and the excerpts of the payments example in the manual. */
@Tag("extended")
final class ReadmeTest {

    private static final Path README = Path.of("..", "README.md");
    private static final Path EXAMPLE = README.resolveSibling("examples/payments");

    /** The CI stage {@code release} compiles and runs the example. */
    @ParameterizedTest
    @CsvSource({
        "README.md, java", "README.md, turtle", "README.md, sparql",
        "docs/guides/jena.md, java", "docs/guides/jena.md, turtle", "docs/guides/jena.md, sparql",
        "docs/tutorial.md, turtle", "docs/tutorial.md, sparql", "docs/guides/shapes.md, turtle"
    })
    void codeIsFromTheExample(String page, String language) throws IOException {
        // The example has no rules, so DocumentedExamplesTest runs the code that applies them.
        assertThat(blocks(README.resolveSibling(page), language))
                .filteredOn(block -> !block.contains("Reasoning.rules"))
                .isNotEmpty()
                .allSatisfy(ReadmeTest::assertInExample);
    }

    @Test
    void recipeForTestingASelectorIsFromTheExample() throws IOException {
        assertThat(blocks(README.resolveSibling("docs/reference/selectors.md"), "java"))
                .filteredOn(block -> block.contains("SelectorTrial"))
                .singleElement()
                .satisfies(ReadmeTest::assertInExample);
    }

    @Test
    void staysShort() throws IOException {
        assertThat(Files.readString(README).strip().split("\\s+", -1).length).isLessThanOrEqualTo(1_000);
        assertThat(String.join("\n", blocks("java")).lines()).hasSizeLessThanOrEqualTo(8);
    }

    @Test
    void setupTakesTwoCommands() throws IOException {
        assertThat(blocks("sh").get(0).lines().map(line -> line.replaceAll(" *#.*", "")))
                .containsExactly("./tagbahn demo", "./mvnw verify");
    }

    @Test
    void taxonomyIsTheStartOfTheShop() throws IOException {
        assertThat(Files.readString(README.resolveSibling("examples/shop/shop.yaml")))
                .startsWith(blocks("yaml").get(1));
    }

    @Test
    void routeIsFromTheExample() throws IOException {
        assertThat(EXAMPLE.resolve("routes.yaml"))
                .content()
                .contains(blocks("yaml").get(0));
    }

    /** An empty line in a block separates two excerpts. */
    private static void assertInExample(String block) throws IOException {
        StringBuilder sources = new StringBuilder();
        try (Stream<Path> files = Files.walk(EXAMPLE)) {
            for (Path file : files.filter(path -> path.toString().matches(".*\\.(java|ttl|rq)"))
                    .toList()) {
                sources.append(Files.readString(file));
            }
        }
        assertThat(withoutIndent(sources.toString()))
                .contains(withoutIndent(block).split("\n\n", -1));
    }

    private static String withoutIndent(String text) {
        return text.replaceAll("(?m)^ +", "");
    }

    private static List<String> blocks(String language) throws IOException {
        return blocks(README, language);
    }

    private static List<String> blocks(Path page, String language) throws IOException {
        List<String> blocks = new ArrayList<>();
        Matcher matcher = Pattern.compile("```" + language + "\\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(page));
        while (matcher.find()) {
            blocks.add(matcher.group(1).strip());
        }
        return blocks;
    }
}
