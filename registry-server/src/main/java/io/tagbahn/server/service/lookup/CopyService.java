// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.lookup;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.listing.RegistrationBatch;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.protocol.ChangedInstances;
import io.tagbahn.server.protocol.LogPositions;
import io.tagbahn.server.service.gateway.Records;
import io.tagbahn.server.service.gateway.RequestGuard;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Serves an edge that keeps a copy of a namespace's registrations. Callers share such a copy, so each read needs a token that
 * may read the whole namespace.
 */
public final class CopyService {

    private final RequestGuard guard;

    public CopyService(RequestGuard guard) {
        this.guard = guard;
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
