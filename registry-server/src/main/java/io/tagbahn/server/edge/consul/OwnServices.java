// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.server.edge.http.HttpCall;
import io.tagbahn.server.service.gateway.RegistryMirror;
import io.tagbahn.server.service.gateway.RegistryMirror.WriteLimits;
import java.util.Comparator;
import java.util.Optional;

/** The services that a caller may write. It may read others too, but an id that several services share means its own. */
record OwnServices(Optional<WriteLimits> limits) {

    /** @throws io.tagbahn.model.Unauthorized if the request's token is invalid or has no rule for the namespace */
    static OwnServices of(RegistryMirror mirror, HttpCall call) {
        return new OwnServices(mirror.writeLimits(call.context()));
    }

    /** Returns a text that is equal for callers with the same services. */
    String key() {
        return limits.map(WriteLimits::token).orElse("");
    }

    boolean contains(ConsulInstance instance) {
        return limits.isEmpty() || limits.get().covers().test(instance.registration());
    }

    /** Puts first the instance that the caller is shown if several on a node have the same id. */
    Comparator<ConsulInstance> first() {
        return Comparator.comparing((ConsulInstance instance) -> !contains(instance))
                .thenComparing(ConsulIds.HOLDER_FIRST);
    }
}
