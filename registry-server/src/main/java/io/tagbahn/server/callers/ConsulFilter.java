// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers;

import java.util.List;

/**
 * The parameters {@code filter}, {@code node-meta} and {@code passing} of a lookup through Consul's API.
 *
 * @param document what the expression is applied to
 * @param expression empty to accept every document
 */
public record ConsulFilter(Document document, String expression, List<String> nodeMeta, boolean passing) {

    public static final ConsulFilter NONE = new ConsulFilter(Document.HEALTH, "", List.of(), false);

    /** The constants are stored by name. */
    public enum Document {
        HEALTH,
        CATALOG,
        CHECK
    }

    public ConsulFilter {
        document = expression.isEmpty() ? Document.HEALTH : document; // so that equal queries share a row
        nodeMeta = List.copyOf(nodeMeta);
    }

    /** Returns true if the filter looks at more than an instance's health. */
    public boolean isSelective() {
        return !expression.isEmpty() || !nodeMeta.isEmpty();
    }
}
