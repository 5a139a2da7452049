// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.JsonOption;
import io.tagbahn.cli.terms.TagArgument;
import io.tagbahn.cli.terms.TermOptions;
import io.tagbahn.client.RegistryClient;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code tagbahn owners}. */
@Command(
        name = "owners",
        description = "List the nodes that own a tag, first owner first.",
        footer = {"", "Example:", "  tagbahn owners :payment --prefix '=https://shop.example/ns#'"})
public final class OwnersCommand implements Callable<Integer> {

    private final Environment environment;

    @Mixin
    private RegistryOptions registry = new RegistryOptions();

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    @Mixin
    private TermOptions terms = new TermOptions();

    @Mixin
    private JsonOption json = new JsonOption();

    @Parameters(
            paramLabel = "TAG",
            description =
                    "Look up this IRI, statement or name, as it is registered. The ontologies' prefixes do not apply.")
    private String tag = "";

    public OwnersCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        String spelling = TagArgument.parse(tag, terms.terms()).spelling();
        List<String> owners;
        try (RegistryClient client = registry.connect(environment, namespace.value(environment))) {
            owners = client.owners(spelling);
        }
        if (json.isEnabled()) {
            environment.out().json(JsonOutput.strings(owners));
        } else {
            owners.forEach(environment.out()::line);
        }
        return owners.isEmpty() ? ExitCode.NOTHING_FOUND : ExitCode.DONE;
    }
}
