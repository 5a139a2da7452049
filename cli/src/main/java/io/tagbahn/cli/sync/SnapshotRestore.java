// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.sync;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.sync.Snapshot.Contents;
import io.tagbahn.client.OntologyFile;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryOntologies;
import io.tagbahn.concurrent.BulkWrites;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.AdminState;
import io.tagbahn.model.AdminState.OverriddenStatus;
import io.tagbahn.model.AdminState.OverriddenWeight;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.NamespaceStatus;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.OntologyInfo;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.StaleGeneration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * One restore of a {@link Snapshot}.
 *
 * <p>If the cluster rejects an item, the restore names it and goes on, because a repeated restore would stop at the same
 * item. Any other failure, such as the loss of the majority, ends the restore.
 */
final class SnapshotRestore {

    /** What to do with the items that the cluster has and the snapshot lacks. */
    enum Surplus {
        KEEP,
        DELETE
    }

    /** How a namespace differs from the snapshot. */
    private record Difference(
            Contents wanted,
            Reconciliation registrations,
            List<InstanceId> surplusOverrides,
            List<InstanceId> surplusWeights) {}

    private final Snapshot snapshot;
    private final Surplus surplus;
    private final RegistryClient client;
    private final RegistryOntologies ontologies;
    private final Environment environment;

    /** The cluster's active namespaces, with the changes of this restore. */
    private final Map<Namespace, NamespaceInfo> current = new LinkedHashMap<>();

    private final List<String> kept = new ArrayList<>();
    private int failures;

    SnapshotRestore(
            Snapshot snapshot,
            Surplus surplus,
            RegistryClient client,
            RegistryOntologies ontologies,
            Environment environment) {
        this.snapshot = snapshot;
        this.surplus = surplus;
        this.client = client;
        this.ontologies = ontologies;
        this.environment = environment;
    }

    /**
     * @param failures the number of changes that the cluster rejected
     * @param kept describes each surplus item that was not deleted
     */
    record Result(int failures, List<String> kept) {}

    Result run() {
        snapshot.history().ifPresent(this::restoreHistory);
        restoreTokens();
        restoreOntologies();
        List<Contents> namespaces = createNamespaces();
        List<Difference> differences = new ArrayList<>();
        for (Contents wanted : namespaces) {
            attempt("restore " + describe(wanted.name()), () -> differences.add(compare(wanted)));
        }
        try {
            liftLimits(differences);
            differences.forEach(this::restoreContents);
        } finally {
            // Definitions are completed last, because a fallback must exist and a limit may be lower than the contents.
            define(namespaces.stream()
                    .map(Contents::definition)
                    .map(this::withExistingFallbacks)
                    .toList());
        }
        pruneNamespaces();
        return new Result(failures, kept);
    }

    // ------------------------------------------------------------ tokens and ontologies

    /** It comes first, because waiting services and watches resume as soon as their tokens are valid. */
    private void restoreHistory(byte[] history) {
        String action = "restore the history of concepts";
        try {
            attempt(action, () -> {
                List<String> missing = client.backup().importConceptHistory(history);
                if (!missing.isEmpty()) {
                    fail(action, String.join(", ", missing) + " did not respond, or runs an earlier release");
                }
            });
        } catch (RegistryFault e) {
            if (!e.isUnknownMethod()) {
                throw e;
            }
            fail(action, "the node runs an earlier release");
        }
    }

    private void restoreTokens() {
        try {
            client.backup().importAdminState(new AdminState(snapshot.tokens(), List.of()));
        } catch (Overloaded e) {
            fail("restore all tokens", e); // a node reports its limit on tokens as an overload
        }
    }

    /** A change may be valid only after another, so rejected ones are tried again as long as any succeeds. */
    private void restoreOntologies() {
        Map<String, Runnable> changes = new LinkedHashMap<>();
        Set<Iri> wanted = new HashSet<>();
        for (OntologyFile document : snapshot.ontologies()) {
            wanted.add(document.iri());
            changes.put("restore the ontology " + document.iri().value(), () -> ontologies.put(document));
        }
        for (OntologyInfo info : ontologies.list()) {
            String item = "the ontology " + info.iri().value();
            if (!wanted.contains(info.iri()) && deletes(item)) {
                changes.put("delete " + item, () -> ontologies.remove(info.iri()));
            }
        }
        while (!changes.isEmpty()) {
            Map<String, RuntimeException> rejected = new LinkedHashMap<>();
            changes.forEach((action, change) -> rejection(change).ifPresent(error -> rejected.put(action, error)));
            if (!changes.keySet().retainAll(rejected.keySet())) {
                rejected.forEach(this::fail);
                return;
            }
        }
    }

    // ------------------------------------------------------------ namespaces

