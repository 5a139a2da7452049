// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import com.google.gson.JsonObject;
import io.tagbahn.cli.console.ChangesRegistry;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.InstanceChange;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.ListedOverride;
import java.util.Optional;
import java.util.Stack;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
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
@ChangesRegistry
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

    @Mixin
    private OverrideOptions options;

    @Parameters(
            index = "0..1",
            arity = "1",
            paramLabel = "[ID] STATUS",
            parameterConsumer = Arguments.class,
            description = "Set this status: ${COMPLETION-CANDIDATES}. ID is the same as --id.")
    private @Nullable Status status;

    private @Nullable String idArgument;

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
        this.options = new OverrideOptions(environment);
    }

    @Override
    public Integer call() {
        if (status == null) {
            throw new UsageError("STATUS must be one of up, draining, out-of-service, got '" + idArgument + "'");
        }
        JsonObject result = new JsonObject();
        result.addProperty("status", status.status.name());
        return options.run(idArgument, new StatusChange(status), result);
    }

    private record StatusChange(Status wanted) implements OverrideOptions.Change {
        @Override
        public InstanceChange.Action action(Optional<String> reason) {
            return new InstanceChange.SetStatus(wanted.status, reason);
        }

        @Override
        public void apply(RegistryClient client, InstanceId instance, Optional<String> reason) {
            client.setStatus(instance, wanted.status, reason);
        }

        @Override
        public boolean concerns(ListedOverride override) {
            return override.status().isPresent();
        }

        @Override
        public boolean isClearing() {
            return wanted == Status.UP;
        }

        @Override
        public String state() {
            return "is " + wanted;
        }
    }
}
