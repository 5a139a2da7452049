// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.JsonOption;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tagbahn to-tags}. */
@Command(
        name = "to-tags",
        description = {
            "Print the tags of a provider's description.",
            "",
            "Needs no node. Prints one tag per line; register all of them, unchanged, with any client."
        },
        footer = {
            "",
            "Exits with 2 if the description is invalid, or violates a shape of the ontologies.",
            "",
            "Examples:",
            "  tagbahn to-tags acme.ttl",
            "  tagbahn to-tags acme.ttl --ontology taxonomy.yaml --ontology shapes.ttl"
        })
public final class ToTagsCommand implements Callable<Integer> {

    private final Environment environment;

    @Parameters(paramLabel = "FILE", description = "Read this RDF file. - reads standard input.")
    private Path file = Path.of("");

    @Mixin
    private DescriptionOptions description = new DescriptionOptions();

    @Option(
            names = "--ontology",
            paramLabel = "FILE",
            description = "Check the description against this taxonomy or RDF file, as a registry would. Repeatable.")
    private List<Path> ontologies = new ArrayList<>();

    @Mixin
    private JsonOption json = new JsonOption();

    public ToTagsCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        Description read = description.read(file, environment);
        if (!ontologies.isEmpty()) {
            read.check(OntologyLoader.read(ontologies)).forEach(environment::printWarning);
        }
        List<String> tags = read.tags().stream().map(Tag::spelling).toList();
        if (json.isEnabled()) {
            environment.out().json(JsonOutput.strings(tags));
        } else {
            tags.forEach(environment.out()::line);
        }
        return ExitCode.DONE;
    }
}
