// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.lookup;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.CallerList;
import io.tagbahn.model.CallerRow;
import io.tagbahn.model.CallersQuery;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.limits.ServiceLimits;
import io.tagbahn.server.service.gateway.RequestGuard;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Says who has asked for what. */
public final class CallersService {

    private final RequestGuard guard;
    private final ServiceLimits limits;

    public CallersService(RequestGuard guard, ServiceLimits limits) {
        this.guard = guard;
        this.limits = limits;
    }

    /** Records what a caller's own reasoning selects, and returns this node's time in milliseconds. */
    public CompletionStage<Long> report(SelectionReport.Delivery delivery, CallContext context) {
        return guard.read(context, Permissions.READ, (deadlineNanos, gateway) -> {
            Tag.parseAll("tags", delivery.report().tags());

            return CompletableFuture.completedFuture(gateway.report(delivery));
        });
    }

    /** See {@link io.tagbahn.server.callers.CallerLog#outdate}. */
    public CompletionStage<Void> outdate(long query, long sinceMillis, long untilMillis, CallContext context) {
        return guard.read(context, Permissions.READ, (deadlineNanos, gateway) -> {
            gateway.outdateReports(query, sinceMillis, untilMillis);
            return CompletableFuture.completedFuture(null);
        });
    }

    /** Returns whether a node that responds has a report of a question from the request's namespace. */
    public CompletionStage<Boolean> hasReport(SelectionReport.Question question, CallContext context) {
        return guard.admit(
                context,
                Permissions.READ,
                RequestGuard.SCAN_DEADLINE_DEFAULT,
                (deadlineNanos, gateway) -> gateway.callers().hasReport(question, deadlineNanos));
    }

    /** @return fails with {@link io.tagbahn.model.InvalidArgument} if the concept is unknown or ambiguous */
    public CompletionStage<CallerList> list(CallersQuery query, CallContext context) {
        return guard.admit(
                context,
                Permissions.READ,
                RequestGuard.SCAN_DEADLINE_DEFAULT,
                (deadlineNanos, gateway) -> gateway.callers().list(query, limits.answerBytesMax(), deadlineNanos));
    }

    /**
     * Returns the recent rows of a namespace's programs that no longer find an instance.
     *
     * @param executor does the work
     */
    public CompletionStage<List<CallerRow>> unmet(Executor executor, CallContext context) {
        return guard.admit(
                context,
                Permissions.READ,
                RequestGuard.SCAN_DEADLINE_DEFAULT,
                (deadlineNanos, gateway) -> gateway.callers().unmet(executor, deadlineNanos));
    }
}
