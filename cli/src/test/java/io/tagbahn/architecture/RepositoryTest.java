// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.bench.process.Jvm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Lints the files that Git tracks. */
@Tag("extended")
final class RepositoryTest {

    private static final Path ROOT = root();
    private static final Set<String> TEXT =
            Set.of("java", "md", "xml", "thrift", "py", "js", "mjs", "sh", "yml", "yaml", "html", "css", "properties");
    private static final Set<String> DATA = Set.of("ttl", "nt", "owl", "rdf", "jsonld", "tsv");

    private final List<Path> files = trackedFiles();

    @Test
    void everyJavaFileNamesItsLicence() {
        assertThat(offenders("java", (file, text) -> !text.startsWith("// SPDX-License-Identifier: Apache-2.0\n")))
                .isEmpty();
    }

    @Test
    void noUnfinishedWorkMarkers() {
        // Written so that this file does not find itself.
        Pattern later = Pattern.compile("\\b(TO" + "DO|FIX" + "ME|X" + "XX)\\b");
        assertThat(offenders(TEXT, (file, text) -> later.matcher(text).find())).isEmpty();
    }

    @Test
    void internalTypesAndMembersAreHiddenFromTheJavadoc() {
        Pattern shown = Pattern.compile("(?m)(?<!@hidden\\s{1,20}\\*/\\n)^ *@Internal$");
        assertThat(offenders(
                        "java",
                        (file, text) -> text.contains("@Internal")
                                && shown.matcher(text).find()))
                .as("files with an @Internal that does not follow a Javadoc comment ending in @hidden")
                .isEmpty();
    }

    @Test
    void testsDoNotSleep() {
        Pattern sleep = Pattern.compile("Thread\\.sl" + "eep|TimeUnit\\.\\w+\\.sl" + "eep");
        assertThat(offenders(
                        "java",
                        (file, text) -> isTest(file) && sleep.matcher(text).find()))
                .isEmpty();
    }

    @Test
    void defaultBuildSkipsNoTest() {
        Pattern conditional = Pattern.compile("\\bAssump" + "tions\\b|org\\.junit\\.jupiter\\.api\\.condition");
        Pattern leftOut = Pattern.compile("(?m)^@Tag\\(\"(extended|slow)\"\\)");
        assertThat(offenders(
                        "java",
                        (file, text) -> conditional.matcher(text).find()
                                && !leftOut.matcher(text).find()))
                .as("tests that can be skipped, but are in the default build")
                .isEmpty();
    }

    @Test
    void noTestIsDisabled() {
        Pattern switchedOff = Pattern.compile("@Dis" + "abled\\b");
        assertThat(offenders(
                        "java",
                        (file, text) ->
                                isTest(file) && switchedOff.matcher(text).find()))
                .isEmpty();
    }

    @Test
    void everyDataFileHasItsLicenceBesideIt() {
        List<Path> without = files.stream()
                .filter(file -> DATA.contains(extension(file)))
                .filter(file -> !hasLicences(file))
                .map(ROOT::relativize)
                .toList();
        assertThat(without).isEmpty();
    }

    @Test
    void textFilesUseUnixLineEndings() {
        assertThat(offenders(
                        TEXT, (file, text) -> text.indexOf('\r') >= 0 || (!text.isEmpty() && !text.endsWith("\n"))))
                .isEmpty();
    }

    @Test
    void nothingOutsideTheLabDependsOnIt() throws IOException {
        // Matches imports, class names in strings, and Maven dependencies.
        Pattern lab = Pattern.compile("io\\.tagbahn\\.lab\\.\\w|<artifactId>tagbahn-(bench-)?lab<");
        Path labModule = ROOT.resolve("bench/lab");
        assertThat(Files.readString(labModule.resolve("pom.xml"))).containsPattern(lab);
        assertThat(offenders(
                        Set.of("java", "xml"),
                        (file, text) ->
                                !file.startsWith(labModule) && lab.matcher(text).find()))
                .isEmpty();
    }

    @Test
    void classesStayShortEnoughToRead() {
        assertThat(offenders("java", (file, text) -> text.lines().count() > 650))
                .isEmpty();
    }

    private List<Path> offenders(String extension, BiPredicate<Path, String> offends) {
        return offenders(Set.of(extension), offends);
    }

    private List<Path> offenders(Set<String> extensions, BiPredicate<Path, String> offends) {
        return files.stream()
                .filter(file -> extensions.contains(extension(file)))
                .filter(file -> offends.test(file, text(file)))
                .map(ROOT::relativize)
                .toList();
    }

    /** A folder's licences apply to all files below it. */
    private static boolean hasLicences(Path file) {
        for (Path folder = file.getParent(); folder != null && !folder.equals(ROOT); folder = folder.getParent()) {
            if (Files.exists(folder.resolve("LICENCES.md")) || Files.exists(folder.resolve("LICENCE.md"))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isTest(Path file) {
        return file.toString().contains("/src/test/");
    }

    private static String extension(Path file) {
        String name = file.getFileName().toString();
        return name.substring(name.lastIndexOf('.') + 1);
    }

    private static String text(Path file) {
        try {
            return Files.readString(file, StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(file + " is no UTF-8", e);
        }
    }

    private static List<Path> trackedFiles() {
        try {
            Process git = new ProcessBuilder("git", "ls-files", "-z", "--", ":!.mvn")
                    .directory(ROOT.toFile())
                    .start();
            String names = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            List<Path> found = Stream.of(names.split("\0"))
                    .map(ROOT::resolve)
                    .filter(Files::isRegularFile)
                    .toList();
            assertThat(found).as("the files that Git tracks in " + ROOT).hasSizeGreaterThan(50);
            return found;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path root() {
        Path start = Path.of("").toAbsolutePath();
        for (Path folder = start; folder != null; folder = folder.getParent()) {
            if (Files.exists(folder.resolve("mvnw"))) {
                return folder;
            }
        }
        throw new IllegalStateException("no mvnw above " + start);
    }

    @Test
    void benchmarkNodesUseTheLaunchersJvmOptions() throws IOException {
        String launcher = Files.readString(Path.of("src", "main", "dist", "bin", "tagbahn"));
        assertThat(launcher.split("[\\s\"]+", -1)).containsAll(Jvm.NODE_FLAGS);
    }
}
