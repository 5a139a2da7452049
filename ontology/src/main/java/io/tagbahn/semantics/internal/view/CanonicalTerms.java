// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.view;

import io.tagbahn.model.Iri;
import io.tagbahn.model.Literal;
import java.math.BigDecimal;
import java.time.OffsetTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import javax.xml.datatype.DatatypeConstants;
import javax.xml.datatype.DatatypeFactory;
import javax.xml.datatype.Duration;
import org.apache.jena.datatypes.xsd.XSDDatatype;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.graph.Triple;
import org.apache.jena.vocabulary.XSD;

/**
 * Maps all literals with the same value to one term, so that patterns, joins and indexes need to compare only terms.
 * Every literal passes through it on its way into a selector. Rules see literals as they were stated, because their
 * builtins depend on the datatypes.
 */
public final class CanonicalTerms {

    private static final Iri DATE_TIME = new Iri(XSD.NS + "dateTime");
    private static final Set<String> STRING_TYPES =
            Set.of("normalizedString", "token", "language", "NMTOKEN", "Name", "NCName", "ID", "IDREF", "ENTITY");
    private static final Pattern INTEGER_TYPE = Pattern.compile("long|int|short|byte|unsigned.*|.*Integer");
    private static final Pattern ZONE = Pattern.compile("(?:Z|[+-]\\d\\d:\\d\\d)$");
    private static final Pattern UTC = Pattern.compile("(?:Z|[+-]00:00)$");

    /**
     * A time that is already canonical. This spares a second conversion of the {@code Instant} that a caller binds for
     * each call.
     */
    private static final Pattern CANONICAL_TIME = Pattern.compile("[-\\d]++T(?!24)[:\\d]++(?:\\.\\d*[1-9])?Z");

    private CanonicalTerms() {}

    /** Returns a consumer that passes each triple on with a canonical object. It is not thread-safe. */
    public static Consumer<Triple> into(Consumer<Triple> target) {
        Map<Node, Node> known = new HashMap<>();
        return triple -> target.accept(
                triple.getObject().isLiteral()
                        ? withObject(triple, known.computeIfAbsent(triple.getObject(), CanonicalTerms::of))
                        : triple);
    }

    public static Triple of(Triple triple) {
        return withObject(triple, of(triple.getObject()));
    }

    private static Triple withObject(Triple triple, Node object) {
        return object.equals(triple.getObject())
                ? triple
                : Triple.create(triple.getSubject(), triple.getPredicate(), object);
    }

    /**
     * Returns the canonical term for a literal's value. Other terms and ill-typed literals are returned as they are.
     */
    public static Node of(Node written) {
        Node term = SchemaOrg.withStandardDate(written);
        try {
            return term.isLiteral()
                            && term.getLiteralDatatypeURI().startsWith(XSD.NS)
                            && !term.getLiteralDatatype().equals(XSDDatatype.XSDstring)
                            && term.getLiteral().isWellFormed()
                    ? ofValue(term)
                    : term;
        } catch (RuntimeException _) {
            return term; // a field overflows, or Jena has accepted a value that java.time does not
        }
    }

    /** Returns the datatypes that the literals of a datatype may have once they are canonical. */
    public static List<String> datatypesOf(String stated) {
        return switch (stated.startsWith(XSD.NS) ? stated.substring(XSD.NS.length()) : "") {
            case "decimal", "float", "double" -> List.of(XSD.NS + "integer", XSD.NS + "decimal", XSD.NS + "double");
            case "dateTimeStamp" -> List.of(DATE_TIME.value());
            case "dayTimeDuration", "yearMonthDuration" -> List.of(XSD.NS + "duration");
            case String type when INTEGER_TYPE.matcher(type).matches() -> List.of(XSD.NS + "integer");
            case String type when STRING_TYPES.contains(type) -> List.of(XSD.NS + "string");
            default -> List.of(stated);
        };
    }

