// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.console;

import com.google.gson.JsonElement;
import io.tagbahn.cli.console.HelpGroup.Section;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The {@code --json} option, and kubectl's spelling of it. */
@HelpGroup(Section.OUTPUT)
public final class JsonOption {

    /** The values of {@code --output}. */
    public enum Format {
        TEXT,
        JSON;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Option(names = "--json", description = "Print the result as JSON.")
    private boolean json;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "Print the result as text (default) or json.")
    private @Nullable Format format;

    public boolean isEnabled() {
        return json || format == Format.JSON;
    }

    /** Prints the result of a change, which a command without this option reports only on standard error. */
    public void printIfEnabled(Environment environment, JsonElement result) {
        if (isEnabled()) {
            environment.out().json(result);
        }
    }
}
