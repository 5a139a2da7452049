// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.plan;

import io.tagbahn.model.InvalidArgument;
import java.util.Locale;

/** The tool that runs a stack file. */
public enum StackFormat {
    /** {@code docker stack deploy}: each pipeline is pinned to its machine. */
    SWARM,
    /** {@code docker compose up}: all pipelines run on one machine, for trying a topology out. */
    COMPOSE;

    /** @throws InvalidArgument with the given field if the text names no format */
    public static StackFormat parse(String field, String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "swarm" -> SWARM;
            case "compose" -> COMPOSE;
            default -> throw new InvalidArgument(field, "must be swarm or compose, got '" + text + "'");
        };
    }
}
