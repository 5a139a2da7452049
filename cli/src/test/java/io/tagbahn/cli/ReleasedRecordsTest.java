// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A record pattern lists all components in order, so a released record must keep exactly those that it has. Their types are
 * left to japicmp. This test parses the sources, because the integrations are not on its class path.
 */
@Tag("extended")
final class ReleasedRecordsTest {

    /** Each line has a module, the binary name of a record, and the names of its components. */
    private static final Path BASELINE = Path.of("../tests/compatibility/api/records.txt");

    private final JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();

    @AutoClose
    private final StandardJavaFileManager files = compiler.getStandardFileManager(null, null, UTF_8);

    @Test
    void recordsKeepTheirComponents() throws IOException {
        List<String> lines = Files.readAllLines(BASELINE);
        assertThat(lines).isNotEmpty();

        SoftAssertions softly = new SoftAssertions();
        for (String line : lines) {
            List<String> words = List.of(line.split(" "));
            softly.assertThat(components(words.get(0), words.get(1)))
                    .as("the components of the released record %s", words.get(1))
                    .isEqualTo(words.subList(2, words.size()));
        }
        softly.assertAll();
    }

    private List<String> components(String module, String binaryName) throws IOException {
        String file = binaryName.replaceFirst("\\$.*", "").replace('.', '/') + ".java";
        List<? extends Tree> members = parse(Path.of("..", module, "src/main/java", file));
        for (String name : binaryName.substring(binaryName.lastIndexOf('.') + 1).split("\\$", -1)) {
            members = ofType(ClassTree.class, members)
                    .filter(type -> type.getSimpleName().contentEquals(name))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("the released record " + binaryName + " is missing"))
                    .getMembers();
        }
        // The parser turns the components into fields, and a record can have no other instance fields.
        return ofType(VariableTree.class, members)
                .filter(field -> !field.getModifiers().getFlags().contains(Modifier.STATIC))
                .map(field -> field.getName().toString())
                .toList();
    }

    private List<? extends Tree> parse(Path source) throws IOException {
        JavacTask task = (JavacTask)
                compiler.getTask(null, files, null, List.of("-proc:none"), null, files.getJavaFileObjects(source));
        return task.parse().iterator().next().getTypeDecls();
    }

    private static <T extends Tree> Stream<T> ofType(Class<T> type, List<? extends Tree> trees) {
        return trees.stream().filter(type::isInstance).map(type::cast);
    }
}
