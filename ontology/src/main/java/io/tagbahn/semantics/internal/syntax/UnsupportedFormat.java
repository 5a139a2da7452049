// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.syntax;

/** The errors for documents whose format is recognised, but is not RDF. */
public final class UnsupportedFormat {

    public static final String CONVERT = "convert it with 'robot convert --input FILE --output FILE.ttl', or open it in"
            + " Protege and save it as Turtle";

    private UnsupportedFormat() {}

    public static BadDocument error(String format, String fix) {
        return BadDocument.anywhere("unsupported format: this is " + format + "; " + fix);
    }

    /** Returns the error for JSON that has no JSON-LD meaning. */
    static BadDocument notJsonLd(String text) {
        if (text.contains("\"graphs\"") && (text.contains("\"edges\"") || text.contains("\"nodes\""))) {
            return error("OBO Graphs JSON, not JSON-LD", CONVERT);
        }
        if (text.contains("\"classAttribute\"")) {
            return error("WebVOWL JSON, not JSON-LD", "use the ontology that it was made from, or export Turtle");
        }
        return error(
                "plain JSON, not JSON-LD", "add an @context that maps its keys to IRIs, or use an RDF version of it");
    }
}
