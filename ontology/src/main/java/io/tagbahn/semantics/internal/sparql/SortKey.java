// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.xml.datatype.DatatypeConstants;
import javax.xml.datatype.XMLGregorianCalendar;
import org.apache.jena.sparql.engine.binding.BindingComparator;
import org.apache.jena.sparql.expr.NodeValue;
import org.apache.jena.sparql.util.NodeCmp;
import org.jspecify.annotations.Nullable;

/**
 * The place of a value in the total order that all parts of a selector use. {@link ValueOrder} applies it to
 * expressions.
 *
 * @param number a number's value, or the seconds of a date, a time or a duration
 * @param version the parts of a {@link Tier#VERSION}
 * @param value null if the key is unbound or its expression has failed
 */
record SortKey(
        Tier tier,
        @Nullable BigDecimal number,
        @Nullable DottedVersion version,
        @Nullable NodeValue value) {

    static final SortKey UNBOUND = new SortKey(Tier.UNBOUND, null, null, null);
    static final SortKey FAILED = new SortKey(Tier.FAILED, null, null, null);

    /** It exceeds every number that a fact or an expression can have. */
    private static final BigDecimal INFINITY = BigDecimal.ONE.scaleByPowerOfTen(Integer.MAX_VALUE / 2);

    /** XPath compares times of day as if they were in this leap year. */
    private static final int REFERENCE_YEAR = 1972;

    /** The average lengths in the Gregorian calendar. */
    private static final Map<DatatypeConstants.Field, Integer> FIELD_SECONDS = Map.of(
            DatatypeConstants.YEARS, 31_556_952,
            DatatypeConstants.MONTHS, 2_629_746,
            DatatypeConstants.DAYS, 86_400,
            DatatypeConstants.HOURS, 3_600,
            DatatypeConstants.MINUTES, 60,
            DatatypeConstants.SECONDS, 1);

    /**
     * The kinds of value, which keep their places in either direction, so that a value that cannot be ranked never
     * wins. Only resources change sides, because in SPARQL they are less than literals.
     */
    enum Tier {
        VERSION,
        NUMBER,
        RESOURCE,
        DATE,
        /** A time of day, a year or another part of a date. */
        CALENDAR,
        DURATION,
        BOOLEAN,
        STRING,
        UNCOMMON,
        FAILED,
        UNBOUND;

        private static final List<Tier> DESCENDING = List.of(
                VERSION, NUMBER, DATE, CALENDAR, DURATION, BOOLEAN, STRING, UNCOMMON, RESOURCE, FAILED, UNBOUND);
    }

    static SortKey of(NodeValue value) {
        NodeValue number = ValueOrder.asNumber(value);
        if (number.isDecimal()) {
            return new SortKey(Tier.NUMBER, number.getDecimal(), null, value);
        } else if (value.isNumber()) {
            double real = value.getDouble();
            return Double.isNaN(real)
                    ? new SortKey(Tier.FAILED, null, null, value)
                    : new SortKey(Tier.NUMBER, decimalOf(value, real), null, value);
        } else if (value.hasDateTime()) {
            XMLGregorianCalendar date = value.getDateTime();
            Tier tier = value.isDate() || value.isDateTime() ? Tier.DATE : Tier.CALENDAR;
            return date.getEon() == null
                    ? new SortKey(tier, epochSecondsOf(date), null, value)
                    : new SortKey(Tier.UNCOMMON, null, null, value);
        } else if (value.isDuration()) {
            return new SortKey(Tier.DURATION, secondsOf(value), null, value);
        }
        return new SortKey(tierOf(value), null, null, value);
    }

    /** The shortest spelling is what the author wrote, so a cast to a float or a double does not change 0.1. */
    private static BigDecimal decimalOf(NodeValue value, double real) {
        if (Double.isInfinite(real)) {
            return real > 0 ? INFINITY : INFINITY.negate();
        }
        return new BigDecimal(value.isFloat() ? Float.toString(value.getFloat()) : Double.toString(real));
    }

    /** A date sorts at the start of its day, and a value without a zone is in UTC. */
    private static BigDecimal epochSecondsOf(XMLGregorianCalendar date) {
        int year = date.getYear() == DatatypeConstants.FIELD_UNDEFINED ? REFERENCE_YEAR : date.getYear();
        long days = LocalDate.of(year, Math.max(1, date.getMonth()), 1).toEpochDay() + Math.max(1, date.getDay()) - 1;
        long minutes =
                (days * 24 + orZero(date.getHour())) * 60 + orZero(date.getMinute()) - orZero(date.getTimezone());
        return BigDecimal.valueOf(minutes * 60 + orZero(date.getSecond()))
                .add(Objects.requireNonNullElse(date.getFractionalSecond(), BigDecimal.ZERO));
    }

    private static BigDecimal secondsOf(NodeValue duration) {
        BigDecimal seconds = BigDecimal.ZERO;
        for (var field : FIELD_SECONDS.entrySet()) {
            String amount = Objects.toString(duration.getDuration().getField(field.getKey()), "0");
            seconds = seconds.add(new BigDecimal(amount).multiply(BigDecimal.valueOf(field.getValue())));
        }
        return duration.getDuration().getSign() < 0 ? seconds.negate() : seconds;
    }

    private static long orZero(int field) {
        return field == DatatypeConstants.FIELD_UNDEFINED ? 0 : field;
    }

    private static Tier tierOf(NodeValue value) {
        if (value.isString() || value.isLangString()) {
            return Tier.STRING;
        } else if (value.isBoolean()) {
            return Tier.BOOLEAN;
        }
        return value.isLiteral() ? Tier.UNCOMMON : Tier.RESOURCE;
    }

    /**
     * The values of a key rank {@link #asVersion as versions} if the sum of their votes is positive. Unquoted numbers
     * vote against that, so that one provider's "1.2.3" cannot turn all fees into versions.
     */
    int versionVote() {
        if (value != null && value.isString()) {
            return DottedVersion.isCertain(value.getString()) ? 1 : 0;
        }
        return value != null && value.isNumber() ? -1 : 0;
    }

    /** Returns the key that the value has among versions. */
    SortKey asVersion() {
        DottedVersion parts = value != null && value.isString() ? DottedVersion.parse(value.getString()) : null;
        return parts == null ? this : new SortKey(Tier.VERSION, null, parts, value);
    }

    boolean isDay() {
        return value != null && value.isDate();
    }

    String datatype() {
        return value == null ? "" : value.getDatatypeURI();
    }

    /** Returns the kind of value, as messages name it. */
    String kind() {
        return switch (tier) {
            case VERSION -> SortKeyKinds.VERSION;
            case NUMBER -> SortKeyKinds.NUMBER;
            case DATE -> "a date";
            case FAILED, UNBOUND -> SortKeyKinds.ERROR;
            default -> kindOf(Objects.requireNonNull(value));
        };
    }

    static String kindOf(NodeValue value) {
        if (value.isNumber()) {
            return SortKeyKinds.NUMBER;
        } else if (value.isString() || value.isLangString()) {
            return "a string";
        } else if (value.isBoolean()) {
            return "a boolean";
        } else if (value.isDateTime()) {
            return "an xsd:dateTime";
        } else if (value.isDate()) {
            return "an xsd:date";
        } else if (value.isDuration()) {
            return "a duration";
        }
        return value.isLiteral() ? "an ill-typed or uncommon literal" : "a resource";
    }

    int compare(SortKey other, boolean isDescending) {
        if (tier != other.tier) {
            return isDescending
                    ? Tier.DESCENDING.indexOf(tier) - Tier.DESCENDING.indexOf(other.tier)
                    : tier.compareTo(other.tier);
        }
        return isDescending ? other.compareInTier(this) : compareInTier(other);
    }

    private int compareInTier(SortKey other) {
        return switch (tier) {
            case FAILED, UNBOUND -> 0;
            case VERSION -> Objects.requireNonNull(version).compareTo(Objects.requireNonNull(other.version));
            case CALENDAR ->
                datatype().equals(other.datatype())
                        ? compareNumbers(other)
                        : datatype().compareTo(other.datatype());
            case NUMBER, DATE, DURATION -> compareNumbers(other);
            case UNCOMMON -> NodeCmp.compareRDFTerms(NodeValue.toNode(value), NodeValue.toNode(other.value));
            case RESOURCE, BOOLEAN, STRING -> BindingComparator.compareNodesRaw(value, other.value);
        };
    }

    private int compareNumbers(SortKey other) {
        return Objects.requireNonNull(number).compareTo(other.number);
    }
}
