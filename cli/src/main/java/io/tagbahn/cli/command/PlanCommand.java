// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.plan.StackFile;
import io.tagbahn.server.plan.StackFormat;
import io.tagbahn.server.plan.Topology;
import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.TextFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tagbahn plan}. */
@Command(
        name = "plan",
        description = {
            "Print a Docker stack file for a topology.",
            "",
            "The stack has a registry and, on each node, a router and a whole pipeline. No registry is needed to plan it."
        },
        footer = {
            "",
            "Example:",
            "  tagbahn plan topology.yaml > stack.yaml",
            "",
            "with this topology.yaml:",
            "  entry: shop",
            "  services:",
            "    shop: {image: acme/shop, port: 8080, calls: [auth, mongo]}",
            "    auth: {image: acme/auth, port: 8080, replicas: 2}",
            "    mongo: {image: mongo, port: 27017, shared: true}",
            "  nodes:",
            "    - {hostname: london-1, provider: aws, region: eu-west-2}"
        })
public final class PlanCommand implements Callable<Integer> {

    private final Environment environment;

    @Parameters(paramLabel = "FILE", description = "Read the topology from this YAML file. - reads standard input.")
    private Path file = Path.of("-");

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "Write for swarm, or for compose, which runs all pipelines on one machine. Default: swarm.")
    private String format = "swarm";

    public PlanCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        StackFormat chosen = StackFormat.parse("--format", format);
        try {
            TextFile text = file.toString().equals("-")
                    ? TextFile.read("standard input", environment.in(), Topology.BYTES_MAX)
                    : TextFile.read(file, Topology.BYTES_MAX);
            environment
                    .out()
                    .bytes(StackFile.of(Topology.parse(text, environment::printWarning), chosen)
                            .getBytes(StandardCharsets.UTF_8));
            return ExitCode.DONE;
        } catch (BadTextFile e) {
            throw new InvalidArgument(e.location(), e.reason());
        }
    }
}
