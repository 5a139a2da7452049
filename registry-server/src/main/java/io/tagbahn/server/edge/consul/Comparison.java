// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;

/**
 * One comparison of a filter expression, on the trees of {@link Documents}. As in Consul, a selector that passes through
 * a list matches if any element does, an unset field has its zero value, and a missing map key counts as empty and as
 * different from every value.
 *
 * @param sample a document with every field, and an element in every list
 */
record Comparison(Object sample, List<String> selector, Operator operator, boolean negated, String value)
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
        return test(document, sample, 0);
    }

    /** @param type the part of the sample that corresponds to {@code at} */
    private boolean test(Object at, Object type, int depth) {
        if (depth == selector.size()) {
            return holdsFor(at) != negated;
        }
        if (at instanceof List<?> elements) {
            return elements.stream().anyMatch(element -> test(element, lastOf((List<?>) type), depth));
        }
        String name = selector.get(depth);
        Object field = ((Map<?, ?>) at).get(name);
        if (type instanceof SortedMap<?, ?> map) {
            return field == null ? (operator == Operator.IS_EMPTY) != negated : test(field, anyValueOf(map), depth + 1);
        }
        Object fieldType = Objects.requireNonNull(((Map<?, ?>) type).get(name));
        return test(field == null ? UnsetFields.valueOf(name, fieldType) : field, fieldType, depth + 1);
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
    Optional<String> mismatch() {
        String name = String.join(".", selector);
        Object at = sample;
        for (String part : selector) {
            Object parent = at instanceof List<?> elements ? lastOf(elements) : at;
            if (parent instanceof SortedMap<?, ?> map) {
                at = anyValueOf(map);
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

    private static Object anyValueOf(SortedMap<?, ?> map) {
        return map.isEmpty() ? "" : map.values().iterator().next();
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
