// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class SettingsReferenceTest {

    @Test
    void referenceHasExactlyOneRowForEachSetting() throws IOException {
        List<String> documented = Files.readAllLines(Path.of("..", "docs", "configuration.md")).stream()
                .filter(line -> line.matches("\\| `[a-z]+\\.[a-z-]+` \\| [a-z]+ \\|.*"))
                .toList();

        assertThat(documented)
                .as("the rows of docs/configuration.md")
                .containsExactlyInAnyOrderElementsOf(
                        Settings.ALL.stream().map(SettingsReferenceTest::row).toList());
    }

    @Test
    void keysAreUnique() {
        assertThat(Settings.ALL).extracting(Setting::key).doesNotHaveDuplicates();
    }

    static String row(Setting<?> setting) {
        return "| `%s` | %s | %s | %s | %s |"
                .formatted(
                        setting.key(),
                        setting.kind(),
                        setting.defaultText().isEmpty() ? "" : "`" + setting.defaultText() + "`",
                        setting.range()
                                .map(range -> range.format(range.min()) + ".." + range.format(range.max()))
                                .orElse(""),
                        setting.description());
    }
}
