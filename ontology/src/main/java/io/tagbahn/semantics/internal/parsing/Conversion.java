// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.parsing;

import io.tagbahn.model.Iri;
import io.tagbahn.semantics.OntologyLimits;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.SourceFormat;
import io.tagbahn.semantics.StorableOntology;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.syntax.BadDocument;
import io.tagbahn.semantics.internal.syntax.JsonPrecheck;
import io.tagbahn.semantics.internal.syntax.JsonRepair;
import io.tagbahn.semantics.internal.syntax.ParseMeter;
import io.tagbahn.semantics.internal.syntax.Strictness;
import io.tagbahn.semantics.internal.syntax.TurtleOutput;
import io.tagbahn.semantics.internal.syntax.TurtlePrecheck;
import io.tagbahn.semantics.internal.syntax.TurtleWriter;
import io.tagbahn.semantics.internal.syntax.Warnings;
import io.tagbahn.semantics.internal.syntax.XmlPrecheck;
import io.tagbahn.semantics.internal.syntax.XmlRepair;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;

/**
 * Turns a user's file into a stored document. The file is kept if a {@linkplain Strictness#STRICT strict} parse gets
 * its full meaning. Otherwise it is parsed leniently and written as Turtle. Either way the result has passed a strict
 * parse, so every node can use it.
 */
public final class Conversion {

    private final Iri base;
    private final byte[] bytes;
    private final String text;
    private final SourceFormat format;
    private final OntologyLimits limits;
    private final ParseMeter meter;
    private final Warnings warnings = new Warnings();
    private final Set<String> bases = new HashSet<>();
    private Optional<BadDocument> mistake = Optional.empty();
    private Set<Node> graphNames = Set.of();

    /** A stored document and its triples. */
    public final class Result {

        private final RdfFormat storedFormat;
        private final byte[] document;
        private final RdfDocument parsed;

        private Result(RdfFormat storedFormat, byte[] document) {
            if (document.length > limits.bytesMax()) {
                throw BadDocument.anywhere("larger than " + limits.bytesMax() + " bytes in UTF-8");
            }
            this.storedFormat = storedFormat;
            this.document = document;
            meter.limitWork(Math.max(bytes.length, document.length));
            this.parsed = RdfDocument.strict(base, storedFormat, document, limits, meter);
            bases.addAll(parsed.bases());
        }

        public OntologyName name() {
            return OntologyName.of(parsed.graph(), graphNames);
        }

        /** Returns whether the triples depend on a base IRI that was not known. */
        public boolean needsBase() {
            return OntologyName.hasRelativeIri(parsed.graph());
        }

        public StorableOntology toOntology(OntologyName name) {
            return new StorableOntology(
                    parsed.toOntology(name.iri(), document, warnings.list()),
                    storedFormat,
                    document,
                    !name.isDeclared(),
                    new SourceNotes(bases, mistake));
        }
    }

    /** @param text the decoded bytes */
    public Conversion(
            Iri base, byte[] bytes, String text, SourceFormat format, OntologyLimits limits, ParseMeter meter) {
        this.base = base;
        this.bytes = bytes;
        this.text = text;
        this.format = format;
        this.limits = limits;
        this.meter = meter;
    }

    public Result run() {
        Result result = switch (format) {
            case TURTLE, N_TRIPLES, N3, TRIG, N_QUADS -> turtle();
            case RDF_XML, TRIX -> xml();
            case JSON_LD, RDF_JSON -> json();
        };
        if (result.parsed.graph().isEmpty()) {
            throw BadDocument.anywhere("has no triples when read as " + format
                    + warnings.list().stream()
                            .findFirst()
                            .map(why -> "; " + why)
                            .orElse(""));
        }
        return result;
    }

    private Result turtle() {
        TurtlePrecheck.Repaired repaired = TurtlePrecheck.repair(text, limits.nestingMax(), warnings, meter);
        boolean isTurtle = format.nearest() == RdfFormat.TURTLE;
        SourceFormat actual = isTurtle ? (repaired.hasGraphs() ? SourceFormat.TRIG : SourceFormat.TURTLE) : format;
        if (repaired.truncation().isPresent()) {
            throw firstError(actual, repaired.text(), repaired.truncation().get());
        }
        if (actual != SourceFormat.TRIG
                && actual != SourceFormat.N_QUADS
                && repaired.text().equals(text)) {
            Optional<Result> kept = kept(utf8());
            if (kept.isPresent()) {
                return kept.get();
            }
        }
        return convert(lenient(actual, repaired.text(), UnaryOperator.identity()), actual);
    }

