// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.sync;

import io.tagbahn.model.ImportMetadata;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.server.edge.consul.ConsulRegistration;
import java.util.HashMap;
import java.util.Map;

/**
 * The metadata by which {@code apply} knows its own registrations. An exported entry keeps the metadata of Consul's API or of an
 * import, so it would otherwise look like theirs. When they register the id themselves, they replace the metadata and own it again.
 */
final class AppliedMarks {

    /** Consul's API neither shows nor accepts keys with this prefix. */
    private static final String CONSUL = "consul.applied";

    private static final String IMPORT = ImportMetadata.SOURCE + ".applied";

    private AppliedMarks() {}

    static boolean isOfConsul(Instance instance) {
        return ConsulRegistration.isConsuls(instance) && !instance.metadata().containsKey(CONSUL);
    }

    static boolean isOfImport(Instance instance) {
        return ImportMetadata.isCopy(instance) && !instance.metadata().containsKey(IMPORT);
    }

    static RegisterRequest added(RegisterRequest request) {
        Map<String, String> metadata = new HashMap<>(request.instance().metadata());
        if (isOfConsul(request.instance())) {
            metadata.put(CONSUL, "true");
        }
        if (isOfImport(request.instance())) {
            metadata.put(IMPORT, "true");
        }
        try {
            return RegisterRequest.persistent(request.instance().withMetadata(metadata), request.tags());
        } catch (InvalidArgument _) {
            return request; // its metadata has no room left
        }
    }

    static RegisterRequest removed(RegisterRequest request) {
        Map<String, String> metadata = new HashMap<>(request.instance().metadata());
        metadata.remove(CONSUL);
        metadata.remove(IMPORT);
        return RegisterRequest.persistent(request.instance().withMetadata(metadata), request.tags());
    }
}
