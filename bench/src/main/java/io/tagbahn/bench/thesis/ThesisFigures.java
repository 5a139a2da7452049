// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.thesis;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.stream.Collectors;

/** The mean response times that the thesis published in its tables 2, 3 and 4, read from a bundled resource. */
public final class ThesisFigures {

    public static final String CITATION = "Lucas Moura Barrozo, \"Descoberta semântica de microservices em"
            + " contêineres\", Universidade Federal de Santa Catarina, 2016, tables 2 to 4";

    public static final String MACHINE = "two Intel Xeon processors at 2.4 GHz, 4 GB, CoreOS, Docker 1.10";

    /** Short attribution for a table cell or a plot. */
    public static final String SOURCE = "Barrozo 2016 (another machine)";

    private static final String RESOURCE = "/io/tagbahn/bench/thesis-results.tsv";
    private static final Map<Key, Double> MEAN_MILLIS = load();

    private record Key(String table, String mode, int nodes, int replicas) {}

    private ThesisFigures() {}

    /** Returns the thesis's figure, or nothing if it did not run this experiment on such a cluster. */
    static OptionalDouble meanMillis(Experiment experiment, int nodes, int replicas) {
        Double millis = MEAN_MILLIS.get(new Key(experiment.table(), experiment.mode(), nodes, replicas));
        return millis == null ? OptionalDouble.empty() : OptionalDouble.of(millis);
    }

    private static Map<Key, Double> load() {
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(
                Objects.requireNonNull(ThesisFigures.class.getResourceAsStream(RESOURCE), RESOURCE), UTF_8))) {
            return lines.lines()
                    .filter(line -> !line.startsWith("#"))
                    .skip(1) // the header
                    .map(line -> line.split("\t", -1))
                    .collect(Collectors.toUnmodifiableMap(
                            cells ->
                                    new Key(cells[0], cells[1], Integer.parseInt(cells[2]), Integer.parseInt(cells[3])),
                            cells -> Double.valueOf(cells[4])));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
