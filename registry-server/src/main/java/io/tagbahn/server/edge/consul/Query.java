// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.model.Namespace;
import io.tagbahn.server.service.gateway.RegistryMirror;
import java.util.List;
import java.util.function.Function;

/**
 * A read of the index.
 *
 * @param scope whatever the result depends on besides the path, the parameters and the token
 * @param topics the result can change only with these
 * @param namespaces returns those in which the topics are read
 * @param consistency the mode of a request that asks for none
 * @param result receives a view of each of the namespaces
 */
record Query(
        String scope,
        List<Topic> topics,
        Function<RegistryMirror.Viewer, List<Namespace>> namespaces,
        ReadOptions.Consistency consistency,
        Function<List<ConsulView>, Result> result) {

    /** Reads only the namespace of the request. */
    static final Function<RegistryMirror.Viewer, List<Namespace>> OWN_NAMESPACE = viewer -> List.of(viewer.namespace());

    /** Returns a copy whose result is shared only by callers with the same services. */
    Query dependingOn(OwnServices own) {
        return new Query(own.key() + " " + scope, topics, namespaces, consistency, result);
    }

    /** Returns the query whose result never changes. */
    static Query constant(Result result) {
        return new Query("", List.of(), OWN_NAMESPACE, ReadOptions.Consistency.STALE, views -> result);
    }
}
