// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.HelpGroup;
import io.tagbahn.cli.console.HelpGroup.Section;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.Namespace;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that select the namespaces in which a lookup finds instances. */
@HelpGroup(Section.CONNECTION)
final class LookupScope {

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    @Option(names = "--no-fallback", description = "Do not look in the namespace's fallbacks.")
    private boolean noFallback;

    RegistryClient connect(RegistryOptions registry, Environment environment) {
        return RegistryOptions.connect(
                registry.apply(environment, namespace.value(environment)).withFallback(!noFallback));
    }

    /** Returns the namespace that the output need not mention. */
    Namespace requested(Environment environment) {
        return namespace.value(environment).orElse(Namespace.DEFAULT);
    }
}
