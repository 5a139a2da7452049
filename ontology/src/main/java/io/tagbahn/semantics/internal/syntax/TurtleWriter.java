// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.syntax;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import java.util.Iterator;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.jena.atlas.io.AWriter;
import org.apache.jena.atlas.io.StringWriterI;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.riot.out.NodeFormatter;
import org.apache.jena.riot.out.NodeFormatterTTL;
import org.apache.jena.riot.out.NodeToLabel;
import org.apache.jena.riot.system.PrefixMap;
import org.apache.jena.riot.system.PrefixMapFactory;

/** Writes a document as flat Turtle, in its own order and with its own prefixes. The output is deterministic. */
public final class TurtleWriter {

    private static final Pattern PREFIX = Pattern.compile("([A-Za-z][\\w-]*+)?");

    private TurtleWriter() {}

    public static byte[] write(
            Iterator<Triple> triples, Map<String, String> declaredPrefixes, String sourceFormat, TurtleOutput out) {
        out.append("# Converted from " + sourceFormat + " by Tagbahn.\n");
        PrefixMap prefixes = PrefixMapFactory.createForOutput();
        declaredPrefixes.forEach((prefix, iri) -> {
            if (PREFIX.matcher(prefix).matches() && isNamespace(iri)) {
                prefixes.add(prefix, iri);
                out.append("@prefix ").append(prefix).append(": <").append(iri).append("> .\n");
            }
        });
        NodeFormatter formatter = new NodeFormatterTTL(null, prefixes, NodeToLabel.createScopeByDocument());
        Node subject = null;
        while (triples.hasNext()) {
            Triple triple = triples.next();
            // A literal is copied before it is appended.
            out.expect(
                    triple.getObject().isLiteral()
                            ? triple.getObject().getLiteralLexicalForm().length()
                            : 0);
            AWriter line = new StringWriterI();
            if (triple.getSubject().equals(subject)) {
                line.print(" ;\n  ");
            } else {
                line.print(subject == null ? "" : " .\n");
                subject = triple.getSubject();
                formatter.format(line, subject);
                line.print(" ");
            }
            formatter.format(line, triple.getPredicate());
            line.print(" ");
            formatter.format(line, triple.getObject());
            line.flush();
            out.append(line.toString());
        }
        return out.append(subject == null ? "" : " .\n").toBytes();
    }

    private static boolean isNamespace(String iri) {
        try {
            return new Iri(iri).value().equals(IriMask.unmask(iri));
        } catch (InvalidArgument e) {
            return false;
        }
    }
}
