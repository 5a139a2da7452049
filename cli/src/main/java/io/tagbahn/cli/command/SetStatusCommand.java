// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import com.google.gson.JsonObject;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.Failure;
import io.tagbahn.cli.console.JsonOption;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InstancesPage;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.ServiceName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.Stack;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code tagbahn set-status}. */
@Command(
        name = "set-status",
        description = {
            "Override the status of an instance, or of all instances of a service.",
            "",
            "The override takes precedence over the instance's own status and survives "
                    + "re-registration; 'up' clears it. Lookups return only instances that are up. "
                    + "A warning names the callers that are left with no instance."
        },
        footer = {
            "",
            "Examples:",
            "  tagbahn set-status cards/10.0.0.5:8080 draining --reason 'kernel update'",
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
            names = {"--service", "--name"},
            paramLabel = "NAME",
            description = "Override all instances that this service has now. Also needs the read scope.")
    private @Nullable String service;

    @Option(names = "--reason", paramLabel = "TEXT", description = "Record a reason for other operators.")
    private @Nullable String reason;

    @Parameters(
            index = "0..1",
            arity = "1",
            paramLabel = "[ID] STATUS",
            parameterConsumer = Arguments.class,
            description = "Set this status: ${COMPLETION-CANDIDATES}. ID is the same as --id.")
    private @Nullable Status status;

    private @Nullable String idArgument;

    @Mixin
    private HarmCheck harm = new HarmCheck();

    @Mixin
    private JsonOption json = new JsonOption();

    /** The instances whose status has been set. */
    private final List<String> changed = new ArrayList<>();

    /** Tells the status from the id, which may come before or after it. */
    static final class Arguments implements IParameterConsumer {

        @Override
        public void consumeParameters(Stack<String> words, ArgSpec argument, CommandSpec spec) {
            SetStatusCommand command = (SetStatusCommand) spec.userObject();
            String word = words.pop();
            Optional<Status> named = Stream.of(Status.values())
                    .filter(each -> each.name().equalsIgnoreCase(word.replace('-', '_')))
                    .findFirst();
            if (named.isPresent() && command.status == null) {
                command.status = named.get();
            } else if (named.isPresent()) {
                throw new ParameterException(
                        spec.commandLine(), "two statuses are given; if one is an id, pass it with --id");
            } else {
                command.idArgument = word;
            }
        }
    }

    public SetStatusCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        Status wanted = status();
        Optional<String> target = Subject.of(idArgument, "--id", id);
        if (target.isPresent() && service != null) {
            throw new UsageError("--id cannot be combined with --service");
        }
        int exitCode = service != null
                ? overrideAll(new ServiceName(service))
                : overrideOne(new InstanceId(target.orElseThrow(() -> new UsageError("missing --id or --service"))));
        if (!changed.isEmpty()) {
            harm.warnIfIncomplete(environment);
        }
        JsonObject result = new JsonObject();
        result.addProperty("status", wanted.status.name());
        result.add("instanceIds", JsonOutput.strings(changed));
        harm.addTo(result);
        json.printIfEnabled(environment, result);
        return exitCode;
    }

    private Status status() {
        if (status == null) {
            throw new UsageError("STATUS must be one of up, draining, out-of-service, got '" + idArgument + "'");
        }
        return status;
    }

    private int overrideOne(InstanceId instance) {
        try (RegistryClient client = connect()) {
            if (status != Status.UP && !harm.allows(environment, client, instance)) {
                return ExitCode.USAGE;
            }
            try {
                override(client, instance);
                return ExitCode.DONE;
            } catch (NotFound e) {
                if (Failure.of(e).exitCode() != ExitCode.NOTHING_FOUND) {
                    throw e; // an unknown namespace
                }
                environment.printStatus(Failure.of(e).message());
                OtherNamespaces.printHint(environment, client, instance);
                return ExitCode.NOTHING_FOUND;
            }
        }
    }

    private RegistryClient connect() {
        return registry.asTarget(environment).connect(environment, namespace.target(environment));
    }

    private void override(RegistryClient client, InstanceId instance) {
        client.setStatus(instance, status().status, Optional.ofNullable(reason));
        changed.add(instance.value());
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
            if (isComplete && instances.isEmpty()) {
                environment.printStatus("no instance of " + name.value() + " is registered");
                OtherNamespaces.printHint(environment, client, name);
                return ExitCode.NOTHING_FOUND;
            }
            if (status != Status.UP && !harm.allows(environment, client, name, instances, isComplete)) {
                return ExitCode.USAGE;
            }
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
        return ExitCode.DONE;
    }
}
