// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.LocalDate;
import java.util.Objects;
import java.util.regex.Pattern;
import javax.xml.datatype.DatatypeConstants;
import javax.xml.datatype.XMLGregorianCalendar;
import org.apache.jena.sparql.engine.binding.BindingComparator;
import org.apache.jena.sparql.expr.NodeValue;
import org.jspecify.annotations.Nullable;

/**
 * A row's value for one key of the outer {@code ORDER BY}.
 *
 * @param number the value of a {@link Tier#NUMBER}, or the seconds since the epoch of a {@link Tier#DATE}
 * @param value the value of any other term
 */
record SortKey(
        Tier tier, @Nullable BigDecimal number, @Nullable NodeValue value) {

    static final SortKey UNBOUND = new SortKey(Tier.UNBOUND, null, null);
    static final SortKey FAILED = new SortKey(Tier.FAILED, null, null);

    /** A longer string is not parsed, because that takes quadratic time. */
    private static final int DECIMAL_CHARS_MAX = 1_000;

    private static final Pattern DECIMAL = Pattern.compile("[+-]?+(?:\\d++\\.?+\\d*+|\\.\\d++)");

    /** It exceeds every number that a fact or an expression can have. */
    private static final BigDecimal INFINITY = BigDecimal.ONE.scaleByPowerOfTen(Integer.MAX_VALUE / 2);

    /**
     * The places of the kinds of value in either direction. Numbers come before all other terms, and then dates, other typed values
     * and strings. The rest is SPARQL's order, in which unbound variables and resources are less than literals.
     */
    enum Tier {
        UNBOUND(0, 6),
        NUMBER(1, 0),
        RESOURCE(2, 5),
        DATE(3, 1),
        TYPED(4, 2),
        STRING(5, 3),
        UNCOMMON(6, 4),
        FAILED(7, 7);

        private final int ascending;
        private final int descending;

        Tier(int ascending, int descending) {
            this.ascending = ascending;
            this.descending = descending;
        }
    }

    static SortKey of(NodeValue value) {
        if (value.isDecimal()) {
            return of(value.getDecimal());
        } else if (value.isNumber()) {
            double real = value.getDouble();
            if (Double.isFinite(real)) {
                // The shortest spelling is what the author wrote, so 0.1e0 ties with 0.1.
                return of(new BigDecimal(value.isFloat() ? Float.toString(value.getFloat()) : Double.toString(real)));
            }
            return Double.isNaN(real) ? FAILED : of(real > 0 ? INFINITY : INFINITY.negate());
        } else if (value.isString() && spellsDecimal(value.getString())) {
            return of(new BigDecimal(value.getString()));
        } else if ((value.isDate() || value.isDateTime()) && value.getDateTime().getEon() == null) {
            return new SortKey(Tier.DATE, epochSecondsOf(value.getDateTime()), null);
        }
        return new SortKey(tierOf(value), null, value);
    }

    private static SortKey of(BigDecimal number) {
        return new SortKey(Tier.NUMBER, number, null);
    }

    /** A date without a time counts as its midnight, and one without a zone as UTC, so that all dates have one order. */
    private static BigDecimal epochSecondsOf(XMLGregorianCalendar date) {
        long days = LocalDate.of(date.getYear(), date.getMonth(), 1).toEpochDay() + date.getDay() - 1;
        long seconds = Duration.ofDays(days)
                .plusHours(orZero(date.getHour()))
                .plusMinutes(orZero(date.getMinute()) - orZero(date.getTimezone()))
                .plusSeconds(orZero(date.getSecond()))
                .toSeconds();
        return BigDecimal.valueOf(seconds).add(Objects.requireNonNullElse(date.getFractionalSecond(), BigDecimal.ZERO));
    }

    private static long orZero(int field) {
        return field == DatatypeConstants.FIELD_UNDEFINED ? 0 : field;
    }

    static boolean spellsDecimal(String text) {
        return text.length() <= DECIMAL_CHARS_MAX && DECIMAL.matcher(text).matches();
    }

    private static Tier tierOf(NodeValue value) {
        if (value.isString() || value.isLangString()) {
            return Tier.STRING;
        } else if (value.isBoolean() || value.hasDateTime() || value.isDuration()) {
            return Tier.TYPED;
        }
        return value.isLiteral() ? Tier.UNCOMMON : Tier.RESOURCE;
    }

    /** Returns the kind of value, as messages name it. */
    String kind() {
        if (number != null) {
            return tier == Tier.DATE ? "a date" : SortKeyKinds.NUMBER;
        }
        return value != null ? kindOf(value) : SortKeyKinds.ERROR;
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
            return isDescending ? tier.descending - other.tier.descending : tier.ascending - other.tier.ascending;
        }
        int ascending =
                number != null ? number.compareTo(other.number) : BindingComparator.compareNodesRaw(value, other.value);
        return isDescending ? -ascending : ascending;
    }
}
