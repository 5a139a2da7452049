// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.write;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.protocol.WriteRequest;
import io.tagbahn.server.protocol.WriteResponse;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Executes a registration in both phases, and resolves conflicts with newer generations.
 *
 * <p>The generation is fixed before any node is contacted. A primary that responds late, after another has replaced it,
 * therefore produces the same write and not a newer one.
 *
 * <p>A stale primary may accept a write that other nodes reject. It, and every node already notified, then receives the
 * winning record, and the write is retried with a higher generation or fails with {@link StaleGeneration}.
 */
final class RegistrationWrite {

    private final ClusterContext context;
    private final WriteFanOut fanOut;
    private final Primary primary;

    RegistrationWrite(ClusterContext context, WriteFanOut fanOut, Primary primary) {
        this.context = context;
        this.fanOut = fanOut;
        this.primary = primary;
    }

    /** Runs the first phase of a write. */
    @FunctionalInterface
    interface Primary {
        CompletionStage<PrimaryWrite.Result> apply(ClusterView view, WriteRequest request, long deadlineNanos);
    }

    /**
     * The budget for retrying with a higher generation after a conflict.
     *
     * @param retriesLeft remaining retries; 0 if the caller chose the generation
     * @param generationMax the highest generation that the coordinator may choose
     */
    record Raise(int retriesLeft, long generationMax) {

        /** Each attempt lets one of the competing writes succeed, so this many can compete at once. */
        private static final int RAISES_MAX = 64;

        static final Raise NEVER = new Raise(0, 0);

        static Raise upTo(long generationMax) {
            return new Raise(RAISES_MAX, generationMax);
        }

        Raise next() {
            return new Raise(retriesLeft - 1, generationMax);
        }

        /** Returns the command with a higher generation. If clocks are too far apart, the primary chooses it. */
        RegisterCommand above(RegisterCommand command, long newest) {
            return command.withGeneration(newest < generationMax ? OptionalLong.of(newest + 1) : OptionalLong.empty());
        }
    }

    /** Executes a registration whose generation is fixed. */
    CompletionStage<WriteResult> register(ClusterView view, RegisterCommand command, long deadlineNanos, Raise raise) {
        return primary.apply(view, new WriteRequest.Registration(command), deadlineNanos)
                .handle((applied, error) -> error == null
                        ? replicate(view, command, applied, deadlineNanos, raise)
                        : onRejected(view, command, error, deadlineNanos, raise))
                .thenCompose(Function.identity());
    }

    private CompletionStage<WriteResult> replicate(
            ClusterView view, RegisterCommand command, PrimaryWrite.Result applied, long deadlineNanos, Raise raise) {
        return fanOut.replicate(view, applied, deadlineNanos).thenCompose(acks -> {
            if (acks.newer().isPresent()) {
                return resolveConflict(view, command, applied, acks, deadlineNanos, raise);
            }
            WriteResponse onPrimary = applied.response();
            return CompletableFuture.completedFuture(new WriteResult(
                    onPrimary.generation(),
                    Duration.ofMillis(onPrimary.record().orElseThrow().leaseMillis()),
                    Math.min(acks.homes(), view.homesWanted()),
                    view.homesWanted()));
        });
    }

    /** Retries with a higher generation if the primary knows a newer one, or lets the primary choose. */
    private CompletionStage<WriteResult> onRejected(
            ClusterView view, RegisterCommand command, Throwable error, long deadlineNanos, Raise raise) {
        if (raise.retriesLeft() > 0 && PrimaryWrite.isTooFarAhead(Futures.cause(error))) {
            return register(view, command.withGeneration(OptionalLong.empty()), deadlineNanos, raise.next());
        }
        return Futures.cause(error) instanceof StaleGeneration stale && raise.retriesLeft() > 0
                ? register(view, raise.above(command, stale.current()), deadlineNanos, raise.next())
                : CompletableFuture.failedFuture(error);
    }

    /** Resolves a conflict in which some node has a newer generation than the primary had. */
    private CompletionStage<WriteResult> resolveConflict(
            ClusterView view,
            RegisterCommand command,
            PrimaryWrite.Result applied,
            WriteFanOut.Acks acks,
            long deadlineNanos,
            Raise raise) {
        InstanceId id = command.instance().id();
        String primaryId = applied.primary().id();
        return fetch(view, primaryId, primaryId, id, deadlineNanos).thenCompose(onPrimary -> {
            for (Change change : onPrimary) {
                if (change instanceof Change.RecordCopy record
                        && record.generation() >= acks.newest()
                        && contains(record, command)) {
                    // The primary has applied a later write on top of this one, and that write replicated first.
                    return CompletableFuture.completedFuture(new WriteResult(
                            record.generation(),
                            Duration.ofMillis(record.leaseMillis()),
                            Math.min(acks.homes(), view.homesWanted()),
                            view.homesWanted()));
                }
            }
            return fetch(view, acks.newer().orElseThrow(), primaryId, id, deadlineNanos)
                    .thenCompose(newer -> rollBack(view, applied.response(), newer, deadlineNanos))
                    .thenCompose(done -> raise.retriesLeft() > 0
                            ? register(view, raise.above(command, acks.newest()), deadlineNanos, raise.next())
                            : CompletableFuture.failedFuture(new StaleGeneration(
                                    "instance " + id + " is known up to generation " + acks.newest()
                                            + ", got generation "
                                            + applied.response().generation(),
                                    acks.newest())));
        });
    }

    /**
     * Fetches from a node the copy of an instance that the requester should store. The list is empty if the call fails.
     */
    private CompletionStage<List<Change>> fetch(
            ClusterView view, String node, String requester, InstanceId id, long deadlineNanos) {
        return context.peers()
                .get(node, view)
                .map(peer -> peer.copiesOf(requester, List.of(id), context.callDeadline(deadlineNanos))
                        .handle((copies, error) -> error == null ? copies.changes() : List.<Change>of()))
                .orElseGet(() -> CompletableFuture.completedFuture(List.of()));
    }

    private static boolean contains(Change.RecordCopy record, RegisterCommand command) {
        Set<String> entries = new HashSet<>(record.entries());
        return switch (command.mode()) {
            case ADD -> entries.containsAll(command.tags());
            case REMOVE -> command.tags().stream().noneMatch(entries::contains);
            case REPLACE -> false;
        };
    }

    /** Rolls back a rejected registration by sending the winning state to the nodes that accepted it. */
    private CompletionStage<Void> rollBack(
            ClusterView view, WriteResponse refused, List<Change> newer, long deadlineNanos) {
        Change.RecordCopy taken = refused.record().orElseThrow();
        Map<String, Change> changes = new LinkedHashMap<>();
        for (Change change : newer) {
            if (!(change instanceof Change.PostedCopy)) {
                changes.putAll(WriteFanOut.changesByNode(view, change, taken.entries()));
            }
        }
        return fanOut.send(view, changes, deadlineNanos).handle((done, error) -> null);
    }
}
