// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import java.util.Map;

/**
 * The HTTP port's statistics since it was opened.
 *
 * @param streamsOpen the event streams open now
 * @param responses responses by status code
 * @param closed connections closed by the server, by reason
 */
public record HttpStats(
        int connectionsOpen,
        int streamsOpen,
        long connectionsAccepted,
        long requests,
        long events,
        Map<Integer, Long> responses,
        Map<String, Long> closed) {}
