// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.route;

import io.tagbahn.bench.harness.Program;
import io.tagbahn.bench.paired.PairedRounds;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * Parameters of the router's benchmark.
 *
 * @param peers Traefik, HAProxy or both; Traefik is left out with a note if it is not installed
 * @param connections concurrent HTTP requests
 * @param streamMebibytes the size of the streamed body
 * @param launcher the {@code tagbahn} script
 */
public record RoutePlan(
        List<Program> peers,
        Set<RouteRow> rows,
        int connections,
        PairedRounds rounds,
        int streamMebibytes,
        Path launcher) {}
