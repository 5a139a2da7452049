// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import io.tagbahn.semantics.internal.sparql.SortKey.Tier;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.Objects;
import java.util.regex.Pattern;
import javax.xml.datatype.XMLGregorianCalendar;
import org.apache.jena.sparql.expr.E_Equals;
import org.apache.jena.sparql.expr.E_NotEquals;
import org.apache.jena.sparql.expr.ExprEvalException;
import org.apache.jena.sparql.expr.ExprFunction2;
import org.apache.jena.sparql.expr.ExprNotComparableException;
import org.apache.jena.sparql.expr.NodeValue;

/**
 * Compares two values in a selector's expressions, by their {@link SortKey}s. It differs from sorting only where two
 * values have no order: those of different kinds, and a date and any other value on that day, which are equal.
 */
final class ValueOrder {

    /** A longer string is not parsed, because that takes quadratic time. */
    static final int NUMBER_CHARS_MAX = 1_000;

    private static final Pattern DECIMAL = Pattern.compile("[+-]?+(?:\\d++\\.?+\\d*+|\\.\\d++)");
    private static final BigDecimal DAY_SECONDS = BigDecimal.valueOf(86_400);

    private ValueOrder() {}

    static boolean spellsDecimal(String text) {
        return !text.isEmpty()
                && text.charAt(0) <= '9'
                && text.length() <= NUMBER_CHARS_MAX
                && DECIMAL.matcher(text).matches();
    }

    /** Returns the number that a string spells, and any other value as it is. */
    static NodeValue asNumber(NodeValue value) {
        return value.isString() && spellsDecimal(value.getString())
                ? NodeValue.makeDecimal(new BigDecimal(value.getString()))
                : value;
    }

    /**
     * Applies {@code =}, {@code !=}, {@code <} or another order.
     *
     * @throws ExprEvalException if the values cannot be compared, which for an order is an
     *     {@link ExprNotComparableException}
     */
    static NodeValue test(ExprFunction2 operator, NodeValue one, NodeValue other) {
        if (areStandard(one, other)) {
            return operator.eval(one, other);
        } else if (operator instanceof E_Equals || operator instanceof E_NotEquals) {
            return NodeValue.booleanReturn(areEqual(one, other) == operator instanceof E_Equals);
        }
        int order = compare(one, other);
        return operator.eval(
                order > 0 ? NodeValue.TRUE : NodeValue.FALSE, order < 0 ? NodeValue.TRUE : NodeValue.FALSE);
    }

    /** Returns true for the usual values, on which ARQ agrees with the sort keys, and is faster. */
    private static boolean areStandard(NodeValue one, NodeValue other) {
        return (one.isDecimal() && other.isDecimal()) || (isUtcTime(one) && isUtcTime(other));
    }

    private static boolean isUtcTime(NodeValue value) {
        return value.isDateTime() && value.asNode().getLiteralLexicalForm().endsWith("Z");
    }

    /** Two strings are equal only if their texts are, so that a postcode keeps its zeros. */
    static boolean areEqual(NodeValue one, NodeValue other) {
        if (one.isLiteral() && other.isLiteral() && !(one.isString() && other.isString()) && !areStandard(one, other)) {
            SortKey first = SortKey.of(one);
            SortKey second = SortKey.of(other);
            if (areOnOneScale(first, second)) {
                return compareOnScale(first, second) == 0;
            }
        }
        return NodeValue.sameValueAs(one, other);
    }

    /** @throws ExprNotComparableException if neither value is less than the other, and they are not equal */
    private static int compare(NodeValue one, NodeValue other) {
        SortKey first = SortKey.of(one);
        SortKey second = SortKey.of(other);
        if (one.isString() && other.isString() && first.versionVote() + second.versionVote() > 0) {
            SortKey firstVersion = first.asVersion();
            SortKey secondVersion = second.asVersion();
            if (firstVersion.tier() == secondVersion.tier()) {
                return firstVersion.compare(secondVersion, /* isDescending= */ false);
            }
        }
        if (areOnOneScale(first, second)) {
            return compareOnScale(first, second);
        } else if (first.tier() != second.tier() || first.tier() == Tier.FAILED) {
            throw new ExprNotComparableException("the values are of different kinds");
        }
        return NodeValue.compare(one, other);
    }

    /** Durations sort by their average length, but a month is neither longer nor shorter than 30 days. */
    private static boolean areOnOneScale(SortKey one, SortKey other) {
        return one.number() != null
                && one.tier() == other.tier()
                && one.tier() != Tier.DURATION
                && (one.tier() != Tier.CALENDAR || one.datatype().equals(other.datatype()));
    }

    private static int compareOnScale(SortKey one, SortKey other) {
        if (one.isDay() && other.isDay()) {
            return dayOf(one).compareTo(dayOf(other));
        }
        BigDecimal first = Objects.requireNonNull(one.number());
        BigDecimal second = Objects.requireNonNull(other.number());
        int order = first.compareTo(second);
        boolean isSameDay = one.isDay() != other.isDay()
                && (order < 0 ? one : other).isDay()
                && first.subtract(second).abs().compareTo(DAY_SECONDS) < 0;
        return isSameDay ? 0 : order;
    }

    /** Two dates compare without their zones, so that a date in any zone is still valid on the same day in UTC. */
    private static LocalDate dayOf(SortKey date) {
        XMLGregorianCalendar day = Objects.requireNonNull(date.value()).getDateTime();
        return LocalDate.of(day.getYear(), day.getMonth(), day.getDay());
    }
}
