// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the length of the manual, and the links between its pages. */
@Tag("extended")
final class ManualTest {

    private static final Path ROOT = Path.of("..");
    private static final Path DOCS = ROOT.resolve("docs");
    private static final Path REFERENCE = DOCS.resolve("reference");
    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern RELATIVE_LINK = Pattern.compile("\\]\\(([^):\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");

    @Test
    void linksAndAnchorsResolve() throws IOException {
        List<Path> pages = new ArrayList<>(pagesIn(DOCS));
        pages.add(ROOT.resolve("README.md"));
        pages.add(ROOT.resolve("CONTRIBUTING.md"));
        pages.add(ROOT.resolve("SECURITY.md"));
        Stream.of("model", "ontology", "thrift", "registry-server", "registry-client", "bench", "clients", "tests")
                .forEach(module -> pages.add(ROOT.resolve(module).resolve("README.md")));
        List<String> broken = new ArrayList<>();
        for (Path page : pages) {
            for (String link : find(RELATIVE_LINK, page)) {
                if (!resolves(page, link)) {
                    broken.add(page + ": " + link);
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void indexListsEveryGuideAndReferencePage() throws IOException {
        List<Path> listed = find(RELATIVE_LINK, DOCS.resolve("README.md")).stream()
                .map(DOCS::resolve)
                .toList();
        assertThat(listed).containsAll(pagesIn(DOCS.resolve("guides"))).containsAll(pagesIn(DOCS.resolve("reference")));
    }

    @Test
    void handWrittenReferenceStaysShort() throws IOException {
        assertThat(handWrittenWords(pagesIn(REFERENCE))).isLessThanOrEqualTo(32_000);
    }

    @Test
    void readmeAndTheRestOfTheManualStayShort() throws IOException {
        List<Path> pages = new ArrayList<>(pagesIn(DOCS));
        pages.removeIf(page -> page.startsWith(REFERENCE));
        pages.add(ROOT.resolve("README.md"));
        assertThat(handWrittenWords(pages)).isLessThanOrEqualTo(27_000);
    }

    /** Counts as {@code wc -w} does, and leaves out the generated pages. */
    private static int handWrittenWords(List<Path> pages) throws IOException {
        int words = 0;
        for (Path page : pages) {
            String text = Files.readString(page);
            if (!text.startsWith("<!-- Generated")) {
                words += text.strip().split("\\s+", -1).length;
            }
        }
        return words;
    }

    private static boolean resolves(Path page, String link) throws IOException {
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
        return Files.exists(target)
                && (parts.length == 1
                        || find(HEADING, target).stream()
                                .map(ManualTest::anchor)
                                .anyMatch(parts[1]::equals));
    }

    /** Returns the anchor that GitHub gives a heading. */
    private static String anchor(String heading) {
        return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-');
    }

    private static List<String> find(Pattern pattern, Path page) throws IOException {
        String prose = CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
        return pattern.matcher(prose).results().map(match -> match.group(1)).toList();
    }

    private static List<Path> pagesIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.toString().endsWith(".md")).toList();
        }
    }
}
