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
 * @param consistent whether the result must include every acknowledged write
 */
record Query(String scope, List<Topic> topics, boolean consistent, Function<RegistryMirror.Viewer, Result> result) {

    static Query of(List<Topic> topics, Function<RegistryMirror.Viewer, Result> result) {
        return new Query("", topics, false, result);
    }

    /** Returns the query whose result never changes. */
    static Query constant(Result result) {
        return of(List.of(), viewer -> result);
    }
}
