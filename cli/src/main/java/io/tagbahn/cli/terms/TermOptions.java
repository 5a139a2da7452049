// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.terms;

import io.tagbahn.cli.console.HelpGroup;
import io.tagbahn.cli.console.HelpGroup.Section;
import io.tagbahn.model.InvalidArgument;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that declare prefixes and a base IRI. */
@HelpGroup(Section.TERMS)
public final class TermOptions {

    private static final Pattern PREFIX = Pattern.compile("(?:\\p{L}[\\p{L}\\p{N}._-]*)?");

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX=IRI",
            description = "Declare a prefix; '=IRI' declares the empty one. Repeatable. rdf, rdfs, owl, xsd and skos"
                    + " are predeclared.")
    private List<String> prefixes = new ArrayList<>();

    @Option(
            names = "--base",
            paramLabel = "IRI",
            description = "Resolve relative IRIs such as <NAME> against this IRI.")
    private @Nullable String base;

    public TermExpander terms() {
        Map<String, String> declared = new HashMap<>();
        for (String declaration : prefixes) {
            int equals = declaration.indexOf('=');
            if (equals < 0) {
                throw new InvalidArgument("--prefix", "expected PREFIX=IRI, got '" + declaration + "'");
            }
            String prefix = declaration.substring(0, equals);
            String iri = unbracketed(declaration.substring(equals + 1));
            if (prefix.endsWith(":")) {
                prefix = prefix.substring(0, prefix.length() - 1);
            }
            if (!PREFIX.matcher(prefix).matches()) {
                throw new InvalidArgument(
                        "--prefix",
                        "'" + prefix
                                + "' is not a valid prefix; use a letter followed by letters, digits, '.', '_' or '-'");
            }
            declared.put(prefix, absolute("--prefix", iri));
        }
        return new TermExpander(declared, Optional.ofNullable(base).map(iri -> absolute("--base", unbracketed(iri))));
    }

    private static String unbracketed(String iri) {
        return iri.startsWith("<") && iri.endsWith(">") ? iri.substring(1, iri.length() - 1) : iri;
    }

    private static String absolute(String option, String iri) {
        if (!IriReference.isAbsolute(iri)) {
            throw new InvalidArgument(option, "'" + iri + "' is not an absolute IRI");
        }
        return iri;
    }
}
