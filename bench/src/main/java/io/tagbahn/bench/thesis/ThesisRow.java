// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.thesis;

import java.util.List;
import java.util.OptionalDouble;

/**
 * What an experiment came to on clusters of one size.
 *
 * @param floorMillis median of the same calls, with the same bytes, to an echo, each right after the one to the node
 * @param rawMillis median of as many bytes there and back without any protocol, each right after the echo
 * @param repeated calls to the node that had to be made again, all samples together
 * @param coldMillis median of the first time on each cluster, straight after its start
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
        double coldMillis) {

    public String table() {
        return experiment.table();
    }

    public String mode() {
        return experiment.mode();
    }

    public double timesFloor() {
        return times.medianMillis() / floorMillis;
    }

    /** How many times as long the same takes with a call for each name; absent where there is no such way. */
    public OptionalDouble singleToThis(List<ThesisRow> all) {
        return all.stream()
                .filter(other -> other.mode().equals("single") && other.table().equals(table()))
                .filter(other -> other.nodes == nodes && other.replicas == replicas)
                .mapToDouble(single -> single.times.medianMillis() / times.medianMillis())
                .findFirst();
    }
}
