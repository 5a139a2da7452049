// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.client.InferenceConfig;
import io.tagbahn.model.Criticality;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.NamesPage;
import io.tagbahn.model.RegistryFault;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** Fetches all entries of the registry, page by page. */
public final class EntryPages {

    private final RegistryCalls calls;
    private final EntryBudget budget;
    private final QueryDeadline deadline;
    private final List<String> names = new ArrayList<>();
    private DegradedReason reason = DegradedReason.NONE;

    private EntryPages(RegistryCalls calls, InferenceConfig config, LongSupplier nanos) {
        this.calls = calls;
        this.budget = new EntryBudget(config);
        this.deadline = new QueryDeadline(nanos, config);
    }

    /** Returns all entries as one page. Fails as soon as one call fails. */
    public static CompletableFuture<NamesPage> fetch(RegistryCalls calls, InferenceConfig config, LongSupplier nanos) {
        EntryPages pages = new EntryPages(calls, config, nanos);
        return pages.from(Optional.empty()).whenComplete((all, error) -> pages.budget.close());
    }

    private CompletableFuture<NamesPage> from(Optional<String> cursor) {
        NodeCall<NamesPage> call = (node, context) ->
                budget.requestPage(limit -> node.serviceNames(Optional.empty(), limit, cursor, context));
        return calls.call(deadline.ofCall(), Criticality.NORMAL, call).thenCompose(page -> {
            names.addAll(page.names());
            reason = reason.worst(page.degradedReason());
            budget.requireCount(names.size());
            budget.require(page.names(), List.of());
            budget.release(); // a listing has no indexes
            if (page.nextCursor().isEmpty()) {
                return CompletableFuture.completedFuture(new NamesPage(names, Optional.empty(), reason));
            }
            if (page.nextCursor().equals(cursor)) {
                throw new RegistryFault("the registry returned the same page cursor twice");
            }
            return from(page.nextCursor());
        });
    }
}
