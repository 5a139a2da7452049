// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Freshness;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** A query that names a namespace or turns fallback off. Both are part of its key in the {@code DiscoveryCache}. */
public record ScopedQuery<A>(Optional<Namespace> namespace, boolean fallback, LookupQuery<A> query)
        implements LookupQuery<A> {

    /** Returns the query itself if it needs no scope. */
    public static <A> LookupQuery<A> of(Optional<Namespace> namespace, boolean fallback, LookupQuery<A> query) {
        return namespace.isEmpty() && fallback ? query : new ScopedQuery<>(namespace, fallback, query);
    }

    @Override
    public CompletionStage<A> send(RegistryNode node, CallContext context) {
        return query.send(
                node, namespace.map(context::withNamespace).orElse(context).withFallback(fallback));
    }

    @Override
    public Map<String, List<Instance>> instances(A result) {
        return query.instances(result);
    }

    @Override
    public A merge(A fresh, A cached) {
        return query.merge(fresh, cached);
    }

    @Override
    public A without(A result, Set<InstanceId> ids) {
        return query.without(result, ids);
    }

    @Override
    public A aged(A result, DegradedReason reason, Freshness freshness) {
        return query.aged(result, reason, freshness);
    }
}
