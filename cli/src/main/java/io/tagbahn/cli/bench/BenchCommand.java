// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.bench;

import io.tagbahn.cli.console.Environment;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code tagbahn bench}: the parent of the benchmark commands. */
@Command(
        name = "bench",
        description = "Run benchmarks on this machine.",
        footer = {"", "Example:", "  tagbahn bench register"})
public final class BenchCommand {

    private final Environment environment;

    public BenchCommand(Environment environment) {
        this.environment = environment;
    }

    public CommandLine commandLine() {
        return new CommandLine(this)
                .addSubcommand(new BenchRegisterCommand(environment))
                .addSubcommand(new BenchThesisCommand(environment))
                .addSubcommand(new BenchLoadCommand(environment))
                .addSubcommand(new BenchPeersCommand(environment))
                .addSubcommand(new BenchScaleCommand(environment))
                .addSubcommand(new BenchOverloadCommand(environment))
                .addSubcommand(new BenchChaosCommand(environment))
                .addSubcommand(new BenchResilienceCommand(environment))
                .addSubcommand(new BenchRouteCommand(environment))
                .addSubcommand(new BenchAffinityCommand(environment))
                .addSubcommand(new BenchChainCommand(environment));
    }
}
