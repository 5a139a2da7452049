// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.lookup;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Scope;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.listing.RegistrationBatch;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.protocol.ChangedInstances;
import io.tagbahn.server.protocol.LogPositions;
import io.tagbahn.server.service.gateway.Records;
import io.tagbahn.server.service.gateway.RequestGuard;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Serves an edge that keeps a copy of a namespace's registrations. Callers share such a copy, so each read needs a token that
 * may read the whole namespace.
 */
public final class CopyService {

    private final RequestGuard guard;

    public CopyService(RequestGuard guard) {
        this.guard = guard;
    }

    /**
     * The namespaces whose copies a request may search.
     *
     * @param namespaces the request's own, and then its fallbacks
     * @param omitsFallbacks whether the token may not read a copy of every fallback
     * @param isCurrent false if the fallback list may be outdated
     */
    public record SearchOrder(List<Namespace> namespaces, boolean omitsFallbacks, boolean isCurrent) {}

    /** Authorizes a search of the copies, which is not noted in the record of callers. */
    public CompletionStage<SearchOrder> searchOrder(CallContext context) {
        return guard.read(context, Permissions.READ_COPY, (deadlineNanos, gateway) -> {
            Namespace own = gateway.caller().namespace();
            if (!context.fallback()) {
                return CompletableFuture.completedFuture(new SearchOrder(List.of(own), false, true));
            }
            guard.namespaces().checkCaughtUp();
            boolean isCurrent = guard.namespaces().isCurrent();
            List<Namespace> fallbacks = guard.namespaces().fallback(own);
            List<Namespace> readable = Stream.concat(
                            Stream.of(own),
                            fallbacks.stream()
                                    .takeWhile(name ->
                                            guard.caller(context).in(name).isUnlimited(Scope.READ)))
                    .toList();
            return CompletableFuture.completedFuture(
                    new SearchOrder(readable, readable.size() <= fallbacks.size(), isCurrent || fallbacks.isEmpty()));
        });
    }

    /** See {@link Records#changedSince}. Call it before {@link #forEach}, to get the position of the listing. */
    public CompletionStage<ChangedInstances> changedSince(LogPositions position, CallContext context) {
        return admit(context, (deadlineNanos, gateway) -> gateway.records().changedSince(position, deadlineNanos));
    }

    /** See {@link Records#readAgain}. */
    public CompletionStage<Optional<RegistrationBatch>> readAgain(
            Collection<InstanceId> ids, LogPositions position, CallContext context) {
        return admit(context, (deadlineNanos, gateway) -> gateway.records().readAgain(ids, position, deadlineNanos));
    }

    /** See {@link RegistrationsService#forEach}. */
    public CompletionStage<DegradedReason> forEach(Consumer<RegistrationView> visitor, CallContext context) {
        return admit(
                context,
                (deadlineNanos, gateway) -> gateway.records().forEach(InstanceSelector.ALL, visitor, deadlineNanos));
    }

    private <T> CompletionStage<T> admit(CallContext context, RequestGuard.GatewayCall<T> call) {
        return guard.admit(context, Permissions.READ_COPY, Records.ALL_PAGES_TIMEOUT, call);
    }
}
