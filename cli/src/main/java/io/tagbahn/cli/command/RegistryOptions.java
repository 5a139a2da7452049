// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.HelpGroup;
import io.tagbahn.cli.console.HelpGroup.Section;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.client.CallConfig;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.internal.config.ClientVariables;
import io.tagbahn.model.CallerKind;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options for connecting to the registry. */
@HelpGroup(Section.CONNECTION)
public final class RegistryOptions {

    /** The environment variable that lists the nodes if {@code --registry} is absent. */
    public static final String VARIABLE = ClientVariables.REGISTRY;

    /**
     * Longer than the client library's default, because the first request of a process also loads classes, possibly on
     * a busy machine.
     */
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration TIMEOUT_MIN = Duration.ofMillis(1);
    private static final Duration TIMEOUT_MAX = Duration.ofMinutes(10);

    @Option(
            names = "--registry",
            paramLabel = "HOST:PORT",
            split = ",",
            description = "Connect to these nodes (comma-separated). Default: TAGBAHN_REGISTRY, or 127.0.0.1:21300.")
    private List<String> registries = new ArrayList<>();

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "Limit each request to this time, such as 500ms. Default: 5s for reads, 10s for writes.")
    private @Nullable Duration timeout;

    @Mixin
    private AccessOptions access = new AccessOptions();

    public RegistryClient connect(Environment environment) {
        return connect(apply(environment));
    }

    /** @param namespace if empty, the registry chooses it */
    public RegistryClient connect(Environment environment, Optional<Namespace> namespace) {
        return connect(apply(environment, namespace));
    }

    /** Connects for a person, whose lookups raise no alert and make no change breaking. */
    public static RegistryClient connect(RegistryClientConfig config) {
        return RegistryClient.connect(config).identifyAs("cli", CallerKind.PERSON);
    }

    /** Connects for a program that depends on what it looks up. */
    public RegistryClient connectAs(String caller, Environment environment, Optional<Namespace> namespace) {
        return RegistryClient.connect(apply(environment, namespace)).identifyAs(caller, CallerKind.AUTOMATIC);
    }

    /**
     * Returns these options for a command that deletes or replaces something.
     *
     * @throws UsageError if the environment variable is blank, because the command would change another cluster
     */
    public RegistryOptions asTarget(Environment environment) {
        if (registries.isEmpty() && environment.isBlank(VARIABLE)) {
            throw UsageError.blankVariable(VARIABLE, "--registry");
        }
        return this;
    }

    public RegistryClientConfig apply(Environment environment, Optional<Namespace> namespace) {
        RegistryClientConfig config = apply(environment);
        return namespace.map(config::withNamespace).orElse(config);
    }

    /** Returns true if {@code --registry} is on the command line. */
    public boolean namesNodes() {
        return !registries.isEmpty();
    }

    /** Returns true if the command line has one of these options other than {@code --registry}. */
    public boolean hasOtherOptions() {
        return timeout != null || access.isGiven();
    }

    /** Returns the wait of a daemon whose client has these options. */
    public AccessWait accessWait(RegistryClient client, Environment environment) {
        return new AccessWait(client, environment, access.hasMalformedToken(environment));
    }

    /** Returns the validated {@code --timeout}, if given. */
    public Optional<Duration> timeout() {
        Optional<Duration> bound = Optional.ofNullable(timeout);
        if (bound.filter(chosen -> chosen.compareTo(TIMEOUT_MIN) < 0 || chosen.compareTo(TIMEOUT_MAX) > 0)
                .isPresent()) {
            throw new InvalidArgument(
                    "--timeout", "must be between 1ms and 10m, got " + UsageError.format(bound.orElseThrow()));
        }
        return bound;
    }

    /** Returns the client configuration for these options. */
    RegistryClientConfig apply(Environment environment) {
        RegistryClientConfig config = configOf(nodes(environment));
        Optional<Duration> bound = timeout();
        UnaryOperator<Duration> chosen = usual -> bound.orElse(environment.timeout(usual));
        CallConfig call = config.call();
        RegistryClientConfig timed = config.withCall(call.withReadTimeout(chosen.apply(call.readTimeout()))
                        .withWriteTimeout(chosen.apply(call.writeTimeout())))
                .withInference(config.inference()
                        .withTimeout(chosen.apply(config.inference().timeout())));
        return access.apply(timed, environment);
    }

    /** Returns the default client configuration of commands. */
    public static RegistryClientConfig configOf(List<HostPort> nodes) {
        RegistryClientConfig config = RegistryClientConfig.defaults().withRegistries(nodes);
        return config.withCall(config.call().withReadTimeout(READ_TIMEOUT));
    }

    private List<HostPort> nodes(Environment environment) {
        return registries.isEmpty()
                ? ClientVariables.of(environment::variable).registries()
                : ClientVariables.parseRegistries("--registry", String.join(",", registries));
    }
}