    /** Returns those of the snapshot's namespaces that exist afterwards. */
    private List<Contents> createNamespaces() {
        Set<Namespace> terminating = new HashSet<>();
        for (NamespaceStatus status : SnapshotSave.namespaces(client)) {
            if (status.terminating()) {
                terminating.add(status.definition().name());
            } else {
                current.put(status.definition().name(), status.definition());
            }
        }
        List<NamespaceInfo> missing = new ArrayList<>();
        for (Contents wanted : snapshot.namespaces()) {
            if (terminating.contains(wanted.name())) {
                fail("restore " + describe(wanted.name()), "it is being deleted");
            } else if (!current.containsKey(wanted.name())) {
                missing.add(new NamespaceInfo(wanted.name(), List.of()));
            }
        }
        define(missing);
        return snapshot.namespaces().stream()
                .filter(wanted -> current.containsKey(wanted.name()))
                .toList();
    }

    /** Running instances may have taken the room of the registrations that a namespace lacks. */
    private void liftLimits(List<Difference> differences) {
        define(differences.stream()
                .filter(difference -> !difference.registrations().missing().isEmpty())
                .flatMap(difference ->
                        Optional.ofNullable(current.get(difference.wanted().name())).stream())
                .map(definition -> new NamespaceInfo(definition.name(), definition.fallback()))
                .toList());
    }

    private NamespaceInfo withExistingFallbacks(NamespaceInfo definition) {
        List<Namespace> existing = new ArrayList<>();
        for (Namespace fallback : definition.fallback()) {
            if (current.containsKey(fallback)) {
                existing.add(fallback);
            } else {
                fail("restore the fallback '" + fallback + "' of " + describe(definition.name()), "it does not exist");
            }
        }
        return new NamespaceInfo(definition.name(), existing, definition.instancesMax());
    }

    private void define(List<NamespaceInfo> definitions) {
        List<NamespaceInfo> changed = definitions.stream()
                .filter(definition -> !definition.equals(current.get(definition.name())))
                .toList();
        writeAll(changed, client.namespaces()::putAll, definition -> "define " + describe(definition.name()))
                .forEach(definition -> current.put(definition.name(), definition));
    }

    private void pruneNamespaces() {
        Set<Namespace> wanted =
                snapshot.namespaces().stream().map(Contents::name).collect(Collectors.toSet());
        List<NamespaceInfo> doomed = new ArrayList<>();
        for (NamespaceInfo definition : current.values()) {
            if (!wanted.contains(definition.name()) && deletes(describe(definition.name()))) {
                doomed.add(new NamespaceInfo(definition.name(), List.of(), definition.instancesMax()));
            }
        }
        define(doomed); // a namespace cannot be deleted while another one falls back to it
        for (NamespaceInfo definition : doomed) {
            attempt(
                    "delete " + describe(definition.name()),
                    () -> client.namespaces().deleteWithInstances(definition.name()));
        }
    }

    // ------------------------------------------------------------ the contents of a namespace

    private Difference compare(Contents wanted) {
        return SnapshotSave.in(client, wanted.name(), scoped -> {
            Reconciliation registrations = Reconciliation.of(scoped, wanted.registrations());
            AdminState stored = scoped.backup().exportAdminState();
            return new Difference(
                    wanted,
                    registrations,
                    idsExcept(stored.overrides(), wanted.overrides(), OverriddenStatus::id),
                    idsExcept(stored.weights(), wanted.weights(), OverriddenWeight::id));
        });
    }

    private static <T> List<InstanceId> idsExcept(List<T> items, List<T> excluded, Function<T, InstanceId> idOf) {
        Set<InstanceId> excludedIds = excluded.stream().map(idOf).collect(Collectors.toSet());
        return items.stream().map(idOf).filter(id -> !excludedIds.contains(id)).toList();
    }

    /** Overrides are set first and cleared last, so that no drained instance gets traffic in between. */
    private void restoreContents(Difference difference) {
        Namespace namespace = difference.wanted().name();
        SnapshotSave.in(client, namespace, scoped -> {
            Consumer<List<OverriddenStatus>> override = overrides -> scoped.backup()
                    .importAdminState(new AdminState(
                            List.of(), overrides, List.of(), difference.wanted().services()));
            List<OverriddenStatus> overrides = difference.wanted().overrides();
            Set<InstanceId> unprotected =
                    overrides.stream().map(OverriddenStatus::id).collect(Collectors.toCollection(HashSet::new));
            writeAll(overrides, override, each -> "restore " + describe("status override", each.id(), namespace))
                    .forEach(written -> unprotected.remove(written.id()));
            unprotected.addAll(restoreWeights(scoped, difference.wanted()));
            register(scoped, namespace, difference.registrations().writes(), unprotected);
            deregister(scoped, namespace, difference.registrations().unlisted());
            clearWeights(scoped, namespace, difference.surplusWeights());
            List<OverriddenStatus> cleared = new ArrayList<>();
            for (InstanceId id : difference.surplusOverrides()) {
                if (deletes(describe("status override", id, namespace))) {
                    cleared.add(new OverriddenStatus(id, InstanceStatus.UP, ""));
                }
            }
            return writeAll(cleared, override, each -> "delete " + describe("status override", each.id(), namespace));
        });
    }

