// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.sync;

import io.tagbahn.cli.command.NamespaceOption;
import io.tagbahn.cli.command.RegistryOptions;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.client.RegistryClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code tagbahn export}. */
@Command(
        name = "export",
        description = "Print the persistent registrations as YAML for 'tagbahn apply'.",
        footer = {"", "Example:", "  tagbahn export > services.yaml"})
public final class ExportCommand implements Callable<Integer> {

    private final Environment environment;

    @Mixin
    private RegistryOptions registry = new RegistryOptions();

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    public ExportCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        try (RegistryClient client = registry.connect(environment, namespace.valueOrWarn(environment))) {
            InstancesWriter.write(
                    client.backup().persistentRegistrations().stream()
                            .map(AppliedMarks::removed)
                            .toList(),
                    environment.out()::line);
        }
        return ExitCode.DONE;
    }
}
