// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.RegisterRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * The changes that make the persistent registrations match a list.
 *
 * @param writes the registrations that are new or differ
 * @param existing the ids that are registered now
 * @param unlisted the ids that are registered now and not in the list
 */
record Reconciliation(
        List<RegisterRequest> writes, int unchanged, Set<InstanceId> existing, List<InstanceId> unlisted) {

    static Reconciliation of(List<RegisterRequest> current, List<RegisterRequest> wanted) {
        Map<InstanceId, RegisterRequest> remaining = new TreeMap<>();
        current.forEach(request -> remaining.put(id(request), request));
        Set<InstanceId> existing = Set.copyOf(remaining.keySet());
        List<RegisterRequest> writes = new ArrayList<>();
        for (RegisterRequest request : wanted) {
            if (!request.equals(remaining.remove(id(request)))) {
                writes.add(request);
            }
        }
        return new Reconciliation(writes, wanted.size() - writes.size(), existing, List.copyOf(remaining.keySet()));
    }

    static InstanceId id(RegisterRequest request) {
        return request.instance().id();
    }

    long created() {
        return writes.stream()
                .filter(request -> !existing.contains(id(request)))
                .count();
    }

    /** Sends the writes, and passes on each one that succeeds. */
    void write(RegistryClient client, BiConsumer<RegisterRequest, LeaseGrant> onWritten) {
        BulkWrites.run(
                writes,
                Reconciliation::id,
                request -> client.registerPersistentAsync(request.instance(), request.tags()),
                onWritten);
    }
}
