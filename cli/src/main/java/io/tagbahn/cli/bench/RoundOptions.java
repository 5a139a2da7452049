// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.bench;

import io.tagbahn.bench.paired.PairedRounds;
import io.tagbahn.cli.console.UsageError;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of a benchmark that compares programs in paired rounds. */
final class RoundOptions {

    static final String QUICK_NOTE =
            "the JVM has not warmed up and there is one round, so the ratios understate Tagbahn and cannot rank the programs";

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Measure each program this many times. Default: 5, or 1 with --quick.")
    private @Nullable Integer rounds;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            description = "Load each program for this long in a round, in whole seconds.")
    private @Nullable Duration duration;

    @Option(
            names = "--warm-up",
            paramLabel = "DURATION",
            description = "Load Tagbahn for this long before the first round, in whole seconds.")
    private @Nullable Duration warmUp;

    @Option(names = "--connections", paramLabel = "N", description = "Use this many HTTP connections. Default: 32.")
    private @Nullable Integer connections;

    @Option(names = "--quick", description = "Check the setup in under a minute, with too little warm-up to compare.")
    private boolean quick;

    boolean isQuick() {
        return quick;
    }

    /** Whether {@code --duration} or {@code --warm-up} was given. */
    boolean hasDurations() {
        return duration != null || warmUp != null;
    }

    int connections() {
        return connections(32);
    }

    int connections(int byDefault) {
        return requireBetween("--connections", connections == null ? byDefault : connections, 1, 1_000);
    }

    /** @param full the settings of a run without options */
    PairedRounds rounds(PairedRounds full) {
        PairedRounds defaults = quick ? new PairedRounds(1, Duration.ofSeconds(1), Duration.ofSeconds(1)) : full;
        return new PairedRounds(
                requireBetween("--rounds", rounds == null ? defaults.rounds() : rounds, 1, 100),
                wholeSeconds("--duration", duration == null ? defaults.duration() : duration, 1),
                wholeSeconds("--warm-up", warmUp == null ? defaults.warmUp() : warmUp, 0));
    }

    static Duration wholeSeconds(String option, Duration value, int min) {
        if (value.toNanosPart() != 0 || value.toSeconds() < min || value.toSeconds() > 120) {
            throw new UsageError(option + " must be whole seconds between " + min + "s and 120s");
        }
        return value;
    }

    static int requireBetween(String option, int value, int min, int max) {
        if (value < min || value > max) {
            throw new UsageError(option + " must be between " + min + " and " + max + ", got " + value);
        }
        return value;
    }
}
