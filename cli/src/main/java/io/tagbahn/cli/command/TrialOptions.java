// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.HelpGroup;
import io.tagbahn.cli.console.HelpGroup.Section;
import io.tagbahn.cli.console.TerminalText;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.semantics.Description;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that try descriptions which are not registered. */
@HelpGroup(Section.INFERENCE)
final class TrialOptions {

    /** A name becomes an instance's id, whose 512 bytes hold this many characters of any script. */
    private static final int NAME_CHARS_MAX = 160;

    @Option(
            names = "--description",
            paramLabel = "FILE",
            description = "With --sparql, try this RDF file in place of its provider's registered description. With"
                    + " --ontology and no registry given, read only the files. - reads standard input. Repeatable.")
    private List<Path> files = new ArrayList<>();

    @Mixin
    private DescriptionOptions reader = new DescriptionOptions();

    boolean isGiven() {
        return !files.isEmpty() || reader.namesProvider();
    }

    /** Returns the descriptions by the names of their files, in the given order. */
    Map<String, Description> read(Environment environment) {
        if (reader.namesProvider() && files.size() != 1) {
            throw new UsageError("--provider needs exactly one --description");
        }
        Map<String, Description> descriptions = new LinkedHashMap<>();
        for (Path file : files) {
            descriptions.computeIfAbsent(nameOf(file), _ -> reader.read(file, environment));
        }
        return descriptions;
    }

    private static String nameOf(Path file) {
        String name = TerminalText.line(file.toString()).strip();
        return name.length() > NAME_CHARS_MAX ? "…" + name.substring(name.length() - NAME_CHARS_MAX) : name;
    }
}
