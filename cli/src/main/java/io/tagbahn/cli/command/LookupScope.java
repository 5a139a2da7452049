// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.HelpGroup;
import io.tagbahn.cli.console.HelpGroup.Section;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.CallerKind;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that select the namespaces in which a lookup finds instances. */
@HelpGroup(Section.CONNECTION)
final class LookupScope {

    /** Names the program for which a command looks up instances. */
    private static final String CALLER = "TAGBAHN_CALLER";

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    @Option(names = "--no-fallback", description = "Do not look in the namespace's fallbacks.")
    private boolean noFallback;

    /** Returns true if one of these options is on the command line. */
    boolean isGiven() {
        return noFallback || namespace.isGiven();
    }

    RegistryClient connect(RegistryOptions registry, Environment environment) {
        return connect(registry, environment, CallerKind.PERSON);
    }

    /** @param unlessNamed who asks if the environment names no caller */
    RegistryClient connect(RegistryOptions registry, Environment environment, CallerKind unlessNamed) {
        Optional<String> name = environment.variable(CALLER);
        try {
            CallContext.NONE.withCaller(name, CallerKind.AUTOMATIC);
        } catch (InvalidArgument e) {
            throw e.at("the environment variable " + CALLER);
        }
        return RegistryClient.connect(registry.apply(environment, namespace.value(environment))
                        .withFallback(!noFallback))
                .identifyAs(name.orElse("cli"), name.isPresent() ? CallerKind.AUTOMATIC : unlessNamed);
    }

    /** Returns the namespace that the output need not mention. */
    Namespace requested(Environment environment) {
        return namespace.value(environment).orElse(Namespace.DEFAULT);
    }
}
