// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.server.service.RegistryMirror;
import java.util.List;
import java.util.function.Function;

/**
 * A read of the index.
 *
 * @param scope whatever the result depends on besides the path, the parameters and the token
 * @param topics the result can change only with these
 * @param consistency the mode of a request that asks for none
 */
record Query(
        String scope,
        List<Topic> topics,
        ReadOptions.Consistency consistency,
        Function<RegistryMirror.Viewer, Result> result) {

    /** Returns the query whose result never changes. */
    static Query constant(Result result) {
        return new Query("", List.of(), ReadOptions.Consistency.STALE, viewer -> result);
    }
}
