// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.chaos.history;

import io.tagbahn.bench.chaos.fixture.Figures;
import io.tagbahn.model.RegistryException;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Counts operations by type, and their errors. Thread-safe. */
public final class OperationCounts {

    private final Map<String, Long> sent = new TreeMap<>();
    private final Map<String, Long> errors = new TreeMap<>();
    private final Map<String, String> lastMessages = new TreeMap<>();

    synchronized void sent(String type) {
        sent.merge(type, 1L, Long::sum);
    }

    synchronized void failed(String type, Exception error) {
        String key = type + " failed with " + error.getClass().getSimpleName();
        errors.merge(key, 1L, Long::sum);
        lastMessages.put(key, String.valueOf(error.getMessage()));
    }

    /** Makes a call, counts it, and returns whether it succeeded. */
    boolean succeeds(String type, Runnable call) {
        sent(type);
        try {
            call.run();
            return true;
        } catch (RegistryException e) {
            failed(type, e);
            return false;
        }
    }

    public synchronized void addTo(Figures figures) {
        sent.forEach(figures::with);
    }

    public synchronized void reportErrors(Consumer<String> progress) {
        errors.forEach((key, count) -> progress.accept(count + " " + key + ", last: " + lastMessages.get(key)));
    }
}
