// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import java.util.concurrent.CompletionStage;

/** Something that the HTTP port serves for another part of the node, such as metrics or SPARQL. */
public interface WebResource {

    /** The path that it is found under, such as {@code /metrics}; all below it, all methods and parameters come to it. */
    String path();

    /** Whether its requests are refused, with listings and watches before all else, when more come than the node can answer. */
    default boolean mayBeRefused() {
        return true;
    }

    /**
     * Answers a request without blocking.
     *
     * @return fails with {@link io.tagbahn.model.RegistryException}, which the port tells as a problem (RFC 9457)
     */
    CompletionStage<WebResponse> answer(WebRequest request);
}
