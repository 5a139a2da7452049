// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.thesis;

import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * The results of one experiment on one cluster size and replica count.
 *
 * @param runs the number of warm runs
 * @param times the warm samples
 * @param floorMillis median of the same calls and bytes sent to the echo, each right after the call to the node
 * @param rawMillis median of the same number of bytes sent both ways without a protocol
 * @param repeated calls that were retried, over all warm samples
 * @param coldMillis median of the first sample on each new cluster, in JVMs that are already warm
 * @param coldJvm the {@linkplain ColdRuns cold runs}, in new JVMs; empty if there were none
 * @param coldJvmRepeated calls that were retried, over all cold runs
 */
public record ThesisRow(
        Experiment experiment,
        int nodes,
        int replicas,
        int runs,
        Summary times,
        double floorMillis,
        double rawMillis,
        int repeated,
        double coldMillis,
        Optional<Summary> coldJvm,
        int coldJvmRepeated) {

    /** Creates a row without cold runs. */
    ThesisRow(
            Experiment experiment,
            int nodes,
            int replicas,
            int runs,
            Summary times,
            double floorMillis,
            double rawMillis,
            int repeated,
            double coldMillis) {
        this(
                experiment,
                nodes,
                replicas,
                runs,
                times,
                floorMillis,
                rawMillis,
                repeated,
                coldMillis,
                Optional.empty(),
                0);
    }

    ThesisRow withColdJvm(Summary cold, int coldRepeated) {
        return new ThesisRow(
                experiment,
                nodes,
                replicas,
                runs,
                times,
                floorMillis,
                rawMillis,
                repeated,
                coldMillis,
                Optional.of(cold),
                coldRepeated);
    }

    public String table() {
        return experiment.table();
    }

    public String mode() {
        return experiment.mode();
    }

    public double timesFloor() {
        return times.medianMillis() / floorMillis;
    }

    /** The mean of the cold runs, which is the statistic that the thesis reports. */
    public OptionalDouble coldJvmMeanMillis() {
        return coldJvm.stream().mapToDouble(Summary::meanMillis).findFirst();
    }

    public OptionalDouble coldJvmMedianMillis() {
        return coldJvm.stream().mapToDouble(Summary::medianMillis).findFirst();
    }

    public int coldJvmRuns() {
        return coldJvm.map(Summary::samples).orElse(0);
    }

    /** The thesis's mean, measured on another machine; empty if the thesis has no such figure. */
    public OptionalDouble thesisMillis() {
        return ThesisFigures.meanMillis(experiment, nodes, replicas);
    }

    /** The warm median with one name per call, divided by this row's; empty if the table has no single-name mode. */
    public OptionalDouble singleToThis(List<ThesisRow> all) {
        return all.stream()
                .filter(other -> other.mode().equals("single") && other.table().equals(table()))
                .filter(this::sameCluster)
                .mapToDouble(single -> single.times.medianMillis() / times.medianMillis())
                .findFirst();
    }

    boolean sameCluster(ThesisRow other) {
        return other.nodes == nodes && other.replicas == replicas;
    }
}
