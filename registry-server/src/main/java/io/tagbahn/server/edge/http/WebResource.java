// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import java.util.concurrent.CompletionStage;

/** An HTTP handler that is mounted at a path and does its own routing, such as metrics or SPARQL. */
public interface WebResource {

    /** Returns the mount path, such as {@code /metrics}. The resource receives every request at or below it. */
    String path();

    /**
     * Returns true if requests may be shed under overload. They are then shed first, together with listings and
     * watches.
     */
    default boolean isSheddable() {
        return true;
    }

    /**
     * Handles a request. Must not block.
     *
     * @return may fail with {@link io.tagbahn.model.RegistryException}, which is sent as problem details (RFC 9457)
     */
    CompletionStage<WebResponse> handle(WebRequest request);
}
