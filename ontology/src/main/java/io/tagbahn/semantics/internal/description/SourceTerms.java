// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.description;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Literal;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Term;
import io.tagbahn.semantics.internal.syntax.BaseIri;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.irix.IRIException;

/**
 * The terms of a description before it is encoded. Blank nodes and relative IRIs become IRIs under {@code .invalid}.
 */
final class SourceTerms {

    private static final String HOST = "https://description.invalid";
    private static final String FOLDER = "_~/";
    private static final int FOLDERS = 8;
    private static final String BLANK = "https://blank.invalid/";

    /**
     * The base of every description. It lies in folders, so that {@code <a>}, {@code <../a>} and {@code </a>} differ.
     */
    static final Iri BASE = new Iri(HOST + "/" + FOLDER.repeat(FOLDERS) + "_~self");

    private static final Pattern SCHEME = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*+:");

    private SourceTerms() {}

    static Statement statement(Triple triple) {
        return new Statement(resource(triple.getSubject()), resource(triple.getPredicate()), term(triple.getObject()));
    }

    private static Term term(Node node) {
        if (!node.isLiteral()) {
            return resource(node);
        }
        if (node.getLiteralDatatypeURI().equals(Facts.RDF + "dirLangString")) {
            throw new InvalidArgument("document", "a tag cannot hold a text direction; remove --ltr and --rtl");
        }
        return node.getLiteralLanguage().isEmpty()
                ? Literal.of(node.getLiteralLexicalForm(), resolve(node.getLiteralDatatypeURI()))
                : Literal.inLanguage(node.getLiteralLexicalForm(), node.getLiteralLanguage());
    }

    static Iri resource(Node node) {
        if (node.isBlank()) {
            return new Iri(BLANK + URLEncoder.encode(node.getBlankNodeLabel(), StandardCharsets.UTF_8));
        }
        if (!node.isURI()) {
            throw new InvalidArgument("document", "a tag cannot hold a triple within a triple; use a blank node");
        }
        return resolve(node.getURI());
    }

    private static Iri resolve(String reference) {
        Iri iri;
        try {
            iri = new Iri(
                    SCHEME.matcher(reference).lookingAt()
                            ? reference
                            : BaseIri.of(BASE.value()).resolve(reference).str());
        } catch (IRIException e) {
            throw badIri(reference, "is not a valid IRI");
        } catch (InvalidArgument e) {
            throw badIri(reference, e.reason());
        }
        if (OwnedIri.isOwned(iri)) {
            throw badIri(reference, "belongs to another description; use its original name");
        }
        return iri;
    }

    private static InvalidArgument badIri(String reference, String reason) {
        return new InvalidArgument("document", "<" + reference.replaceAll("\\p{C}", " ") + "> " + reason);
    }

    static boolean isBlank(Term term) {
        return term instanceof Iri iri && iri.value().startsWith(BLANK);
    }

    /** Returns whether a term is a blank node or a relative IRI. */
    static boolean isLocal(Iri iri) {
        return isBlank(iri) || iri.value().startsWith(HOST + "/");
    }

    /** Undoes the resolution against {@link #BASE} wherever it shows in a text. */
    static String relative(String text) {
        String result = text.replace(BASE.value(), "");
        for (int up = 0; up < FOLDERS; up++) {
            String folder = HOST + "/" + FOLDER.repeat(FOLDERS - up);
            // Without "./", the folder itself would read as the document.
            boolean needsDot = up == 0 && result.matches(Pattern.quote(folder) + "(|[#?].*|[^/]*:.*)");
            result = result.replace(folder, needsDot ? "./" : "../".repeat(up));
        }
        return result.replace(HOST, "");
    }

    static String shown(Iri iri) {
        return isBlank(iri) ? "[]" : "<" + relative(iri.value()) + ">";
    }
}
