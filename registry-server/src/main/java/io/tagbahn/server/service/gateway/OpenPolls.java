// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.access.Principal;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The requests that wait for a change, so that they can be ended when their token is revoked or their namespace is
 * deleted. The limits on waiting readers bound their number. Thread-safe.
 */
final class OpenPolls {
    private record Key(String token, Namespace namespace) {}

    /** @param caller any of the callers, since all have the same token and namespace */
    private record Group(Principal caller, Set<Poll> polls) {}

    private record Poll(CompletableFuture<?> response) {}

    private final Consumer<Principal> check;
    private final Map<Key, Group> groups = new ConcurrentHashMap<>();

    /** @param check throws if the caller may no longer read */
    OpenPolls(Consumer<Principal> check) {
        this.check = check;
    }

    /** Tracks a poll until it completes. */
    void add(Principal caller, CompletableFuture<?> response) {
        Poll poll = new Poll(response);
        Key key = new Key(caller.id(), caller.namespace());
        groups.compute(key, (same, known) -> {
            Group group = known == null ? new Group(caller, ConcurrentHashMap.newKeySet()) : known;
            group.polls().add(poll);
            return group;
        });
        CompletionStage<?> ended = response;
        ended.whenComplete((result, error) -> groups.computeIfPresent(key, (same, group) -> {
            group.polls().remove(poll);
            return group.polls().isEmpty() ? null : group;
        }));
        endIfDenied(caller, List.of(poll)); // the change may have come since the request was authorized
    }

    /** Fails the polls whose callers may no longer read. */
    void endDenied() {
        groups.values().forEach(group -> endIfDenied(group.caller(), group.polls()));
    }

    private void endIfDenied(Principal caller, Iterable<Poll> polls) {
        try {
            check.accept(caller);
        } catch (Unauthorized | NotFound | NotReady e) {
            polls.forEach(poll -> poll.response().completeExceptionally(e));
        }
    }
}