    /** Returns the instances whose weight the cluster rejected. */
    private List<InstanceId> restoreWeights(RegistryClient scoped, Contents wanted) {
        List<OverriddenWeight> written = writeAll(
                wanted.weights(),
                weights -> scoped.backup()
                        .importAdminState(new AdminState(List.of(), List.of(), weights, wanted.services())),
                each -> "restore " + describe("weight override", each.id(), wanted.name()));
        return idsExcept(wanted.weights(), written, OverriddenWeight::id);
    }

    private void clearWeights(RegistryClient scoped, Namespace namespace, List<InstanceId> ids) {
        for (InstanceId id : ids) {
            String item = describe("weight override", id, namespace);
            if (deletes(item)) {
                attempt("delete " + item, () -> scoped.setWeight(id, OptionalInt.empty(), Optional.empty()));
            }
        }
    }

    /** @param unprotected the instances that lack one of their overrides */
    private void register(
            RegistryClient scoped, Namespace namespace, List<RegisterRequest> requests, Set<InstanceId> unprotected) {
        writeEach(
                requests,
                Reconciliation::id,
                request -> unprotected.contains(Reconciliation.id(request))
                        ? CompletableFuture.failedFuture(
                                new InvalidArgument("status", "the instance would get traffic without its override"))
                        : scoped.registerPersistentAsync(request.instance(), request.tags())
                                .thenAccept(grant -> Reconciliation.printWarnings(environment, grant)),
                id -> "restore " + describe("registration", id, namespace));
    }

    private void deregister(RegistryClient scoped, Namespace namespace, List<LeaseRef> unlisted) {
        List<LeaseRef> doomed = new ArrayList<>();
        for (LeaseRef registration : unlisted) {
            if (deletes(describe("registration", registration.instanceId(), namespace))) {
                doomed.add(registration);
            }
        }
        writeEach(
                doomed,
                LeaseRef::instanceId,
                scoped::deregisterAsync,
                id -> "delete " + describe("registration", id, namespace));
    }

    // ------------------------------------------------------------ going on after a rejection

    /** Returns true if a surplus item is to be deleted, and otherwise notes that it stays. */
    private boolean deletes(String item) {
        if (surplus == Surplus.KEEP) {
            kept.add(item);
        }
        return surplus == Surplus.DELETE;
    }

    /** Writes the items together or, if the cluster rejects that, one by one. Returns those that were written. */
    private <T> List<T> writeAll(List<T> items, Consumer<List<T>> write, Function<T, String> action) {
        if (items.isEmpty() || rejection(() -> write.accept(items)).isEmpty()) {
            return items;
        }
        List<T> written = new ArrayList<>();
        for (T item : items) {
            attempt(action.apply(item), () -> {
                write.accept(List.of(item));
                written.add(item);
            });
        }
        return written;
    }

    private <T> void writeEach(
            List<T> items,
            Function<T, InstanceId> idOf,
            Function<T, CompletionStage<Void>> write,
            Function<InstanceId, String> action) {
        BulkWrites.run(
                items,
                idOf,
                item -> write.apply(item)
                        .thenApply(done -> Optional.<Throwable>empty())
                        .exceptionallyCompose(error -> isRejection(Futures.cause(error))
                                ? CompletableFuture.completedFuture(Optional.of(Futures.cause(error)))
                                : CompletableFuture.failedFuture(error)),
                (item, rejection) -> rejection.ifPresent(error -> fail(action.apply(idOf.apply(item)), error)));
    }

    private void attempt(String action, Runnable change) {
        rejection(change).ifPresent(error -> fail(action, error));
    }

    private static Optional<RuntimeException> rejection(Runnable change) {
        try {
            change.run();
            return Optional.empty();
        } catch (RuntimeException e) {
            if (!isRejection(e)) {
                throw e;
            }
            return Optional.of(e);
        }
    }

    private static boolean isRejection(Throwable error) {
        return error instanceof InvalidArgument || error instanceof NotFound || error instanceof StaleGeneration;
    }

    private void fail(String action, Throwable error) {
        fail(action, String.valueOf(error.getMessage()));
    }

    private void fail(String action, String reason) {
        failures++;
        environment.printWarning("cannot " + action + ": " + reason);
    }

    private static String describe(Namespace namespace) {
        return "the namespace '" + namespace + "'";
    }

    private static String describe(String kind, InstanceId id, Namespace namespace) {
        return "the " + kind + " '" + id + "' in '" + namespace + "'";
    }
}
