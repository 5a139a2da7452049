// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import io.tagbahn.cli.console.ChangesRegistry;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceChange;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.ListedOverride;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tagbahn set-weight}. */
@Command(
        name = "set-weight",
        description = {
            "Override the weight of an instance, or of the instances of a service.",
            "",
            "The override replaces the instance's own weight and survives re-registration. An instance of weight 0 gets no calls. "
                    + "A warning names the callers that are left with no instance."
        },
        footer = {
            "",
            "Examples:",
            "  tagbahn set-weight cards-2 5 --reason canary",
            "  tagbahn set-weight --service cards --where metadata.version=2 0",
            "  tagbahn set-weight cards-2 --clear"
        })
@ChangesRegistry
public final class SetWeightCommand implements Callable<Integer> {

    @Mixin
    private OverrideOptions options;

    @Parameters(
            index = "0..1",
            arity = "0..2",
            paramLabel = "[ID] WEIGHT",
            hideParamSyntax = true,
            description = "Set this relative share of calls, 0 to 65535. ID is the same as --id.")
    private List<String> arguments = new ArrayList<>();

    @Option(
            names = "--clear",
            description = "Remove the override, so that the instance's own weight applies. Omit WEIGHT.")
    private boolean clear;

    public SetWeightCommand(Environment environment) {
        this.options = new OverrideOptions(environment);
    }

    @Override
    public Integer call() {
        JsonObject result = new JsonObject();
        if (clear) {
            if (arguments.size() > 1) {
                throw new UsageError("--clear cannot be combined with WEIGHT");
            }
            result.add("weight", JsonNull.INSTANCE);
            return options.run(
                    arguments.isEmpty() ? null : arguments.get(0), new NewWeight(OptionalInt.empty()), result);
        }
        int weight = weight();
        result.addProperty("weight", weight);
        return options.run(
                arguments.size() > 1 ? arguments.get(0) : null, new NewWeight(OptionalInt.of(weight)), result);
    }

    private int weight() {
        if (arguments.isEmpty()) {
            throw new UsageError("missing WEIGHT or --clear");
        }
        String text = arguments.get(arguments.size() - 1);
        if (!text.matches("[0-9]{1,5}") || Integer.parseInt(text) > Instance.WEIGHT_MAX) {
            throw new UsageError(
                    "WEIGHT must be a whole number between 0 and " + Instance.WEIGHT_MAX + ", got '" + text + "'");
        }
        return Integer.parseInt(text);
    }

    private record NewWeight(OptionalInt weight) implements OverrideOptions.Change {
        @Override
        public InstanceChange.Action action(Optional<String> reason) {
            return new InstanceChange.SetWeight(weight, reason);
        }

        @Override
        public void apply(RegistryClient client, InstanceId instance, Optional<String> reason) {
            client.setWeight(instance, weight, reason);
        }

        @Override
        public boolean concerns(ListedOverride override) {
            return override.weight().isPresent();
        }

        @Override
        public boolean isClearing() {
            return weight.isEmpty();
        }

        @Override
        public String state() {
            return weight.isPresent() ? "has weight " + weight.getAsInt() : "has its own weight";
        }
    }
}
