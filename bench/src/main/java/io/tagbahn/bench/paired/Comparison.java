// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.paired;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * One measurement of several programs.
 *
 * @param row the name of the measurement
 * @param nodes the number of servers of each program
 */
public record Comparison(String row, int nodes, Unit unit, List<Result> results) {

    /** What a sample's value is. */
    public enum Unit {
        PER_SECOND("per second"),
        MILLIS("ms"),
        BYTES("bytes"),
        MEBIBYTES("MiB"),
        MEBIBYTES_PER_SECOND("MiB/s");

        private final String label;

        Unit(String label) {
            this.label = label;
        }

        public String label() {
            return label;
        }
    }

    /** The samples of one program, by round. */
    public record Result(String name, Contender.Role role, List<Sample> samples) {

        public Result {
            samples = List.copyOf(samples);
        }

        public Spread of(ToDoubleFunction<Sample> figure) {
            return Spread.of(samples.stream().mapToDouble(figure));
        }

        public Spread values() {
            return of(Sample::value);
        }

        public long errors() {
            return samples.stream().mapToLong(Sample::errors).sum();
        }

        /** Divides by the other program's value round by round, which cancels changes in the machine's speed. */
        public Spread dividedBy(Result other) {
            return Spread.of(IntStream.range(0, samples.size())
                    .mapToDouble(round -> samples.get(round).value()
                            / other.samples.get(round).value()));
        }
    }

    /** A build's values divided by those of another program. */
    public record Ratio(String build, String against, Spread spread) {}

    public Comparison {
        results = List.copyOf(results);
    }

    /** Compares each build with every program after it. */
    public List<Ratio> ratios() {
        List<Ratio> ratios = new ArrayList<>();
        for (int i = 0; i < results.size(); i++) {
            Result build = results.get(i);
            if (build.role() == Contender.Role.BUILD) {
                results.subList(i + 1, results.size())
                        .forEach(other -> ratios.add(new Ratio(build.name(), other.name(), build.dividedBy(other))));
            }
        }
        return ratios;
    }
}
