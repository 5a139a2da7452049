// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.parsing;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyLimits;
import io.tagbahn.semantics.OntologyReader;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.internal.limits.Jena;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.limits.ParserStack;
import io.tagbahn.semantics.internal.syntax.BadDocument;
import io.tagbahn.semantics.internal.syntax.ParseMeter;
import java.util.List;

/**
 * Parses a document as a registry stores it, with the same result on every node and in every release. For a file that
 * someone has written or downloaded, use {@link OntologyReader}: it reads more, and notices truncation.
 *
 * <p>The caller states the syntax. Nothing that a document refers to is fetched or opened. Size, triples, nesting and
 * entities are limited, and a document is accepted completely or not at all.
 */
public final class OntologyParser {

    private final OntologyLimits limits;

    public OntologyParser() {
        this(OntologyLimits.DEFAULT);
    }

    public OntologyParser(OntologyLimits limits) {
        this.limits = limits;
    }

    /**
     * Parses a document.
     *
     * @param iri the document's IRI, against which relative IRIs are resolved
     * @throws InvalidArgument with field {@code document} if it is invalid; the reason starts with the line and column,
     *     if known
     * @throws IllegalStateException if Jena is not on the class path
     */
    public Ontology parse(Iri iri, RdfFormat format, byte[] document) {
        return parse(iri, format, document, MemoryBudget.UNLIMITED);
    }

    /** Like {@link #parse(Iri, RdfFormat, byte[])}, but charges the memory to a budget before it is allocated. */
    public Ontology parse(Iri iri, RdfFormat format, byte[] document, MemoryBudget memory) {
        return parse(iri, format, document, List.of(), new ParseMeter(memory::charge, memory::require));
    }

    /** @param warnings those about the file that the document was compiled from */
    public Ontology parse(Iri iri, RdfFormat format, byte[] document, List<String> warnings, ParseMeter meter) {
        if (document.length > limits.bytesMax()) {
            throw new InvalidArgument("document", "larger than " + limits.bytesMax() + " bytes");
        }
        Jena.start();
        try {
            return ParserStack.run(
                    limits,
                    () -> RdfDocument.strict(iri, format, document, limits, meter)
                            .toOntology(iri, document, warnings));
        } catch (BadDocument e) {
            throw e.asInvalidArgument();
        } catch (LinkageError e) {
            throw Jena.unusable(e);
        }
    }
}
