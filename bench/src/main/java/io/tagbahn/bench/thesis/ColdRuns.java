// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.thesis;

import static io.tagbahn.bench.thesis.Experiment.CONSUMER_FLOW;
import static io.tagbahn.bench.thesis.Experiment.DISCOVER_AT_ONCE;
import static io.tagbahn.bench.thesis.Experiment.DISCOVER_SINGLE;
import static io.tagbahn.bench.thesis.Experiment.LIST;
import static io.tagbahn.bench.thesis.Experiment.REGISTER_AT_ONCE;
import static io.tagbahn.bench.thesis.Experiment.REGISTER_BATCHES;
import static io.tagbahn.bench.thesis.Experiment.REGISTER_SINGLE;

import io.tagbahn.bench.harness.Progress;
import io.tagbahn.bench.harness.ReusedProcesses;
import io.tagbahn.bench.harness.RunningCluster;
import io.tagbahn.bench.thesis.ColdClientProcess.Timing;
import io.tagbahn.bench.thesis.ThesisPlan.Setup;
import io.tagbahn.model.Tag;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Cold runs, by the thesis's method: new node processes, an empty registry and a new client JVM.
 *
 * <p>Running all experiments on one cluster would let the first warm up the JVMs for the rest. So one run starts three
 * clusters, one for each way to register. The reads that follow the registration are each the first of their kind.
 */
public final class ColdRuns {

    /** Rough time to start and stop one JVM, for progress estimates only. */
    private static final Duration PER_PROCESS = Duration.ofMillis(1_500);

    /** The experiments that share a cluster, in order. */
    private static final List<List<Experiment>> SESSIONS = List.of(
            List.of(REGISTER_SINGLE, DISCOVER_SINGLE),
            List.of(REGISTER_BATCHES, LIST, DISCOVER_AT_ONCE),
            List.of(REGISTER_AT_ONCE, CONSUMER_FLOW));

    private record Key(Setup setup, Experiment experiment) {}

    private final List<Setup> setups;
    private final List<Experiment> experiments;
    private final List<Tag> tags;
    private final int runs;

    /**
     * Plans cold runs.
     *
     * @param runs per setup; 0 for none
     * @param setupsMax how many of the plan's setups get cold runs, counted from the first
     */
    public ColdRuns(ThesisPlan plan, int runs, int setupsMax) {
        if (runs < 0 || runs > ThesisPlan.RUNS_MAX) {
            throw new IllegalArgumentException("cold runs " + runs + " not in 0.." + ThesisPlan.RUNS_MAX);
        }
        this.setups = plan.setups().stream().limit(setupsMax).toList();
        this.experiments = plan.experiments();
        this.tags = plan.tags();
        this.runs = runs;
    }

    public Duration estimatedTime() {
        long processes = setups.stream().mapToLong(setup -> setup.nodes() + 1L).sum();
        return PER_PROCESS.multipliedBy(processes * SESSIONS.size() * runs);
    }

    /**
     * Measures, and returns the rows with their cold times added.
     *
     * @param folder for the nodes' data and logs
     */
    public List<ThesisRow> addTo(List<ThesisRow> rows, Path folder, Progress progress) {
        Map<Key, List<Timing>> timings = new HashMap<>();
        double clusters = (double) runs * setups.size() * SESSIONS.size();
        int done = 0;
        // Interleave the setups, so that a busy period on the machine affects them all alike.
        for (int run = 1; run <= runs; run++) {
            for (Setup setup : setups) {
                for (List<Experiment> session : SESSIONS) {
                    progress.at(done / clusters, "cold run " + run + " of " + runs + ": " + setup.label());
                    measure(setup, session, folder.resolve("cold-" + done), timings);
                    done++;
                }
            }
        }
        return rows.stream().map(row -> withCold(row, timings)).toList();
    }

    private void measure(Setup setup, List<Experiment> session, Path folder, Map<Key, List<Timing>> timings) {
        List<Experiment> all = session.stream().filter(experiments::contains).toList();
        try (ColdClientProcess client = ColdClientProcess.start(tags, all, folder);
                ReusedProcesses processes =
                        new ReusedProcesses(folder, NodeCache.own().jvmArguments());
                RunningCluster cluster = processes.start(setup.nodes(), setup.replicas(), List.of())) {
            List<Timing> times = client.run(cluster.nodes().get(0).address());
            for (int i = 0; i < all.size(); i++) {
                timings.computeIfAbsent(new Key(setup, all.get(i)), key -> new ArrayList<>())
                        .add(times.get(i));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cold run on " + setup.label() + " failed: " + e.getMessage(), e);
        }
    }

    private static ThesisRow withCold(ThesisRow row, Map<Key, List<Timing>> timings) {
        List<Timing> times = timings.get(new Key(Setup.of(row.nodes(), row.replicas()), row.experiment()));
        return times == null
                ? row
                : row.withColdJvm(
                        Summary.ofNanos(times.stream().mapToLong(Timing::nanos).toArray()),
                        times.stream().mapToInt(Timing::retries).sum());
    }
}
