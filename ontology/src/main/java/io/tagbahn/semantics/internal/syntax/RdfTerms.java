// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.syntax;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.apache.jena.datatypes.BaseDatatype;
import org.apache.jena.datatypes.RDFDatatype;
import org.apache.jena.datatypes.TypeMapper;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.riot.system.FactoryRDFStd;
import org.jspecify.annotations.Nullable;

/**
 * Creates the Jena nodes of one document. Finds IRIs that would be invalid as tags: a strict parse rejects them, and a
 * lenient one asks for the {@link #defect}. Numbers blank nodes in document order, so that every parse gives the same
 * names.
 */
public final class RdfTerms extends FactoryRDFStd {

    /** Maximum size of the cache of validated IRIs. Further IRIs are validated each time. */
    private static final int CHECKED_MAX = 200_000;

    /** Characters of an overlong IRI to show in the error. */
    private static final int SHOWN_CHARS = 100;

    private static final Pattern LANGUAGE_TAG = Pattern.compile("[A-Za-z]++(?:-[A-Za-z0-9]++)*+");

    /** Jena keeps every datatype that it sees forever. One document may add this many. */
    private static final int DATATYPES_KEPT_MAX = 100;

    /** All documents together may add this many datatypes. */
    private static final int ALL_DATATYPES_KEPT_MAX = 1_000;

    /** The least recently used datatype comes first. Guarded by the class. */
    private static final Set<RDFDatatype> ALL_DATATYPES_KEPT = new LinkedHashSet<>();

    /** An entry in one of the tables here, without its characters. */
    private static final long ENTRY_BYTES = 100;

    public static final String LONG_IRIS = "it uses very long prefixes or base IRIs very often; shorten them";

    private final ParseMeter meter;
    private final Set<String> datatypesKept = new HashSet<>();
    private final long iriCharsMax;
    private final boolean isLenient;
    private final UnaryOperator<String> datatypes;
    private final Map<String, BadIri> defects = new HashMap<>();
    private final Map<String, Node> checked = new HashMap<>();
    private final Map<String, Node> blanks = new HashMap<>();
    private UnaryOperator<String> aliases = UnaryOperator.identity();
    private int blankCount;
    private long iriChars;
    private @Nullable BadIri refused;

    /**
     * @param iriCharsMax maximum total length of all IRIs
     * @param datatypes resolves a datatype IRI that the parser has left relative
     */
    public RdfTerms(long iriCharsMax, Strictness strictness, UnaryOperator<String> datatypes, ParseMeter meter) {
        this.meter = meter;
        this.iriCharsMax = iriCharsMax;
        this.isLenient = strictness == Strictness.LENIENT;
        this.datatypes = datatypes;
    }

    /** An invalid IRI, or the start of an overlong one, and what is wrong with it. */
    public record BadIri(String iri, String reason) {

        @Override
        public String toString() {
            return "<" + Warnings.shown(iri) + "> " + reason;
        }
    }

    /** Sets the function that replaces the aliases of a {@linkplain StoredXml rewritten document}. */
    public void resolveAliases(UnaryOperator<String> original) {
        aliases = original;
    }

    /** Returns the first rejected IRI. It is recorded because a parser may replace the exception with its own. */
    public @Nullable BadIri refused() {
        return refused;
    }

    /** Returns what is wrong with a node of a lenient parse, or null if it can be stored. */
    public @Nullable BadIri defect(Node node) {
        if (node.isTripleTerm()) {
            return new BadIri("<...>", "is a triple within a triple");
        }
        if (defects.isEmpty() || node.isBlank()) {
            return null;
        }
        return defects.get(node.isLiteral() ? node.getLiteralDatatypeURI() : node.getURI());
    }

    static boolean isLanguageTag(String tag) {
        return LANGUAGE_TAG.matcher(tag).matches();
    }

    /** Returns whether a text has only the characters of a language tag. */
    public static boolean canBeLanguageTag(String text) {
        return text.chars().allMatch(c -> c == '-' || (c < 0x80 && Character.isLetterOrDigit(c)));
    }

