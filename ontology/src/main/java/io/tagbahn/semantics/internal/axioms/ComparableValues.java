// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.axioms;

import io.tagbahn.semantics.internal.syntax.RdfTerms;
import java.util.Map;
import java.util.Set;
import javax.xml.datatype.DatatypeConstants;
import org.apache.jena.datatypes.xsd.XSDDatatype;
import org.apache.jena.graph.Node;
import org.apache.jena.sparql.expr.ExprEvalException;
import org.apache.jena.sparql.expr.NodeValue;

/** Rejects the values that would stop a whole query once ARQ sorts them, which happens outside any expression. */
public final class ComparableValues {

    /** The lists and maps of Jena's composite datatypes throw if their elements cannot be compared. */
    private static final String COMPOSITE = "http://w3id.org/awslabs/neptune/SPARQL-CDTs/";

    /**
     * The JDK adds and compares durations one month at a time, in a loop that no time limit can interrupt. This is
     * enough for the time between any two dates with four-digit years.
     */
    private static final double YEARS_MAX = 10_000;

    private static final double DAYS_MAX = YEARS_MAX * 366;

    /** The JDK also throws if it compares a field that exceeds an {@code int}. */
    private static final Map<DatatypeConstants.Field, Double> FIELD_MAX = Map.of(
            DatatypeConstants.YEARS,
            YEARS_MAX,
            DatatypeConstants.MONTHS,
            YEARS_MAX * 12,
            DatatypeConstants.DAYS,
            DAYS_MAX,
            DatatypeConstants.HOURS,
            DAYS_MAX * 24,
            DatatypeConstants.MINUTES,
            (double) Integer.MAX_VALUE,
            DatatypeConstants.SECONDS,
            (double) Integer.MAX_VALUE);

    private static final Set<XSDDatatype> DURATIONS =
            Set.of(XSDDatatype.XSDduration, XSDDatatype.XSDdayTimeDuration, XSDDatatype.XSDyearMonthDuration);

    private ComparableValues() {}

    /** Returns a literal, or throws {@link ExprEvalException} if ARQ cannot sort it safely. */
    static Node check(Node literal) {
        checkDatatype(literal);
        if (literal.getLiteral().isWellFormed() && DURATIONS.contains(literal.getLiteralDatatype())) {
            check(NodeValue.makeNode(literal));
        }
        return literal;
    }

    public static void check(NodeValue value) {
        if (value.isDuration()) {
            FIELD_MAX.forEach((field, max) -> {
                Number amount = value.getDuration().getField(field);
                if (amount != null && amount.doubleValue() > max) {
                    throw new ExprEvalException("the duration is too long");
                }
            });
        } else if (value.isLangString()) {
            // STRLANG takes any text, which a result could not express.
            if (!RdfTerms.canBeLanguageTag(value.getLang())) {
                throw new ExprEvalException("invalid language tag");
            }
            var _ = value.asNode(); // creating the node checks the tag's direction
        } else if (!value.isString() && !value.isNumber() && !value.isBoolean()) {
            checkDatatype(value.asNode());
        }
    }

    private static void checkDatatype(Node term) {
        if (term.isLiteral() && term.getLiteralDatatypeURI().startsWith(COMPOSITE)) {
            throw new ExprEvalException("composite datatypes are not supported");
        }
    }
}
