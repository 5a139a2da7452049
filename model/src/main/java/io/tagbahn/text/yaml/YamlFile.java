// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.text.yaml;

import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.TextFile;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The file that values come from, and the warnings about it. */
final class YamlFile {

    static final int WARNINGS_MAX = 20;

    private final TextFile file;
    private final Set<String> warnings = new LinkedHashSet<>();

    YamlFile(TextFile file) {
        this.file = file;
    }

    BadTextFile error(String reason) {
        return file.error(reason);
    }

    BadTextFile error(int line, String reason) {
        return file.error(line, reason);
    }

    /** An alias repeats its anchor's warnings, which are kept once. */
    void warn(int line, String reason) {
        if (warnings.size() < WARNINGS_MAX) {
            warnings.add(file.location(line) + ": " + reason);
        }
    }

    List<String> warnings() {
        return List.copyOf(warnings);
    }
}
