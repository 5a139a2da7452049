// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.model.Instance;
import io.tagbahn.model.Locality;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Sorts instances by proximity to a locality: same node first, then same zone, same region, and the rest. Obtain one
 * from {@link RegistryClient#near}.
 *
 * <p>Equally near instances are shuffled on every call, so that callers that take the first one spread their load.
 * Thread-safe.
 */
public final class Nearness {

    private final Locality here;
    private final RandomGenerator random;

    Nearness(Locality here, RandomGenerator random) {
        this.here = here;
        this.random = random;
    }

    /** Returns the instances sorted nearest first. */
    public List<Instance> order(List<Instance> instances) {
        List<Instance> ordered = new ArrayList<>(instances);
        for (int i = ordered.size() - 1; i > 0; i--) {
            Collections.swap(ordered, i, random.nextInt(i + 1));
        }
        // The sort is stable, so equally near instances stay shuffled.
        ordered.sort(Comparator.comparingInt(instance -> here.distanceTo(instance.locality())));
        return List.copyOf(ordered);
    }
}
