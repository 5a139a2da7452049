// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.shapes;

import io.tagbahn.semantics.internal.axioms.ConceptNotes;
import io.tagbahn.semantics.internal.description.DescriptionText;
import io.tagbahn.semantics.internal.syntax.Warnings;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.riot.out.NodeFmtLib;
import org.apache.jena.riot.system.PrefixMap;
import org.apache.jena.riot.system.Prefixes;
import org.apache.jena.shacl.engine.ShaclPaths;
import org.apache.jena.shacl.validation.ReportEntry;
import org.apache.jena.sparql.core.Prologue;
import org.apache.jena.sparql.path.P_Link;
import org.apache.jena.sparql.path.Path;
import org.apache.jena.sparql.path.PathWriter;
import org.jspecify.annotations.Nullable;

/**
 * Writes a result of jena-shacl for the author of the description. Jena's own messages show neither the provider nor
 * prefixes.
 */
public record ShapeText(PrefixMap prefixes) {

    private static final int CHARS_MAX = 300;
    private static final int TERMS_MAX = 8;

    public static String cut(@Nullable String text) {
        String line = Objects.toString(text, "it is nested too deeply").replaceAll("\\p{C}+", " ");
        return Warnings.abbreviated(line, CHARS_MAX);
    }

    String term(Node term) {
        return term.isBlank() ? "[]" : cut(DescriptionText.withOriginalNames(NodeFmtLib.str(term, prefixes)));
    }

    private String terms(Collection<Node> terms, String separator) {
        return terms.stream().map(this::term).sorted().limit(TERMS_MAX).collect(Collectors.joining(separator))
                + (terms.size() > TERMS_MAX ? " ..." : "");
    }

    /** Returns one line, such as {@code :acme has :price 5, 95: Give one price. (sh:maxCount 1)}. */
    String of(ReportEntry entry, Node provider, ShapeGraph data, ShapeGraph shapes) {
        Node focus = entry.focusNode();
        String finding = focus.equals(provider) ? name(provider) : part(focus, data) + " of " + name(provider);
        Path path = entry.resultPath();
        if (path == null) {
            finding += " does not conform";
        } else {
            Collection<Node> values =
                    entry.value() == null ? ShaclPaths.valueNodes(data, focus, path) : List.of(entry.value());
            String property = path instanceof P_Link link
                    ? term(link.getNode())
                    : cut(PathWriter.asString(path, new Prologue(Prefixes.adapt(prefixes))));
            finding += values.isEmpty() ? " has no " + property : " has " + property + " " + terms(values, ", ");
        }
        String message = shapes.objects(entry.source(), StatedShapes.sh("message")).stream()
                .filter(Node::isLiteral)
                .min(ConceptNotes.ENGLISH_FIRST)
                .map(text -> ": " + cut(text.getLiteralLexicalForm()))
                .orElse("");
        return finding + message + " (" + constraint(entry, shapes) + ")";
    }

    private String name(Node provider) {
        return provider.isBlank() || term(provider).equals("<>") ? "the provider" : term(provider);
    }

    /** Shows a node by a statement that leads to it, so that even a blank one can be found. */
    private String part(Node node, ShapeGraph data) {
        List<Triple> links = data.around(Node.ANY, node);
        List<Triple> facts = data.around(node, Node.ANY);
        String shown = node.isBlank() && !facts.isEmpty()
                ? facts.stream()
                        .limit(3)
                        .map(fact -> term(fact.getPredicate()) + " " + term(fact.getObject()))
                        .collect(Collectors.joining(" ; ", "[ ", " ]"))
                : term(node);
        return links.isEmpty() ? shown : "the " + term(links.getFirst().getPredicate()) + " " + shown;
    }

    /** Each component of SHACL Core is named after its parameter. */
    private String constraint(ReportEntry entry, ShapeGraph shapes) {
        String component = entry.sourceConstraintComponent().getLocalName().replace("ConstraintComponent", "");
        String name = Character.toLowerCase(component.charAt(0)) + component.substring(1);
        List<Node> values = shapes.objects(entry.source(), StatedShapes.sh(name));
        List<Node> members = values.size() == 1 ? shapes.members(values.getFirst()) : List.of();
        return "sh:" + name + " " + (members.isEmpty() ? terms(values, ", ") : "( " + terms(members, " ") + " )");
    }

    /** Adds prefixes, unless the prefix or the namespace is taken. */
    ShapeText with(Map<String, String> more) {
        Set<String> taken = new HashSet<>(prefixes.getMapping().values());
        new TreeMap<>(more).forEach((prefix, namespace) -> {
            if (!prefixes.containsPrefix(prefix) && taken.add(namespace)) {
                prefixes.add(prefix, namespace);
            }
        });
        return this;
    }
}
