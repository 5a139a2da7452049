// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import com.google.gson.JsonObject;
import io.tagbahn.cli.console.ChangesRegistry;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.JsonOption;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.InstanceChange;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Unauthorized;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tagbahn deregister}. */
@Command(
        name = "deregister",
        description = "Deregister an instance, whichever process registered it.",
        footer = {
            "",
            "A warning names the callers that are left with no instance. Exits with 1 if the instance is not registered.",
            "",
            "Example:",
            "  tagbahn deregister cards/10.0.0.5:8080"
        })
@ChangesRegistry
public final class DeregisterCommand implements Callable<Integer> {

    /** Lower than any real generation, so a heartbeat with it tests for existence without renewing the lease. */
    private static final long GENERATION_MIN = 1;

    private static final long GENERATION_PRESENT = 0;

    private final Environment environment;

    @Mixin
    private RegistryOptions registry = new RegistryOptions();

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    @Mixin
    private SafetyOptions safety = new SafetyOptions();

    @Mixin
    private JsonOption json = new JsonOption();

    @Parameters(arity = "0..1", paramLabel = "[ID]", description = "Deregister the instance with this id.")
    private @Nullable String idArgument;

    @Option(names = "--id", paramLabel = "ID", description = "The same as the argument ID.")
    private @Nullable String id;

    public DeregisterCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        InstanceId instance = new InstanceId(
                Subject.of(idArgument, "--id", id).orElseThrow(() -> new UsageError("missing ID or --id")));
        int exitCode;
        try (RegistryClient client = registry.asTarget(environment)
                .connect(safety.raiseTimeouts(environment), namespace.target(environment))) {
            exitCode = deregister(client, instance);
        }
        JsonObject result = new JsonObject();
        result.addProperty("instanceId", instance.value());
        result.addProperty("deregistered", exitCode == ExitCode.DONE);
        safety.addTo(result);
        json.printIfEnabled(environment, result);
        return exitCode;
    }

    private int deregister(RegistryClient client, InstanceId instance) {
        InstanceChange.Action action = new InstanceChange.Deregister(GENERATION_PRESENT);
        boolean known;
        if (safety.isConditional()) {
            Optional<List<InstanceId>> removed =
                    safety.applyIfSafe(environment, client, registry.timeout(), List.of(instance), action);
            if (removed.isEmpty()) {
                return ExitCode.USAGE;
            }
            known = removed.get().contains(instance);
        } else {
            safety.warn(environment, client, registry.timeout(), List.of(instance), action);
            known = mayBeRegistered(client, instance);
            client.deregister(new LeaseRef(instance, GENERATION_PRESENT));
        }
        if (!known) {
            environment.printStatus("not registered: " + instance.value());
            OtherNamespaces.printHint(environment, client, instance);
            return ExitCode.NOTHING_FOUND;
        }
        environment.printStatus("deregistered " + instance.value());
        safety.warnOfDoubts(environment);
        return ExitCode.DONE;
    }

    /** Deregistration is idempotent, but the user should learn about a mistyped id. */
    private static boolean mayBeRegistered(RegistryClient client, InstanceId instance) {
        try {
            return client.heartbeat(List.of(new LeaseRef(instance, GENERATION_MIN)))
                    .unknown()
                    .isEmpty();
        } catch (Unauthorized e) {
            return true; // an operate token may still deregister, and a denial must reach the audit log
        }
    }
}
