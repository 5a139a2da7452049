// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.console;

import picocli.CommandLine.Option;

/** The {@code --json} option. */
public final class JsonOption {

    @Option(names = "--json", description = "Print the result as JSON.")
    private boolean json;

    public boolean isWanted() {
        return json;
    }
}
