// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.eureka;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.server.namespace.Namespaces;
import io.tagbahn.server.service.gateway.MirroredInstance;
import io.tagbahn.server.service.gateway.RegistryMirror;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** The index of each namespace. One is created on first use, and dropped once its namespace is deleted and empty. Thread-safe. */
final class EurekaIndexes {

    private final Namespaces namespaces;
    private final LongSupplier ticker;
    private final Map<Namespace, EurekaIndex> byNamespace = new ConcurrentHashMap<>();

    /** When the logs cover a whole window again after the last gap in the mirror. */
    private volatile long logsCompleteAtNanos;

    EurekaIndexes(Namespaces namespaces, LongSupplier ticker) {
        this.namespaces = namespaces;
        this.ticker = ticker;
        this.logsCompleteAtNanos = ticker.getAsLong();
    }

    /** Returns what a reader may see of its namespace, and then of each namespace of its fallback list. */
    List<EurekaView> views(RegistryMirror.Viewer viewer) {
        return viewer.lookupOrder().stream()
                .map(namespace -> new EurekaView(of(namespace), viewer))
                .toList();
    }

    /** Call only for an authorized request, whose namespace is known to exist. */
    EurekaIndex of(Namespace namespace) {
        EurekaIndex index = byNamespace.get(namespace);
        return index != null ? index : byNamespace.computeIfAbsent(namespace, first -> newIndex());
    }

    private EurekaIndex newIndex() {
        return new EurekaIndex(ticker, () -> logsCompleteAtNanos);
    }

    /** Notes that changes up to now may be missing from the log of any namespace. */
    void markGap() {
        logsCompleteAtNanos = ticker.getAsLong() + EurekaIndex.WINDOW.toNanos();
    }

    synchronized void apply(Namespace namespace, List<MirroredInstance> updated, List<InstanceId> removed) {
        of(namespace).apply(updated, removed);
        dropIfDeleted(namespace);
    }

    /** Drops the indexes that are no longer needed. */
    synchronized void dropDeleted() {
        byNamespace.keySet().forEach(this::dropIfDeleted);
    }

    private void dropIfDeleted(Namespace namespace) {
        if (!namespaces.exists(namespace)) {
            byNamespace.computeIfPresent(namespace, (same, index) -> index.isEmpty() ? null : index);
        }
    }
}
