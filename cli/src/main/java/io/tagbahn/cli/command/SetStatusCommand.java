// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InstancesPage;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.ServiceName;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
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
            "Override the status of an instance, or of all instances of a service.",
            "",
            "The override takes precedence over the instance's own status and survives "
                    + "re-registration; 'up' clears it. Lookups return only instances that are up."
        },
        footer = {
            "",
            "Examples:",
            "  tagbahn set-status --id cards/10.0.0.5:8080 draining --reason 'kernel update'",
            "  tagbahn set-status --service cards out-of-service"
        })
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

    @Option(names = "--id", paramLabel = "ID", description = "Override the instance with this id.")
    private @Nullable String id;

    @Option(
            names = "--service",
            paramLabel = "NAME",
            description = "Override all instances that this service has now. Also needs the read scope.")
    private @Nullable String service;

    @Option(names = "--reason", paramLabel = "TEXT", description = "Record a reason for other operators.")
    private @Nullable String reason;

    @Parameters(paramLabel = "STATUS", description = "Set this status: ${COMPLETION-CANDIDATES}.")
    private Status status = Status.UP;

    public SetStatusCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        if (id != null && service != null) {
            throw new UsageError("--id cannot be combined with --service");
        }
        if (service != null) {
            return overrideAll(new ServiceName(service));
        }
        if (id == null) {
            throw new UsageError("missing --id or --service");
        }
        InstanceId instance = new InstanceId(id);
        try (RegistryClient client = connect()) {
            override(client, instance);
        }
        return ExitCode.DONE;
    }

    private RegistryClient connect() {
        return registry.asTarget(environment).connect(environment, namespace.target(environment));
    }

    private void override(RegistryClient client, InstanceId instance) {
        client.setStatus(instance, status.status, Optional.ofNullable(reason));
        environment.printStatus(instance.value() + " is " + status);
    }

    private int overrideAll(ServiceName name) {
        Set<InstanceId> instances = new TreeSet<>();
        boolean isComplete = true;
        try (RegistryClient client = connect()) {
            Optional<String> cursor = Optional.empty();
            do {
                InstancesPage page = client.inventory().instances(InstanceSelector.of(name), cursor);
                page.instances()
                        .forEach(listed -> instances.add(listed.instance().id()));
                isComplete &= page.degradedReason() != DegradedReason.INCOMPLETE;
                cursor = page.nextCursor();
            } while (cursor.isPresent());
            for (InstanceId instance : instances) {
                try {
                    override(client, instance);
                } catch (NotFound e) {
                    environment.printStatus(instance.value() + " is no longer registered");
                }
            }
        }
        if (!isComplete) {
            environment.printStatus("some nodes did not respond, so instances may be missing; run the command again");
            return ExitCode.UNAVAILABLE;
        }
        if (instances.isEmpty()) {
            environment.printStatus("no instance of " + name.value() + " is registered");
            environment.printHint("run 'tagbahn services' to see the names of the services");
            return ExitCode.NOTHING_FOUND;
        }
        return ExitCode.DONE;
    }
}
