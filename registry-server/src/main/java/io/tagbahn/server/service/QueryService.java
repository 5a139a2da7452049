// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.Locality;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.Selector;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.access.Permission;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.inference.QueryLookupResult;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Runs queries over several terms, and semantic queries with filters. */
public final class QueryService {

    private final RequestGuard guard;
    private final SemanticService semantic;

    QueryService(RequestGuard guard, SemanticService semantic) {
        this.guard = guard;
        this.semantic = semantic;
    }

    /** Returns the live instances that match a query, best first. */
    public CompletionStage<QueryResult> query(InstanceQuery query, CallContext context) {
        return guard.admitted(
                context,
                Permissions.readQuery(query),
                RequestGuard.READ_DEADLINE_DEFAULT,
                (deadlineNanos, caller) -> semantic.queries()
                        .query(query, guard.visibility(caller), deadlineNanos)
                        .thenApply(QueryLookupResult::result));
    }

    /** Like {@link SemanticService#semanticDiscover}, for the selected instances only. */
    public CompletionStage<SemanticDiscoverResult> matches(
            MatchQuery query, Selector selector, Optional<Locality> near, CallContext context) {
        if (selector.isNone()) {
            return semantic.semanticDiscover(query, near, context);
        }
        Permission permission =
                Permissions.readPattern(query.pattern()).and(Permissions.selectByTags(selector.entries()));
        return guard.admitted(context, permission, RequestGuard.READ_DEADLINE_DEFAULT, (deadlineNanos, caller) -> {
            guard.checkResolves(query.pattern());
            return semantic.queries()
                    .match(query, selector, guard.visibility(caller), deadlineNanos)
                    .thenApply(found -> SemanticService.ordered(found, near));
        });
    }
}
