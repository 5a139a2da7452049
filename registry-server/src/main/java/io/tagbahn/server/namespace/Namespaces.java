// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.namespace;

import io.tagbahn.model.ErrorCause;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.cluster.view.TableStatus;
import io.tagbahn.text.Suggestions;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** The namespaces that exist, as requests see them. Thread-safe; reads take no lock. */
public final class Namespaces {

    private static final NamespaceInfo DEFAULT = new NamespaceInfo(Namespace.DEFAULT, List.of());

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile Map<Namespace, NamespaceInfo> definitions = Map.of(Namespace.DEFAULT, DEFAULT);
    private volatile WriteGate gate = WriteGate.OPEN;
    private volatile BooleanSupplier isComplete = () -> true;
    private volatile BooleanSupplier isJoining = () -> false;

    /** Empty until the table has a row. Every member must respond before the first one is written, so none misses it. */
    private volatile Optional<TableStatus> freshness = Optional.empty();

    /**
     * @param joining whether this node has yet to copy the definitions from the nodes that it sees
     * @param caughtUp whether this node has every definition that was acknowledged before it started
     */
    public void replicatedBy(WriteGate writes, BooleanSupplier joining, BooleanSupplier caughtUp) {
        gate = writes;
        isJoining = joining;
        isComplete = caughtUp;
    }

    /** Reports that the cluster uses namespaces, so that this node's definitions can be outdated. */
    public void copiedFrom(TableStatus table) {
        freshness = Optional.of(table);
    }

    /** Returns true if the cluster has ever had a namespace besides the default one. */
    public boolean areInUse() {
        return freshness.isPresent();
    }

    /** Returns false if the fallback lists may have changed while this node was stopped or paused. */
    public boolean isCurrent() {
        return freshness.map(TableStatus::isCurrent).orElse(true);
    }

    /** @throws NotReady if any fallback list, even an empty one, may have changed before the start or during a pause */
    public void checkCaughtUp() {
        if (isJoining.getAsBoolean()) {
            throw new NotReady(
                    "this node is still joining its cluster; retry later or on another node",
                    Optional.of(Duration.ofMillis(250)));
        }
        freshness.filter(TableStatus::isCatchingUp).ifPresent(TableStatus::checkCurrent);
    }

    /** @throws NotReady like {@link #checkCaughtUp}, and if the namespace has a fallback list that may be outdated */
    public void checkFallback(Namespace namespace) {
        checkCaughtUp();
        if (!fallback(namespace).isEmpty()) {
            freshness.ifPresent(TableStatus::checkCurrent);
        }
    }

    /** Returns the gate that every registration and status override must pass. */
    public WriteGate gate() {
        return gate;
    }

    /** Replaces all definitions. The default namespace exists even if it is not among them. */
    public void replace(Collection<NamespaceInfo> all) {
        Map<Namespace, NamespaceInfo> next = new HashMap<>();
        next.put(Namespace.DEFAULT, DEFAULT);
        all.forEach(definition -> next.put(definition.name(), definition));
        definitions = next;
        listeners.forEach(Runnable::run);
    }

    /** Adds a listener that runs after each change. It must not block. */
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    /** Returns the definitions, sorted by name. */
    public List<NamespaceInfo> all() {
        return definitions.values().stream()
                .sorted(Comparator.comparing(NamespaceInfo::name))
                .toList();
    }

    public boolean exists(Namespace namespace) {
        return definitions.containsKey(namespace);
    }

    /** Returns the fallback list of a namespace, which is empty if the namespace does not exist. */
    public List<Namespace> fallback(Namespace namespace) {
        return definitions.getOrDefault(namespace, DEFAULT).fallback();
    }

    /**
     * @param suggestible selects the namespaces that the error may name
     * @throws NotFound if the namespace does not exist
     * @throws NotReady if this node cannot tell yet
     */
    public void checkExists(Namespace namespace, Predicate<Namespace> suggestible) {
        if (exists(namespace)) {
            return;
        }
        if (!isComplete.getAsBoolean()) {
            throw new NotReady(
                    "this node does not know namespace '" + namespace
                            + "', but it has not caught up with a majority yet",
                    Optional.of(Duration.ofSeconds(1)));
        }
        throw new NotFound(unknown(
                        namespace,
                        all().stream()
                                .map(NamespaceInfo::name)
                                .filter(suggestible)
                                .toList()))
                .dueTo(ErrorCause.UNKNOWN_NAMESPACE);
    }

    /** Returns the error message for a namespace that does not exist. */
    public static String unknown(Namespace namespace, List<Namespace> existing) {
        return "namespace '" + namespace + "' does not exist; "
                + Suggestions.nearest(
                                namespace.name(),
                                existing.stream().map(Namespace::name).toList())
                        .map(name -> "did you mean '" + name + "'?")
                        .orElse("create it with 'tagbahn namespace create " + namespace + "'");
    }
}
