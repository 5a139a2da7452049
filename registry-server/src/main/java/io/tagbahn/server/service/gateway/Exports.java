// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.model.AdminState;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Page;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.model.Tag;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.OperatorOverride;
import io.tagbahn.server.protocol.OverrideCopy;
import io.tagbahn.server.protocol.OverridePage;
import io.tagbahn.server.protocol.PersistentPage;
import io.tagbahn.server.protocol.WeightOverride;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The part of a {@link Gateway} that reads a namespace's durable state. A cursor is the last id of the previous page. */
public final class Exports {

    private final RequestGuard guard;
    private final Principal caller;

    Exports(RequestGuard guard, Principal caller) {
        this.guard = guard;
        this.caller = caller;
    }

    /** Returns a page of the persistent registrations, as the requests that created them. It needs a majority. */
    public CompletionStage<Page<List<RegisterRequest>>> registrations(Optional<String> cursor, long deadlineNanos) {
        guard.check(caller, Permissions.EXPORT);
        return registrationsAfter(cursor.map(this::key), deadlineNanos);
    }

    private CompletionStage<Page<List<RegisterRequest>>> registrationsAfter(
            Optional<InstanceId> after, long deadlineNanos) {
        return cluster()
                .persistentRegistrations(caller.namespace(), after, deadlineNanos)
                .thenCompose(page -> registrations(page, deadlineNanos));
    }

    /** Skips the pages that hold nothing for the caller, because a cursor must name an instance that it may see. */
    private CompletionStage<Page<List<RegisterRequest>>> registrations(PersistentPage page, long deadlineNanos) {
        List<RegisterRequest> requests = page.copies().stream()
                .flatMap(copy -> copy.record().stream())
                .map(Change.RecordCopy::plain)
                .filter(record ->
                        Permissions.mayExport(caller, record.instance(), record.entries(), guard.closureFor(caller)))
                .map(Exports::request)
                .toList();
        if (requests.isEmpty() && page.next().isPresent()) {
            return registrationsAfter(page.next(), deadlineNanos);
        }
        return CompletableFuture.completedFuture(new Page<>(
                requests,
                page.next()
                        .map(more -> requests.get(requests.size() - 1)
                                .instance()
                                .id()
                                .value())));
    }

    private static RegisterRequest request(Change.RecordCopy record) {
        String name = record.instance().serviceName().value();
        return new RegisterRequest(
                record.instance().withNamespace(Namespace.DEFAULT), // so that it can be sent to any namespace
                record.entries().stream()
                        .filter(entry -> !entry.equals(name))
                        .map(Tag::parse)
                        .toList(),
                Optional.empty(),
                RegisterMode.REPLACE,
                OptionalLong.of(record.generation()),
                true);
    }

    /**
     * Returns a page of the overrides that are in effect. It needs a majority.
     *
     * @param withCleared adds the status {@code UP} for each instance whose status or weight override was cleared
     */
    public CompletionStage<Page<AdminState>> overrides(
            Optional<String> cursor, boolean withCleared, long deadlineNanos) {
        guard.check(caller, Permissions.ADMINISTER);
        return overridesAfter(cursor.map(this::key), withCleared, deadlineNanos);
    }

    private CompletionStage<Page<AdminState>> overridesAfter(
            Optional<InstanceId> after, boolean withCleared, long deadlineNanos) {
        return cluster()
                .statusOverrides(caller.namespace(), after, deadlineNanos)
                .thenCompose(stored -> overrides(stored, withCleared, deadlineNanos));
    }

    private CompletionStage<Page<AdminState>> overrides(OverridePage stored, boolean withCleared, long deadlineNanos) {
        List<OverrideCopy> active = stored.copies().stream()
                .filter(copy -> copy.override().isInEffect() || (withCleared && wasCleared(copy.override())))
                .toList();
        if (active.isEmpty() && stored.more()) {
            InstanceId last = stored.copies().get(stored.copies().size() - 1).id();
            return overridesAfter(Optional.of(last), withCleared, deadlineNanos);
        }
        // An instance can have two overrides, and a page must fit into one import.
        List<OverrideCopy> page = active.subList(0, Math.min(active.size(), AdminState.PART_SIZE_MAX / 2));
        boolean more = stored.more() || page.size() < active.size();
        Optional<InstanceId> last =
                more ? Optional.of(StoreKeys.plain(page.get(page.size() - 1).id())) : Optional.empty();
        return CompletableFuture.completedFuture(
                new Page<>(adminState(page, withCleared), last.map(InstanceId::value)));
    }

    private static boolean wasCleared(OperatorOverride override) {
        return (override.status() == InstanceStatus.UP && override.version() > 0)
                || (!override.weight().isSet() && override.weight().version() > 0);
    }

    private static AdminState adminState(List<OverrideCopy> copies, boolean withCleared) {
        List<AdminState.OverriddenStatus> statuses = new ArrayList<>();
        List<AdminState.OverriddenWeight> weights = new ArrayList<>();
        Map<InstanceId, ServiceName> services = new HashMap<>();
        for (OverrideCopy copy : copies) {
            InstanceId id = StoreKeys.plain(copy.id());
            OperatorOverride override = copy.override();
            if (!override.latestService().isEmpty()) {
                services.put(id, new ServiceName(override.latestService()));
            }
            if (override.status() != InstanceStatus.UP) {
                statuses.add(new AdminState.OverriddenStatus(id, override.status(), override.reason()));
            }
            if (withCleared && wasCleared(override)) {
                statuses.add(new AdminState.OverriddenStatus(id, InstanceStatus.UP, ""));
            }
            WeightOverride weight = override.weight();
            weight.value().ifPresent(value -> weights.add(new AdminState.OverriddenWeight(id, value, weight.reason())));
        }
        return new AdminState(List.of(), statuses, weights, services);
    }

    InstanceId key(String cursor) {
        try {
            return StoreKeys.key(caller.namespace(), new InstanceId(cursor));
        } catch (InvalidArgument e) {
            throw invalidCursor();
        }
    }

    /** Returns the error for a cursor that no page has given. */
    public static InvalidArgument invalidCursor() {
        return new InvalidArgument("cursor", "must be the nextCursor of the previous page");
    }

    private Cluster cluster() {
        return guard.data().cluster();
    }
}
