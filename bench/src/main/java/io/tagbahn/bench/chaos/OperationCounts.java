// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.chaos;

import io.tagbahn.model.RegistryException;
import java.util.Map;
import java.util.TreeMap;

/** Counts operations by type, and their errors. Thread-safe. */
final class OperationCounts {

    private final Map<String, Long> sent = new TreeMap<>();
    private final Map<String, Long> errors = new TreeMap<>();
    private final Map<String, String> lastMessages = new TreeMap<>();

    synchronized void sent(String type) {
        sent.merge(type, 1L, Long::sum);
    }

    synchronized void failed(String type, RegistryException error) {
        String key = type + " failed with " + error.getClass().getSimpleName();
        errors.merge(key, 1L, Long::sum);
        lastMessages.put(key, String.valueOf(error.getMessage()));
    }

    synchronized void addTo(Figures figures) {
        sent.forEach(figures::with);
    }

    synchronized void reportErrors(ChaosRun run) {
        errors.forEach((key, count) -> run.report(count + " " + key + ", last: " + lastMessages.get(key)));
    }
}
