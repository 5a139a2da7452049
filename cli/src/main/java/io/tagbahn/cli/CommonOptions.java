// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import io.tagbahn.cli.console.HelpGroup;
import io.tagbahn.cli.console.HelpGroup.Section;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Options that every command accepts. */
@Command(versionProvider = VersionCommand.Text.class)
@SuppressWarnings("UnusedVariable") // picocli reads the fields by reflection
@HelpGroup(Section.GENERAL)
final class CommonOptions {

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help and exit.")
    private boolean help;

    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            description = "Print the version and exit.")
    private boolean version;

    @Option(
            names = {"-v", "--verbose"},
            description = "Log more to standard error. Repeat for debug logs.")
    private boolean[] verbose = {};
}