    /** A syntax error on an earlier line may be the reason why the document looks truncated. */
    private BadDocument firstError(SourceFormat actual, String repaired, BadDocument truncation) {
        try {
            lenient(actual, repaired, UnaryOperator.identity());
            return truncation;
        } catch (BadDocument e) {
            return e.line() < truncation.line() ? e : truncation;
        }
    }

    private Result xml() {
        XmlPrecheck.Expanded expanded = XmlPrecheck.expand(text, base, limits.bytesMax(), limits.nestingMax(), meter);
        Optional<Result> kept = format == SourceFormat.RDF_XML ? kept(bytes) : Optional.empty();
        return kept.orElseGet(() -> convert(
                lenient(format, XmlRepair.repaired(expanded.text(), warnings, meter), expanded.datatypes()), format));
    }

    /** A strict parse of JSON-LD silently drops triples, so its result is compared with that of a lenient one. */
    private Result json() {
        meter.limitWork(bytes.length);
        JsonPrecheck.check(text, limits.nestingMax(), RdfDocument.lang(format), base, meter);
        if (format == SourceFormat.RDF_JSON) {
            return convert(lenient(format, text, UnaryOperator.identity()), format);
        }
        String repaired = JsonRepair.repaired(text, VocabularyLint::isAxiomName, bases::add, warnings, meter);
        RdfDocument whole = lenient(format, repaired, UnaryOperator.identity());
        // The processor resolves a reference that it cannot parse, such as ":Card", to the base IRI itself.
        if (whole.graph().stream().anyMatch(this::isAxiomAboutBase)) {
            warnings.add(
                    "axioms about the ontology",
                    "an axiom has the ontology's own IRI as a term; check for an @id whose prefix is not declared");
        }
        // The nodes and clients of earlier releases read the stored document too, and lack the context of schema.org.
        boolean needsTurtle = whole.hasDropped() || !graphNames.isEmpty() || whole.usesSchemaOrg();
        Optional<Result> kept = needsTurtle ? Optional.empty() : kept(utf8());
        return kept.filter(result -> agree(whole.graph(), result.parsed.graph()))
                .orElseGet(() -> convert(whole, format));
    }

    private boolean isAxiomAboutBase(Triple triple) {
        return (triple.getSubject().hasURI(base.value()) || triple.getObject().hasURI(base.value()))
                && VocabularyLint.isUsedForMatching(triple.getPredicate())
                && !triple.getPredicate().hasURI(Vocabulary.RDF + "type");
    }

    /** Compares the sizes, and the triples without blank nodes. */
    private static boolean agree(Graph one, Graph other) {
        return one.size() == other.size()
                && one.stream()
                        .allMatch(triple -> triple.getSubject().isBlank()
                                || triple.getObject().isBlank()
                                || other.contains(triple));
    }

    /** Returns the file itself if it is UTF-8 with at most one byte order mark, otherwise its text in UTF-8. */
    private byte[] utf8() {
        if (bytes.length == text.length() && text.chars().allMatch(c -> c < 0x80)) {
            return bytes;
        }
        meter.requireBuffer(text.length());
        meter.charge(2L * text.length());
        byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
        boolean hasMark = bytes.length == encoded.length + 3 && bytes[0] == (byte) 0xEF;
        return hasMark ? bytes : encoded;
    }

    private Optional<Result> kept(byte[] document) {
        try {
            return Optional.of(new Result(format.nearest(), document));
        } catch (BadDocument e) {
            // The lenient parse either tolerates the cause or reports it.
            return Optional.empty();
        }
    }

    private RdfDocument lenient(SourceFormat actual, String repaired, UnaryOperator<String> datatypes) {
        meter.limitWork(bytes.length);
        RdfDocument document = RdfDocument.lenient(base, actual, text, repaired, datatypes, limits, warnings, meter);
        graphNames = document.graphNames();
        bases.addAll(document.bases());
        mistake = document.mistake();
        if (graphNames.size() > 1) {
            warnings.add("merges", "merged " + graphNames.size() + " named graphs into one ontology");
        }
        return document;
    }

    private Result convert(RdfDocument document, SourceFormat actual) {
        TurtleOutput out = new TurtleOutput(limits.bytesMax(), meter);
        byte[] turtle = TurtleWriter.write(document.inOrder().iterator(), document.prefixes(), actual.toString(), out);
        return new Result(RdfFormat.TURTLE, turtle);
    }
}
