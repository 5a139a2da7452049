// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.Registrant;
import io.tagbahn.model.Scope;
import io.tagbahn.model.Secrets;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.model.Tag;
import io.tagbahn.server.access.Permission;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.access.ReservedKeys;
import io.tagbahn.server.cluster.write.WriteCoordinator;
import io.tagbahn.server.cluster.write.WriteResult;
import io.tagbahn.server.listing.OverrideReasons;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.OperatorOverride;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.protocol.WeightOverride;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The steps of one request that registers an instance or changes its tags. {@link #run} has them in order. */
final class RegisterSteps {

    /** Whether the request's generation is reserved on a majority before the write. */
    enum Generation {
        UNRESERVED,
        RESERVED
    }

    private final RequestGuard guard;
    private final Principal caller;
    private final CallContext context;
    private final RegisterRequest request;
    private final Registrant registrant;
    private final ReservedKeys keys;
    private final Generation reservation;
    private final long deadlineNanos;

    RegisterSteps(
            RequestGuard guard,
            Principal caller,
            CallContext context,
            RegisterRequest request,
            Registrant registrant,
            ReservedKeys keys,
            Generation reservation,
            long deadlineNanos) {
        this.guard = guard;
        this.caller = caller;
        this.context = context;
        this.request = request;
        this.registrant = registrant;
        this.keys = keys;
        this.reservation = reservation;
        this.deadlineNanos = deadlineNanos;
    }

    /** @param stored the present registration, which is read only for a limited token */
    CompletionStage<WriteResult> run(Optional<Change.RecordCopy> stored) {
        authorize(stored);
        if (request.mode() != RegisterMode.REMOVE && registrant != Registrant.RESTORE) {
            checkNoToken("serviceName", request.instance().serviceName().value());
            checkNoToken("instanceId", request.instance().id().value());
            request.tags().forEach(tag -> checkNoToken("serviceTags", tag.spelling()));
        }
        return guard.shapes()
                .check(caller.namespace(), request, registrant, deadlineNanos)
                .thenCompose(warnings -> warnings.isEmpty()
                        ? store(stored)
                        : store(stored).thenApply(result -> result.withShapeWarnings(warnings)));
    }

    private CompletionStage<WriteResult> store(Optional<Change.RecordCopy> stored) {
        if (registrant == Registrant.DRY_RUN) {
            return CompletableFuture.completedFuture(
                    new WriteResult(0, request.lease().orElse(Duration.ZERO), 0, 0));
        }
        Optional<OperatorOverride> override = findOverride();
        if (override.isEmpty()) {
            return write(stored);
        }
        return readInheritance(override.get())
                .thenCompose(inherited -> write(stored).thenApply(result -> report(inherited, result)))
                .thenCompose(result -> endWeightOfOtherService(override.get().weight(), result));
    }

    // ------------------------------------------------------------ 1. authorize

    /**
     * A single rule of the token must allow both the stored registration and the new content. The content is checked
     * last, because its denial names a tag, which may come from the stored registration.
     */
    private void authorize(Optional<Change.RecordCopy> stored) {
        guard.check(caller, permissionToModify(request.instance().id(), stored).and(permissionToWrite(stored)));
    }

    private static void checkNoToken(String field, String text) {
        if (Secrets.hasToken(text)) {
            throw new InvalidArgument(field, "contains a token, which every reader would see; remove it");
        }
    }

    static Permission permissionToModify(InstanceId id, Optional<Change.RecordCopy> known) {
        return known.map(record -> Permissions.modify(record.instance(), record.entries(), record.generation()))
                .orElseGet(() -> Permissions.modifyUnregistered(id));
    }

    private Permission permissionToWrite(Optional<Change.RecordCopy> stored) {
        // A client that registers again, as after a restart of the registry, repeats its generation. Eureka's clients
        // have none, so each of their registrations may be a repeated one.
        long generation = Math.min(
                request.generation().orElse(keys == ReservedKeys.EUREKA ? 0 : Permissions.NEW_REGISTRATION),
                stored.map(Change.RecordCopy::generation).orElse(Permissions.NEW_REGISTRATION));
        Permission tags = request.mode() == RegisterMode.REPLACE
                ? Permissions.register(request.instance(), request.tags(), generation)
                : Permissions.amend(request.instance(), request.tags(), generation);
        Permission content = tags.and(keys.permit(request.instance(), stored.map(Change.RecordCopy::instance)));
        return stored.filter(record -> request.mode() == RegisterMode.REMOVE)
                .map(record -> content.and(
                        Permissions.removeTags(record.instance(), record.entries(), request.tags(), generation)))
                .orElse(content);
    }

    // ------------------------------------------------------------ 2. look for an operator's override

    /** A change of tags inherits nothing, because its instance is already registered. */
    private Optional<OperatorOverride> findOverride() {
        return request.mode() == RegisterMode.REPLACE
                ? guard.data().store().findOverride(key()).map(OverrideReasons::unmarked)
                : Optional.empty();
    }

    /** Returns the part of an override that a new instance inherits, or nothing if the same process registers again. */
    private CompletionStage<Optional<OperatorOverride>> readInheritance(OperatorOverride override) {
        OperatorOverride inherited =
                isForOtherService(override.weight()) ? override.withWeight(WeightOverride.NONE) : override;
        return readRecord(guard, key(), deadlineNanos)
                .handle((stored, error) ->
                        error == null && stored.filter(this::isSameProcess).isPresent()
                                ? Optional.empty()
                                : Optional.of(inherited));
    }

    /** Reads a registration before a write, and returns it without store keys. */
    static CompletionStage<Optional<Change.RecordCopy>> readRecord(
            RequestGuard guard, InstanceId key, long deadlineNanos) {
        return guard.data()
                .cluster()
                .record(key, guard.preliminaryDeadline(deadlineNanos))
                .thenApply(stored -> stored.map(Change.RecordCopy::plain));
    }

    /**
     * Returns whether the request appears to come from the process that is registered. The id alone does not tell,
     * because a new version may start before the lease of its crashed predecessor has ended.
     */
    private boolean isSameProcess(Change.RecordCopy stored) {
        Instance before = stored.instance();
        Instance after = request.instance();
        return before.serviceName().equals(after.serviceName())
                && before.address().equals(after.address())
                && before.metadata().equals(after.metadata());
    }

    private boolean isForOtherService(WeightOverride weight) {
        return weight.isSet() && !weight.appliesTo(request.instance());
    }

    // ------------------------------------------------------------ 3. choose the generation, and write

    /**
     * Writes the registration with a generation under which its token can still change it. Suppose that an upload moves a
     * tag out of the token's concept, and the instance then registers again. With a generation from the clock, which is
     * after the upload, the token could no longer change or end the registration. The generation therefore counts up
     * from the stored one.
     */
    private CompletionStage<WriteResult> write(Optional<Change.RecordCopy> stored) {
        RegisterCommand command = command();
        if (request.mode() != RegisterMode.REPLACE || isAllowedByCurrentOntologies()) {
            return passGate(command);
        }
        if (request.generation().isPresent()) {
            stored.ifPresent(this::checkStaysWithinLimits);
            return passGate(command);
        }
        return writeAfter(stored.map(Change.RecordCopy::generation).orElse(caller.createdMillis()), command)
                .exceptionallyCompose(error -> Futures.cause(error) instanceof StaleGeneration stale
                        ? writeAfter(stale.current(), command)
                        : CompletableFuture.failedFuture(error));
    }

    /** A restore may use the room for copies, unless its token is limited. */
    private RegisterCommand command() {
        RegisterCommand command = RegisterCommand.of(caller.namespace(), request);
        if (registrant != Registrant.RESTORE) {
            return command.from(registrant);
        }
        return caller.isUnlimited() ? command.withCopyRoom() : command;
    }

    private boolean isAllowedByCurrentOntologies() {
        return caller.isUnlimited()
                || Permissions.mayRegister(
                        caller.limits(Scope.REGISTER), request.instance(), request.tags(), guard.closureFor(caller));
    }

    /**
     * Rejects a generation under which the token could no longer change or end the registration. The client libraries
     * react by counting up from the stored generation.
     */
    private void checkStaysWithinLimits(Change.RecordCopy stored) {
        long generation = request.generation().orElseThrow();
        List<String> tags = request.tags().stream().map(Tag::spelling).toList();
        if (generation - 1 > stored.generation()
                && !Permissions.mayModify(caller, request.instance(), tags, generation, guard.closureFor(caller))) {
            throw new InvalidArgument(
                    "generation",
                    "only earlier ontologies let this token register these tags, so it could not change or end a registration of generation "
                            + generation + "; use " + (stored.generation() + 1) + " or omit the generation");
        }
    }

    private CompletionStage<WriteResult> writeAfter(long generation, RegisterCommand command) {
        guard.check(caller, Permissions.register(request.instance(), request.tags(), generation + 1));
        return passGate(command.withGeneration(OptionalLong.of(generation + 1)));
    }

    /** Writes through the namespace's gate. If the namespace is deleted meanwhile, the gate removes the instance again. */
    private CompletionStage<WriteResult> passGate(RegisterCommand command) {
        return guard.namespaces()
                .gate()
                .register(
                        command.instance().id(),
                        request.persistent(),
                        deadlineNanos,
                        () -> reserve(command).thenCompose(untilNanos -> replicate(command, untilNanos)));
    }

    /** Returns the deadline for the write, which must end before a reservation does. */
    private CompletionStage<Long> reserve(RegisterCommand command) {
        return reservation == Generation.RESERVED
                ? coordinator().claim(command, deadlineNanos)
                : CompletableFuture.completedFuture(deadlineNanos);
    }

    private CompletionStage<WriteResult> replicate(RegisterCommand command, long untilNanos) {
        return request.persistent()
                ? coordinator().registerPersistent(command, untilNanos)
                : coordinator().register(command, untilNanos);
    }

    // ------------------------------------------------------------ 4. report or end the override

    private static WriteResult report(Optional<OperatorOverride> inherited, WriteResult result) {
        return inherited.map(result::withInherited).orElse(result);
    }

    private CompletionStage<WriteResult> endWeightOfOtherService(WeightOverride weight, WriteResult result) {
        if (!isForOtherService(weight)) {
            return CompletableFuture.completedFuture(result);
        }
        String id = request.instance().id().value();
        return guard.auditor()
                .record(
                        "setWeight",
                        Map.of("instance", id, "weight", "cleared", "reason", "it was set for another service"),
                        context,
                        guard.data()
                                .cluster()
                                .overrideCleanup()
                                .clear(key(), OperatorOverride.NONE.withWeight(weight), deadlineNanos))
                .thenApply(done -> result);
    }

    private WriteCoordinator coordinator() {
        return guard.data().cluster().coordinator();
    }

    private InstanceId key() {
        return StoreKeys.key(caller.namespace(), request.instance().id());
    }
}
