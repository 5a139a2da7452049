// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.stream.Stream;

/** The fixtures that a released build produced. CONTRIBUTING.md says how to record them. */
final class Released {

    static final String END_OF_EXPORT = "# end of export\n";

    private static final List<String> NEWEST_FIRST = List.of(
            "0d03402c",
            "57ce9823",
            "522d5a58",
            "5b9a6aef",
            "eee2616d",
            "01d94ea4",
            "74aad88b",
            "f9fd6a50",
            "d340ca40",
            "46d2cf7b",
            "f1ad5ac",
            "37a0be0",
            "4b4e41d");

    private Released() {}

    /** Compares an export with a recorded one. Those of the earlier releases lack the comments that mark the end. */
    static void assertSameExport(String export, String recorded) {
        assertThat(recorded.endsWith(END_OF_EXPORT) ? export : withoutExportMarks(export))
                .isEqualTo(recorded);
    }

    /** Removes the comments that mark an export as complete. */
    static String withoutExportMarks(String export) {
        return export.replaceFirst("^instances: # .*", "instances:").replaceFirst(END_OF_EXPORT + "$", "");
    }

    static Path file(String name) {
        try {
            return Path.of(Objects.requireNonNull(Released.class.getResource("released/" + name), name)
                    .toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    static List<String> lines(String name) throws IOException {
        List<String> lines = Files.readAllLines(file(name));
        assertThat(lines).as(name).isNotEmpty();
        return lines;
    }

    /**
     * Asserts that this build still has every line of a released list. Also writes this build's list to {@code
     * target/released}, from where the next release copies it.
     */
    static void assertNothingRemoved(String name, SortedSet<String> current) throws IOException {
        Files.write(Files.createDirectories(Path.of("target", "released")).resolve(name), current);
        assertThat(lines(name).stream().filter(line -> !current.contains(line)))
                .as("released in %s, but missing from this build", name)
                .isEmpty();
    }

    /** Returns a release and all later ones. */
    static Stream<String> since(String first) {
        return NEWEST_FIRST.stream().limit(NEWEST_FIRST.indexOf(first) + 1L);
    }
}