    private static Node ofValue(Node literal) {
        String text = literal.getLiteralLexicalForm().strip();
        String type = literal.getLiteralDatatypeURI().substring(XSD.NS.length());
        Object value = literal.getLiteralValue();
        return switch (type) {
            case "float", "double" -> {
                double real = ((Number) value).doubleValue();
                yield Double.isFinite(real)
                        ? ofNumber(new BigDecimal(value.toString()), literal)
                        : typed(Double.toString(real).replace("Infinity", "INF"), XSDDatatype.XSDdouble);
            }
            case "boolean" -> typed(value.toString(), XSDDatatype.XSDboolean);
            case "dateTime", "dateTimeStamp" ->
                type.equals("dateTime")
                                && CANONICAL_TIME
                                        .matcher(literal.getLiteralLexicalForm())
                                        .matches()
                        ? literal
                        : typed(Literal.of(withZone(text), DATE_TIME).lexical(), XSDDatatype.XSDdateTime);
            case "date", "gYear", "gYearMonth", "gMonth", "gMonthDay", "gDay" ->
                NodeFactory.createLiteralDT(UTC.matcher(text).replaceFirst(""), literal.getLiteralDatatype());
            case "time" -> typed(inUtc(OffsetTime.parse(withZone(text))), XSDDatatype.XSDtime);
            case "duration", "dayTimeDuration", "yearMonthDuration" ->
                typed(inLargestUnits(DatatypeFactory.newDefaultInstance().newDuration(text)), XSDDatatype.XSDduration);
            case "hexBinary" -> typed(text.toUpperCase(Locale.ROOT), XSDDatatype.XSDhexBinary);
            case String subtype
            when STRING_TYPES.contains(subtype) -> NodeFactory.createLiteralString(value.toString());
            default -> value instanceof Number ? ofNumber(new BigDecimal(text), literal) : literal;
        };
    }

    /** A whole number is an integer, and any other is a decimal without trailing zeros. */
    private static Node ofNumber(BigDecimal number, Node written) {
        BigDecimal shortest = number.scale() > 0 ? number.stripTrailingZeros() : number;
        String digits = shortest.toPlainString();
        XSDDatatype type = shortest.scale() > 0 ? XSDDatatype.XSDdecimal : XSDDatatype.XSDinteger;
        return digits.equals(written.getLiteralLexicalForm()) && type.equals(written.getLiteralDatatype())
                ? written
                : typed(digits, type);
    }

    private static Node typed(String text, XSDDatatype type) {
        return NodeFactory.createLiteralDT(text, type);
    }

    private static String withZone(String time) {
        return ZONE.matcher(time).find() ? time : time + "Z";
    }

    /**
     * Converts a time of day to UTC. It keeps its zone if it falls on another day in UTC, because the conversion would
     * change its order.
     */
    private static String inUtc(OffsetTime time) {
        OffsetTime utc = time.withOffsetSameInstant(ZoneOffset.UTC);
        return DateTimeFormatter.ISO_OFFSET_TIME.format(utc.isEqual(time) ? utc : time);
    }

    private static String inLargestUnits(Duration duration) {
        long months = 12 * amountOf(duration, DatatypeConstants.YEARS) + amountOf(duration, DatatypeConstants.MONTHS);
        long hours = 24 * amountOf(duration, DatatypeConstants.DAYS) + amountOf(duration, DatatypeConstants.HOURS);
        long minutes = 60 * hours + amountOf(duration, DatatypeConstants.MINUTES);
        long seconds = 60 * minutes + amountOf(duration, DatatypeConstants.SECONDS);
        BigDecimal exact = fieldOf(duration, DatatypeConstants.SECONDS);
        BigDecimal rest = exact.remainder(BigDecimal.ONE).add(BigDecimal.valueOf(seconds % 60));
        String date = format(months / 12, "Y") + format(months % 12, "M") + format(seconds / 86_400, "D");
        String time = format(seconds / 3_600 % 24, "H")
                + format(seconds / 60 % 60, "M")
                + (rest.signum() == 0 ? "" : rest.stripTrailingZeros().toPlainString() + "S");
        if (date.isEmpty() && time.isEmpty()) {
            return "PT0S";
        }
        return (duration.getSign() < 0 ? "-P" : "P") + date + (time.isEmpty() ? "" : "T" + time);
    }

    private static BigDecimal fieldOf(Duration duration, DatatypeConstants.Field field) {
        return new BigDecimal(Objects.toString(duration.getField(field), "0"));
    }

    private static long amountOf(Duration duration, DatatypeConstants.Field field) {
        return fieldOf(duration, field).toBigInteger().intValueExact();
    }

    private static String format(long amount, String unit) {
        return amount == 0 ? "" : amount + unit;
    }
}
