// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.chaos;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.Instance;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.TagPeers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Checks that a node finds every registered tag. */
final class Completeness {

    private static final int TRIES = 20;
    private static final Duration PAUSE = Duration.ofMillis(250);

    private Completeness() {}

    /** Counts the tags for which the node returns no instance or the wrong one. Retries failed calls. */
    static int missing(ProcessNode node, Fleet fleet, Consumer<String> progress) {
        return missing(node, fleet.instanceByTag(), progress);
    }

    /** Counts the tags for which the node does not return exactly the expected instance id. */
    static int missing(ProcessNode node, Map<String, String> instanceByTag, Consumer<String> progress) {
        List<String> tags = List.copyOf(instanceByTag.keySet());
        try (RegistryClient client = node.client()) {
            for (int tried = 0; tried < TRIES; tried++) {
                try {
                    return count(client.tagDiscover(tags), instanceByTag);
                } catch (RegistryException e) {
                    progress.accept("lookup of all tags on " + node.id() + " failed: " + e);
                    Waiting.pause(PAUSE);
                }
            }
        }
        return tags.size();
    }

    private static int count(TagPeers found, Map<String, String> instanceByTag) {
        int missing = 0;
        for (String tag : instanceByTag.keySet()) {
            List<Instance> instances = found.instances().getOrDefault(tag, List.of());
            boolean right =
                    instances.size() == 1 && instances.get(0).id().value().equals(instanceByTag.get(tag));
            missing += right ? 0 : 1;
        }
        return missing;
    }
}
