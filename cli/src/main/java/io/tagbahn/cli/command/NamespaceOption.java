// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.HelpGroup;
import io.tagbahn.cli.console.HelpGroup.Section;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.client.internal.config.ClientVariables;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that selects the namespace of a command. */
@HelpGroup(Section.CONNECTION)
public final class NamespaceOption {

    /** The environment variable that names the namespace if {@code --namespace} is absent. */
    public static final String VARIABLE = ClientVariables.NAMESPACE;

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAME",
            description = "Use this namespace. Default: TAGBAHN_NAMESPACE, or the token's only one, or 'default'.")
    private @Nullable String name;

    /** Returns the namespace, or empty if the registry chooses it. */
    public Optional<Namespace> value(Environment environment) {
        return name != null
                ? Optional.of(parse("--namespace", name))
                : ClientVariables.of(environment::variable).namespace();
    }

    /** Like {@link #value}, but warns if the environment variable is blank. */
    public Optional<Namespace> valueOrWarn(Environment environment) {
        if (isBlank(environment)) {
            environment.printWarning("the environment variable " + VARIABLE
                    + " is empty, so this command uses the token's only namespace, or 'default'");
        }
        return value(environment);
    }

    /**
     * Like {@link #value}, for a command that deletes or replaces something.
     *
     * @throws UsageError if the environment variable is blank, because the command would change another namespace
     */
    public Optional<Namespace> target(Environment environment) {
        if (isBlank(environment)) {
            throw UsageError.blankVariable(VARIABLE, "--namespace");
        }
        return value(environment);
    }

    private boolean isBlank(Environment environment) {
        return name == null && environment.isBlank(VARIABLE);
    }

    /** Returns true if the option is on the command line. */
    public boolean isGiven() {
        return name != null;
    }

    /** @param source where the text comes from, for the error message */
    public static Namespace parse(String source, String text) {
        try {
            return new Namespace(text);
        } catch (InvalidArgument e) {
            throw e.at(source);
        }
    }
}
