// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.junit;

import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.AdminState.OverriddenStatus;
import io.tagbahn.model.AdminState.OverriddenWeight;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.model.Unreachable;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;

/**
 * What a node held when a test or a class began. Other clients' leases are left out, because an application that outlives
 * the test must stay registered.
 */
record Baseline(
        List<Registration> registrations,
        List<InstanceId> persistent,
        List<InstanceId> overridden,
        List<InstanceId> weighted) {

    static Baseline of(RegistryClient client) {
        return new Baseline(
                client.registrations(),
                ifPossible(() -> client.backup().persistentRegistrations().stream()
                        .map(request -> request.instance().id())
                        .toList()),
                ifPossible(() -> client.backup().exportAdminState().overrides().stream()
                        .map(OverriddenStatus::id)
                        .toList()),
                ifPossible(() -> client.backup().exportAdminState().weights().stream()
                        .map(OverriddenWeight::id)
                        .toList()));
    }

    /** A test may have closed the client, or given it a limited token or a namespace that does not exist yet. */
    private static List<InstanceId> ifPossible(Supplier<List<InstanceId>> listing) {
        try {
            return listing.get();
        } catch (Unauthorized | NotFound | InvalidArgument | Unreachable e) {
            return List.of();
        }
    }

    /** Removes what has been added since, also from the cache, which would show it again in an outage. */
    void restore(RegistryClient client) {
        Baseline now = of(client);
        added(registrations, now.registrations).forEach(Registration::close);
        added(overridden, now.overridden).forEach(id -> client.setStatus(id, InstanceStatus.UP));
        added(weighted, now.weighted).forEach(id -> client.setWeight(id, OptionalInt.empty(), Optional.empty()));
        added(persistent, now.persistent).forEach(client::deregister);
        client.engine().clearCache();
    }

    private static <T> List<T> added(List<T> before, List<T> after) {
        return after.stream().filter(each -> !before.contains(each)).toList();
    }
}
