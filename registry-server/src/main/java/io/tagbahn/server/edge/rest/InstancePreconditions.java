// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.rest;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotFound;
import io.tagbahn.server.edge.InstanceWrites;
import io.tagbahn.server.edge.http.HttpCall;
import io.tagbahn.server.edge.http.HttpReply;
import io.tagbahn.server.edge.http.Preconditions;
import io.tagbahn.server.edge.http.Problems;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.service.lookup.RegistrationsService;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Applies If-Match and If-None-Match to the changes of an instance. The conditional changes of one node take turns. Those of
 * different nodes do not, because a registration with a lease must not need a majority.
 */
final class InstancePreconditions {

    private final RegistrationsService registrations;
    private final InstanceWrites writes = new InstanceWrites();

    InstancePreconditions(RegistrationsService registrations) {
        this.registrations = registrations;
    }

    /**
     * Returns a text that changes with a registration's data and its overrides, but not with its lease or health. It ignores the
     * generation, because some services repeat their registration instead of renewing it.
     */
    static String revision(RegistrationView view) {
        Instance instance = view.instance();
        List<Object> state = List.of(
                instance.serviceName(),
                instance.address(),
                new TreeMap<>(instance.namedPorts()),
                instance.locality(),
                instance.weight(),
                new TreeMap<>(instance.metadata()),
                instance.check(),
                view.persistent(),
                view.tags(),
                view.operatorStatus(),
                view.operatorReason(),
                view.overriddenAt(),
                view.weightInfo());
        return UUID.nameUUIDFromBytes(state.toString().getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    /** Runs a write, unless the request has a precondition that is false. */
    CompletionStage<HttpReply> check(HttpCall call, InstanceId id, Supplier<CompletionStage<HttpReply>> write) {
        Preconditions preconditions = Preconditions.of(call.request());
        if (preconditions.isEmpty()) {
            return write.get();
        }
        Supplier<CompletionStage<HttpReply>> checked = () -> currentRevision(call, id)
                .thenCompose(current -> preconditions.allowWrite(
                                current.map(text -> List.of("\"" + text + "\"")).orElse(List.of()))
                        ? write.get()
                        : CompletableFuture.completedFuture(refusal(id, current)));
        return writes.inTurn(call.context().namespace().orElse(Namespace.DEFAULT), id, checked);
    }

    private CompletionStage<Optional<String>> currentRevision(HttpCall call, InstanceId id) {
        return registrations
                .registration(id, call.context())
                .thenApply(found -> Optional.of(revision(found)))
                .exceptionallyCompose(error -> Futures.cause(error) instanceof NotFound
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(error));
    }

    private static HttpReply refusal(InstanceId id, Optional<String> revision) {
        Preconditions.Failed failed = new Preconditions.Failed("instance " + id
                + revision.map(text -> " has the revision " + text).orElse(" is not registered"));
        return HttpReply.of(() ->
                Problems.extended(failed, json -> JsonViews.optional(json, "instanceId", Optional.of(id.value()))));
    }
}
