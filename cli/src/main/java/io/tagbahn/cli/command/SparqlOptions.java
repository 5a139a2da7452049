// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.HelpGroup;
import io.tagbahn.cli.console.HelpGroup.Section;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.SparqlSelector;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select hosts with a SPARQL query. */
@HelpGroup(Section.INFERENCE)
final class SparqlOptions {

    @Option(
            names = "--sparql",
            paramLabel = "FILE",
            description = "Find the hosts of each ?provider that this SPARQL query selects. Implies --with-tags, and"
                    + " --reasoner rdfs unless you name another.")
    private @Nullable Path file;

    @Option(
            names = "--bind",
            paramLabel = "NAME=VALUE",
            description = "Give a variable of the query a value in Turtle's syntax, such as 2 or :EUR. Repeatable.")
    private List<String> bindings = new ArrayList<>();

    @Option(
            names = "--with-ties",
            description = "Also select every provider that ties with the last one within the query's LIMIT.")
    private boolean withTies;

    boolean isGiven() {
        return file != null || !bindings.isEmpty() || withTies;
    }

    /** Reads the query, and binds its values. */
    SparqlSelector selector() {
        if (file == null) {
            throw new UsageError((withTies ? "--with-ties" : "--bind") + " needs --sparql");
        }
        Map<String, String> values = new LinkedHashMap<>();
        for (String binding : bindings) {
            String[] parts = binding.split("=", 2);
            String variable = parts[0].strip().replaceFirst("^[?$]", "");
            if (parts.length < 2) {
                throw new InvalidArgument("--bind", "'" + binding + "' must be NAME=VALUE, such as days=2");
            }
            if (values.put(variable, parts[1]) != null) {
                throw new InvalidArgument("--bind", "?" + variable + " is given twice");
            }
        }
        SparqlSelector selector = SparqlSelector.read(file).withTurtle(values);
        return withTies ? selector.withTies() : selector;
    }
}
