// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import io.tagbahn.model.Namespace;
import io.tagbahn.server.inference.Visibility;
import java.util.List;
import java.util.stream.Stream;

/**
 * A watch that has callers, described so that another node can evaluate it.
 *
 * @param target the query; the namespaces and the token replace its visibility
 * @param namespaces the watch's namespace, followed by its fallback list
 * @param tokenId the token of one caller; all callers have the same limits
 * @param callers the names of the first callers
 */
public record OpenWatch(WatchTarget target, List<Namespace> namespaces, String tokenId, List<String> callers) {

    private static final int CALLERS_MAX = 100;

    public OpenWatch {
        namespaces = List.copyOf(namespaces);
        callers = List.copyOf(callers);
    }

    /** Between two polls a subscription has no reader, and is described by the last one. */
    static OpenWatch of(Subscription subscription) {
        List<Watcher> watchers = subscription.readers.isEmpty()
                ? List.of(subscription.lastWatcher)
                : subscription.readers.stream().map(reader -> reader.watcher).toList();
        Visibility visibility = subscription.target.visibility();
        return new OpenWatch(
                subscription.target,
                Stream.concat(Stream.of(visibility), visibility.fallback().stream())
                        .map(Visibility::namespace)
                        .toList(),
                watchers.get(watchers.size() - 1).tokenId(),
                watchers.stream()
                        .map(Watcher::name)
                        .distinct()
                        .limit(CALLERS_MAX)
                        .toList());
    }

    /** Returns an upper bound on the encoded size. */
    long bytes() {
        return target.bytes()
                + (long) namespaces.size() * Namespace.LENGTH_MAX
                + callers.stream().mapToLong(name -> 4L * name.length()).sum();
    }

    public Namespace namespace() {
        return namespaces.get(0);
    }
}
