// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.eureka;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * A part of a response, in the form that both JSON and XML are written from. As in Eureka's JSON, a name that starts with
 * {@code @} is an attribute in XML, and {@code $} is the element's text. Attributes come first.
 */
final class Element {

    /** A list. Its elements are built as it is written, which can happen once. */
    record Repeated(Stream<Element> elements) {}

    /** Users' keys and values. */
    record Entries(SortedMap<String, String> byKey) {}

    private final Map<String, Object> fields = new LinkedHashMap<>();

    /** @param value a string, an integer, a long, an {@link Element}, {@link Repeated} or {@link Entries} */
    Element put(String name, Object value) {
        fields.put(name, value);
        return this;
    }

    Map<String, Object> fields() {
        return fields;
    }
}
