// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;

/**
 * One comparison of a filter expression, on the trees of {@link Documents}. As in Consul, a selector that passes through
 * a list matches if any element does, and a missing map key counts as empty and as different from every value.
 */
record Comparison(List<String> selector, Operator operator, boolean negated, String value)
        implements Predicate<Object> {

    private static final Set<String> TRUE = Set.of("1", "t", "T", "true", "TRUE", "True");
    private static final Set<String> FALSE = Set.of("0", "f", "F", "false", "FALSE", "False");

    enum Operator {
        EQUALS,
        CONTAINS,
        IS_EMPTY
    }

    @Override
    public boolean test(Object document) {
        return test(document, 0);
    }

    private boolean test(Object at, int depth) {
        if (depth == selector.size()) {
            return holdsFor(at) != negated;
        }
        if (at instanceof List<?> elements) {
            return elements.stream().anyMatch(element -> test(element, depth));
        }
        Object field = ((Map<?, ?>) at).get(selector.get(depth));
        return field == null ? (operator == Operator.IS_EMPTY) != negated : test(field, depth + 1);
    }

    private boolean holdsFor(Object field) {
        if (field instanceof Integer number) {
            return number == Long.parseLong(value);
        }
        if (field instanceof Boolean flag) {
            return flag == TRUE.contains(value);
        }
        if (field instanceof String text) {
            return operator == Operator.CONTAINS ? text.contains(value) : text.equals(value);
        }
        Collection<?> elements = field instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) field;
        return operator == Operator.CONTAINS ? elements.contains(value) : elements.isEmpty();
    }

    /** Returns why this comparison cannot be applied to documents like the sample, or empty if it can. */
    Optional<String> mismatch(Object sample) {
        String name = String.join(".", selector);
        Object at = sample;
        for (String part : selector) {
            Object parent = at instanceof List<?> elements ? lastOf(elements) : at;
            if (parent instanceof SortedMap<?, ?> map) {
                at = map.isEmpty() ? "" : map.values().iterator().next();
            } else if (parent instanceof Map<?, ?> struct && struct.get(part) != null) {
                at = struct.get(part);
            } else {
                return Optional.of("unknown selector " + name
                        + (parent instanceof Map<?, ?> struct
                                ? "; '" + part + "' must be one of " + struct.keySet()
                                : ""));
            }
        }
        return fits(at) ? Optional.empty() : Optional.of("the operator or value does not fit the type of " + name);
    }

    private static Object lastOf(List<?> elements) {
        return elements.get(elements.size() - 1);
    }

    private boolean fits(Object field) {
        if (field instanceof Integer) {
            return operator == Operator.EQUALS && value.matches("-?\\d{1,18}");
        }
        if (field instanceof Boolean) {
            return operator == Operator.EQUALS && (TRUE.contains(value) || FALSE.contains(value));
        }
        if (field instanceof List<?> elements) {
            return operator == Operator.IS_EMPTY
                    || (operator == Operator.CONTAINS && lastOf(elements) instanceof String);
        }
        return field instanceof String || (field instanceof SortedMap && operator != Operator.EQUALS);
    }
}
