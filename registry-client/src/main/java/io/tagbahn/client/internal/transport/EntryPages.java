// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.model.Criticality;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.NamesPage;
import io.tagbahn.model.RegistryFault;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/** Fetches all entries of the registry, page by page. */
public final class EntryPages {

    private final RegistryCalls calls;
    private final Optional<String> prefix;
    private final int entriesMax;
    private final QueryDeadline deadline;
    private final List<String> names = new ArrayList<>();
    private DegradedReason reason = DegradedReason.NONE;

    private EntryPages(RegistryCalls calls, Optional<String> prefix, int entriesMax, QueryDeadline deadline) {
        this.calls = calls;
        this.prefix = prefix;
        this.entriesMax = entriesMax;
        this.deadline = deadline;
    }

    /** Returns all entries as one page. Fails as soon as one call fails. */
    public static CompletableFuture<NamesPage> fetch(
            RegistryCalls calls, Optional<String> prefix, int entriesMax, QueryDeadline deadline) {
        return new EntryPages(calls, prefix, entriesMax, deadline).from(Optional.empty());
    }

    public static RegistryFault tooMany(int entriesMax) {
        return new RegistryFault("the registry lists more than " + entriesMax + " entries; raise inference.entriesMax");
    }

    private CompletableFuture<NamesPage> from(Optional<String> cursor) {
        return calls.call(
                        deadline.ofCall(),
                        Criticality.NORMAL,
                        (node, context) -> node.serviceNames(prefix, OptionalInt.empty(), cursor, context))
                .thenCompose(page -> {
                    names.addAll(page.names());
                    reason = reason.worst(page.degradedReason());
                    if (names.size() > entriesMax) {
                        return CompletableFuture.failedFuture(tooMany(entriesMax));
                    }
                    if (page.nextCursor().isEmpty()) {
                        return CompletableFuture.completedFuture(new NamesPage(names, Optional.empty(), reason));
                    }
                    if (page.nextCursor().equals(cursor)) {
                        return CompletableFuture.failedFuture(
                                new RegistryFault("the registry returned the same page cursor twice"));
                    }
                    return from(page.nextCursor());
                });
    }
}
