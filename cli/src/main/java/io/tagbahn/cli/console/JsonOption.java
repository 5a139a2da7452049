// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.console;

import io.tagbahn.cli.console.HelpGroup.Section;
import picocli.CommandLine.Option;

/** The {@code --json} option. */
@HelpGroup(Section.OUTPUT)
public final class JsonOption {

    @Option(names = "--json", description = "Print the result as JSON.")
    private boolean json;

    public boolean isEnabled() {
        return json;
    }
}
