// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.model.Namespace;
import io.tagbahn.model.Scope;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.access.Principal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The part of a {@link Gateway} that reads across namespaces, because an ontology affects all of them. Its user may count
 * everything, but may quote only what is marked as quotable.
 */
public final class Survey {

    /**
     * Some entries of one namespace.
     *
     * @param isQuotable true for the default namespace, and for one that the caller may read in full
     */
    public record Entries(List<String> entries, boolean isQuotable) {}

    /** @param next the cursor of the next page, if there is one */
    public record EntriesPage(List<Entries> byNamespace, Optional<String> next, boolean mayBeIncomplete) {}

    private final RequestGuard guard;
    private final Principal caller;

    Survey(RequestGuard guard, Principal caller) {
        this.guard = guard;
        this.caller = caller;
    }

    /** Returns a page of the entries of all namespaces. */
    public CompletionStage<EntriesPage> entries(Optional<String> cursor, int limit, long deadlineNanos) {
        return guard.data().cluster().list("", cursor, limit, deadlineNanos).thenApply(page -> {
            List<String> keys = page.entries();
            Map<Namespace, List<String>> grouped = new LinkedHashMap<>();
            for (String key : keys) {
                grouped.computeIfAbsent(StoreKeys.namespace(key), first -> new ArrayList<>())
                        .add(StoreKeys.plain(key));
            }
            return new EntriesPage(
                    grouped.entrySet().stream()
                            .map(group -> new Entries(group.getValue(), isQuotable(group.getKey())))
                            .toList(),
                    page.more() && !keys.isEmpty() ? Optional.of(keys.get(keys.size() - 1)) : Optional.empty(),
                    page.mayBeIncomplete());
        });
    }

    private boolean isQuotable(Namespace namespace) {
        return namespace.isDefault() || caller.in(namespace).isUnlimited(Scope.READ);
    }
}