    /** Returns why an IRI is not allowed in a document, if it is not. */
    public static Optional<BadIri> problem(String iri) {
        if (iri.length() > IriLimits.CHARS_MAX) {
            return Optional.of(new BadIri(
                    iri.substring(0, SHOWN_CHARS),
                    "begins an IRI of " + iri.length() + " characters, which exceeds the limit of "
                            + IriLimits.CHARS_MAX));
        }
        try {
            new Iri(iri);
            return Optional.empty();
        } catch (InvalidArgument e) {
            return Optional.of(new BadIri(iri, e.reason()));
        }
    }

    @Override
    public Node createURI(String written) {
        meter.spend(written.length(), LONG_IRIS);
        Node known = checked.get(written);
        if (known != null) {
            return known;
        }
        String iri = unmask(aliases.apply(written));
        Optional<BadIri> problem = problem(iri);
        if (problem.isPresent() && !isLenient) {
            throw refuse(problem.get());
        }
        iriChars += iri.length();
        if (iriChars > iriCharsMax) {
            throw refuse(new BadIri(
                    iri,
                    "is one IRI too many: expanded, the document's IRIs have more than " + iriCharsMax
                            + " characters in total, the limit for a document of this size"));
        }
        if (problem.isPresent() && defects.put(iri, problem.get()) == null) {
            meter.charge(4 * (ENTRY_BYTES + written.length()));
        }
        Node node = NodeFactory.createURI(iri);
        if (checked.size() < CHECKED_MAX) {
            meter.charge(ENTRY_BYTES + written.length());
            checked.put(written, node);
        }
        return node;
    }

    private InvalidArgument refuse(BadIri iri) {
        if (refused == null) {
            refused = iri;
        }
        return new InvalidArgument("iri", iri.reason());
    }

    private String unmask(String text) {
        return isLenient ? IriMask.unmask(text) : text;
    }

    @Override
    public Node createTypedLiteral(String lexical, RDFDatatype datatype) {
        if (datatype.getClass() == BaseDatatype.class && !datatypesKept.contains(datatype.getURI())) {
            if (datatypesKept.size() < DATATYPES_KEPT_MAX && datatype.getURI().length() <= IriLimits.CHARS_MAX) {
                datatypesKept.add(datatype.getURI());
                keep(datatype);
            } else {
                TypeMapper.getInstance().unregisterDatatype(datatype);
                meter.charge(ENTRY_BYTES + 2L * datatype.getURI().length());
            }
        }
        String iri = createURI(datatypes.apply(datatype.getURI())).getURI();
        return super.createTypedLiteral(
                unmask(lexical), iri.equals(datatype.getURI()) ? datatype : new BaseDatatype(iri));
    }

    private static synchronized void keep(RDFDatatype datatype) {
        ALL_DATATYPES_KEPT.remove(datatype);
        ALL_DATATYPES_KEPT.add(datatype);
        if (ALL_DATATYPES_KEPT.size() > ALL_DATATYPES_KEPT_MAX) {
            RDFDatatype eldest = ALL_DATATYPES_KEPT.iterator().next();
            ALL_DATATYPES_KEPT.remove(eldest);
            TypeMapper.getInstance().unregisterDatatype(eldest);
        }
    }

    @Override
    public Node createStringLiteral(String lexical) {
        return super.createStringLiteral(unmask(lexical));
    }

    @Override
    public Node createLangLiteral(String lexical, String language) {
        if (!canBeLanguageTag(language)) {
            throw BadDocument.anywhere(Warnings.quoted(language) + " is not a language tag");
        }
        return super.createLangLiteral(unmask(lexical), language);
    }

    @Override
    public Node createBlankNode(String label) {
        return blanks.computeIfAbsent(label, ignored -> {
            meter.charge(ENTRY_BYTES + 2L * label.length());
            return createBlankNode();
        });
    }

    @Override
    public Node createBlankNode() {
        return NodeFactory.createBlankNode("b" + blankCount++);
    }

    @Override
    public void reset() {
        blanks.clear();
    }
}
