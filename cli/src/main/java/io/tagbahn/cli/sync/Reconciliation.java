// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.sync;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.concurrent.BulkWrites;
import io.tagbahn.model.ImportMetadata;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.InstancesPage;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.RegisterRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * The changes that make the persistent registrations match a list.
 *
 * @param writes the registrations that are new or differ
 * @param existing the generation of each id that is registered now; 0 if the node does not report generations
 * @param unlisted the registrations that are not in the list
 * @param owners describes who has registered an id, if that is a service or an import. It covers the persistent
 *     registrations, and the leased ones that a write would replace
 */
record Reconciliation(
        List<RegisterRequest> writes,
        int unchanged,
        Map<InstanceId, Long> existing,
        List<RegisterRequest> unlisted,
        Map<InstanceId, String> owners) {

    /** Compares a list with the registry's current persistent registrations. */
    static Reconciliation of(RegistryClient client, List<RegisterRequest> wanted) {
        Map<InstanceId, RegisterRequest> remaining = new TreeMap<>();
        Map<InstanceId, Long> existing = new TreeMap<>();
        Map<InstanceId, String> owners = new TreeMap<>();
        for (RegisterRequest current : client.backup().persistentRegistrationsWithGenerations()) {
            remaining.put(id(current), AppliedMarks.removed(current));
            existing.put(id(current), current.generation().orElse(0));
            owner(current.instance()).ifPresent(owner -> owners.put(id(current), owner));
        }
        List<RegisterRequest> writes = new ArrayList<>();
        for (RegisterRequest request : wanted) {
            if (!AppliedMarks.removed(request).equals(remaining.remove(id(request)))) {
                writes.add(request);
            }
        }
        Set<InstanceId> missing = writes.stream()
                .map(Reconciliation::id)
                .filter(id -> !existing.containsKey(id))
                .collect(Collectors.toSet());
        find(client, missing)
                .forEach(listed -> owner(listed)
                        .ifPresent(owner -> owners.put(listed.instance().id(), owner)));
        return new Reconciliation(
                writes, wanted.size() - writes.size(), existing, List.copyOf(remaining.values()), owners);
    }

    /** Returns who has registered an instance, if that is a service or an import. */
    static Optional<String> owner(ListedInstance listed) {
        boolean isPersistent = listed.lease().filter(Duration::isZero).isPresent();
        return owner(listed.instance()).or(() -> isPersistent ? Optional.empty() : Optional.of("a running service"));
    }

    /** Of those who make persistent registrations, imports and Consul's API mark theirs in the metadata. */
    static Optional<String> owner(Instance instance) {
        if (AppliedMarks.isOfImport(instance)) {
            return Optional.of("the import '" + instance.metadata().get(ImportMetadata.SOURCE) + "'");
        }
        return AppliedMarks.isOfConsul(instance) ? Optional.of("a service that uses Consul's API") : Optional.empty();
    }

    static InstanceId id(RegisterRequest request) {
        return request.instance().id();
    }

    /** Returns the writes whose ids have no persistent registration. */
    List<RegisterRequest> missing() {
        return writes.stream()
                .filter(request -> !existing.containsKey(id(request)))
                .toList();
    }

    /** Returns true if a write with this id would replace a registration. */
    boolean replaces(InstanceId id) {
        return existing.containsKey(id) || owners.containsKey(id);
    }

    /** Returns the generation of a registration that was read, so that a deletion spares a later one. */
    LeaseRef asRead(RegisterRequest registration) {
        return new LeaseRef(id(registration), existing.getOrDefault(id(registration), 0L));
    }

    /** Returns those of the instances that the registry can list. An incomplete listing, as after a node's failure, is no error. */
    static List<ListedInstance> find(RegistryClient client, Set<InstanceId> ids) {
        List<ListedInstance> found = new ArrayList<>();
        if (ids.isEmpty()) {
            return found;
        }
        Optional<String> cursor = Optional.empty();
        do {
            InstancesPage page = client.inventory().instances(InstanceSelector.ALL, cursor);
            page.instances().stream()
                    .filter(listed -> ids.contains(listed.instance().id()))
                    .forEach(found::add);
            cursor = page.nextCursor();
        } while (cursor.isPresent());
        return found;
    }

    /** Sends registrations, and passes on each one that succeeds. */
    static void write(
            RegistryClient client, List<RegisterRequest> requests, BiConsumer<RegisterRequest, LeaseGrant> onWritten) {
        BulkWrites.run(
                requests,
                Reconciliation::id,
                request -> client.registerPersistentAsync(request.instance(), request.tags()),
                onWritten);
    }

    static void printWarnings(Environment environment, LeaseGrant grant) {
        grant.warnings()
                .forEach(warning ->
                        environment.printWarning(grant.instanceId() + ": " + warning.tag() + ": " + warning.message()));
    }
}
