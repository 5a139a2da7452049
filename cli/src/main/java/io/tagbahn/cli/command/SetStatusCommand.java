// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tagbahn set-status}. */
@Command(
        name = "set-status",
        description = {
            "Override an instance's status.",
            "",
            "The override takes precedence over the instance's own status and survives "
                    + "re-registration; 'up' clears it. Lookups return only instances that are up."
        },
        footer = {"", "Example:", "  tagbahn set-status --id cards/10.0.0.5:8080 draining --reason 'kernel update'"})
public final class SetStatusCommand implements Callable<Integer> {

    /** The statuses that the command accepts. */
    public enum Status {
        UP("up", InstanceStatus.UP),
        DRAINING("draining", InstanceStatus.DRAINING),
        OUT_OF_SERVICE("out-of-service", InstanceStatus.OUT_OF_SERVICE);

        private final String typed;
        private final InstanceStatus status;

        Status(String typed, InstanceStatus status) {
            this.typed = typed;
            this.status = status;
        }

        @Override
        public String toString() {
            return typed;
        }
    }

    private final Environment environment;

    @Mixin
    private RegistryOptions registry = new RegistryOptions();

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    @Option(names = "--id", required = true, paramLabel = "ID", description = "Override the instance with this id.")
    private String id = "";

    @Option(names = "--reason", paramLabel = "TEXT", description = "Record a reason for other operators.")
    private @Nullable String reason;

    @Parameters(paramLabel = "STATUS", description = "Set this status: ${COMPLETION-CANDIDATES}.")
    private Status status = Status.UP;

    public SetStatusCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        InstanceId instance = new InstanceId(id);
        try (RegistryClient client =
                registry.asTarget(environment).connect(environment, namespace.target(environment))) {
            client.setStatus(instance, status.status, Optional.ofNullable(reason));
        }
        environment.printStatus(id + " is " + status);
        return ExitCode.DONE;
    }
}
