// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.registration;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.NotFound;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.health.CheckKey;
import io.tagbahn.server.protocol.CheckStatus;
import io.tagbahn.server.service.gateway.DenialLog;
import io.tagbahn.server.service.gateway.RequestGuard;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Receives the reports of TTL checks. */
public final class CheckService {

    private final RequestGuard guard;

    public CheckService(RequestGuard guard) {
        this.guard = guard;
    }

    /**
     * Sets the status of a TTL check and restarts its TTL.
     *
     * @return fails with {@link NotFound} if the instance has no such TTL check
     */
    public CompletionStage<Void> report(CheckKey check, CheckStatus status, String output, CallContext context) {
        CompletionStage<Void> reported = guard.write(
                context,
                Permissions.REGISTER,
                (deadlineNanos, gateway) -> gateway.writes().report(check, status, output, deadlineNanos));
        return DenialLog.observe(
                reported, denial -> guard.denialLog().recordHeartbeat(List.of(check.instance()), context, denial));
    }
}
