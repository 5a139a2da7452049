// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.access.Access;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.namespace.Namespaces;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The requests that wait for a change, so that they can be ended when their token is revoked or their namespace is
 * deleted. The limits on waiting readers bound their number. Thread-safe.
 */
final class OpenPolls {
    private record Key(String token, Namespace namespace) {}

    /** @param caller any of the callers, since all have the same token and namespace */
    private record Group(Principal caller, Set<Poll> polls) {}

    private record Poll(CompletableFuture<?> response) {}

    private final Access access;
    private final NodeData data;
    private final Namespaces namespaces;
    private final Denials denials;
    private final Map<Key, Group> groups = new ConcurrentHashMap<>();

    OpenPolls(Access access, NodeData data, Namespaces namespaces, Denials denials) {
        this.access = access;
        this.data = data;
        this.namespaces = namespaces;
        this.denials = denials;
    }

    /**
     * Fails a long poll as soon as its token is revoked or its namespace is deleted.
     *
     * @param response must release what it holds when it fails
     */
    <T> CompletionStage<T> whileAllowed(Principal caller, CompletableFuture<T> response) {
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
        return response;
    }

    /** Fails the polls whose callers may no longer read. */
    void endDenied() {
        groups.values().forEach(group -> endIfDenied(group.caller(), group.polls()));
    }

    private void endIfDenied(Principal caller, Iterable<Poll> polls) {
        try {
            checkStillValid(caller);
        } catch (Unauthorized | NotFound | NotReady e) {
            polls.forEach(poll -> poll.response().completeExceptionally(e));
        }
    }

    /** Authenticates again after a long poll, because the token or the namespace may have been deleted in the meantime. */
    void recheck(Principal caller) {
        data.cluster().checkNotStalled();
        checkStillValid(caller);
        access.checkSynchronized(caller);
    }

    /** Shortens the wait of a long poll at random, and so that it ends when the caller's token expires. */
    Duration shortenWait(Principal caller, Duration wait) {
        return access.untilExpiry(caller, data.cluster().jitter().shortenPoll(wait));
    }

    private void checkStillValid(Principal caller) {
        denials.counting(() -> {
            access.recheck(caller);
            namespaces.checkExists(caller.namespace(), namespace -> false);
            return caller;
        });
    }
}
