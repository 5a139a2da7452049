// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code tagbahn completion}. */
@Command(
        name = "completion",
        description = "Print a completion script for bash and zsh.",
        footer = {"", "Example:", "  source <(tagbahn completion)"})
final class CompletionCommand implements Callable<Integer> {

    private final Environment environment;
    private final Supplier<CommandLine> parser;

    CompletionCommand(Environment environment, Supplier<CommandLine> parser) {
        this.environment = environment;
        this.parser = parser;
    }

    @Override
    public Integer call() {
        environment.out().line(AutoComplete.bash("tagbahn", parser.get()));
        return ExitCode.DONE;
    }
}
