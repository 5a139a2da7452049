// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.node.TestingWeb.Answer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console's files, as served by a real node. Browser tests are in {@code src/test/console}. */
final class ConsoleTest {

    /** The most that the first page may load, compressed. */
    private static final long FIRST_PAGE_BYTES_MAX = 50_000;

    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "svg", "image/svg+xml");

    /** Vocabulary and example IRIs, which are never fetched. */
    private static final Pattern NAMES =
            Pattern.compile("https?://(www\\.w3\\.org/|tagbahn\\.io/ns#|example\\.org/|…)");

    @TempDir
    private Path folder;

    private Node node;
    private TestingWeb web;

    @BeforeEach
    void start() {
        node = TestNodes.start(folder);
        web = new TestingWeb(node.httpAddress().orElseThrow());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private static String resource(String path) {
        try (InputStream in = ConsoleTest.class.getResourceAsStream(path)) {
            return new String(assertThat(in).as(path).isNotNull().actual().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> files() {
        return resource("/ui/files.txt").lines().toList();
    }

    private static List<String> scripts() {
        return files().stream().filter(name -> name.endsWith(".js")).toList();
    }

    private static List<String> found(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    @Test
    void filesAreServedWithTheirTypeAndAStrictContentPolicy() {
        for (String name : files()) {
            Answer answer = web.get("/ui/" + name);

            assertThat(answer.status()).as(name).isEqualTo(200);
            assertThat(answer.response().body()).as(name).isEqualTo(resource("/ui/" + name));
            assertThat(answer.header("content-type"))
                    .as(name)
                    .isEqualTo(TYPES.get(name.substring(name.lastIndexOf('.') + 1)));
            assertThat(answer.header("x-content-type-options")).isEqualTo("nosniff");
            assertThat(answer.header("content-security-policy"))
                    .contains("default-src 'none'", "script-src 'self'", "style-src 'self'", "frame-ancestors 'none'")
                    .doesNotContain("unsafe", "http:", "https:", "*");
        }
        assertThat(web.get("/").response().body())
                .isEqualTo(resource("/ui/index.html").replace("\"./", "\"./ui/"));
        assertThat(web.get("/ui/files.txt").status()).isEqualTo(404);
    }

    @Test
    void listNamesEveryFile() throws IOException {
        try (Stream<Path> all = Files.list(Path.of("src/main/resources/ui"))) {
            assertThat(all.map(file -> file.getFileName().toString()).filter(name -> !name.equals("files.txt")))
                    .containsExactlyInAnyOrderElementsOf(files());
        }
    }

    @Test
    void firstPageIsSmall() throws IOException {
        List<String> loaded = new ArrayList<>(List.of("index.html", "icons.svg"));
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        for (int i = 0; i < loaded.size(); i++) {
            String text = resource("/ui/" + loaded.get(i));
            found("(?:from '|import '|href=\"|src=\")\\./([\\w.-]+)", text).stream()
                    .filter(name -> !loaded.contains(name))
                    .forEach(loaded::add);
            try (GZIPOutputStream file = new GZIPOutputStream(compressed)) {
                file.write(text.getBytes(StandardCharsets.UTF_8));
            }
        }

        assertThat(loaded).contains("console.css", "services.js").doesNotContain("planner.js");
        assertThat((long) compressed.size()).isLessThan(FIRST_PAGE_BYTES_MAX);
    }

    @Test
    void noFileNamesAnotherHost() {
        for (String name : files()) {
            String text = NAMES.matcher(resource("/ui/" + name)).replaceAll("");
            assertThat(text).as(name).doesNotContainPattern("https?://\\w").doesNotContainPattern("[\"'(]//\\w");
        }
        // Fetch calls use only paths.
        assertThat(found(
                        "\\bfetch\\(([^,)]*)",
                        String.join(
                                "\n",
                                scripts().stream()
                                        .map(each -> resource("/ui/" + each))
                                        .toList())))
                .containsExactly("address(path");
    }

    @Test
    void referencesBetweenFilesResolve() {
        for (String name : scripts()) {
            assertThat(found("(?:from |import\\()'\\./([^']+)'", resource("/ui/" + name)))
                    .as(name)
                    .isSubsetOf(scripts());
        }
        assertThat(found("(?:src|href)=\"([^#\"]+)\"", resource("/ui/index.html")))
                .isNotEmpty()
                .isSubsetOf(files().stream().map(name -> "./" + name).toList());
        List<String> symbols = found("symbol id=\"(\\w+)\"", resource("/ui/icons.svg"));
        List<String> views = new ArrayList<>(found("lazy\\('(\\w+)'", resource("/ui/views.js")));
        views.add("services");
        assertThat(symbols).containsExactlyInAnyOrderElementsOf(views);
    }

    @Test
    void textNeverBecomesMarkupOrCode() {
        for (String name : scripts()) {
            assertThat(resource("/ui/" + name))
                    .as(name)
                    .doesNotContain(
                            "innerHTML",
                            "outerHTML",
                            "insertAdjacentHTML",
                            "document.write",
                            "eval(",
                            "new Function",
                            "srcdoc",
                            "DOMParser",
                            "createContextualFragment",
                            "javascript:");
        }
        assertThat(resource("/ui/index.html"))
                .doesNotContainPattern("<script(?![^>]* src=)")
                .doesNotContain("<style", "style=", "onload", "onclick");
    }
}
