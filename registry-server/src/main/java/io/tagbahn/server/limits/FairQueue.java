// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.limits;

import io.tagbahn.model.Namespace;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Predicate;

/** A queue that serves the namespaces in turn, and each of them in order, so that the backlog of one delays no other. */
public final class FairQueue<T> {

    /** In the order of their turns. No queue is empty. */
    private final Map<Namespace, Queue<T>> queues = new LinkedHashMap<>();

    public boolean isEmpty() {
        return queues.isEmpty();
    }

    public void add(Namespace namespace, T item) {
        queues.computeIfAbsent(namespace, first -> new ArrayDeque<>()).add(item);
    }

    /** @throws java.util.NoSuchElementException if the queue is empty */
    public T remove() {
        Namespace next = queues.keySet().iterator().next();
        Queue<T> queue = Objects.requireNonNull(queues.remove(next));
        T item = queue.remove();
        if (!queue.isEmpty()) {
            queues.put(next, queue);
        }
        return item;
    }

    public void removeIf(Predicate<T> condition) {
        queues.values().removeIf(queue -> queue.removeIf(condition) && queue.isEmpty());
    }
}
