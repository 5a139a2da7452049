// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.replica;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.server.changes.ChangeLogs;
import io.tagbahn.server.protocol.ApplyResponse;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.CompareResponse;
import io.tagbahn.server.protocol.CopyPage;
import io.tagbahn.server.protocol.EntryList;
import io.tagbahn.server.protocol.LeaseTtlResponse;
import io.tagbahn.server.protocol.LogPosition;
import io.tagbahn.server.protocol.LoggedChanges;
import io.tagbahn.server.protocol.LookupResponse;
import io.tagbahn.server.protocol.RenewResponse;
import io.tagbahn.server.protocol.ReplicaStatus;
import io.tagbahn.server.protocol.ScanCursor;
import io.tagbahn.server.protocol.WriteRequest;
import io.tagbahn.server.protocol.WriteResponse;
import io.tagbahn.server.store.InstanceView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * A node of the cluster, this one or another, as the place where data is.
 *
 * <p>It answers from what it holds and asks nobody. Stages fail with a
 * {@link io.tagbahn.model.RegistryException}, by the deadline at the latest: {@link io.tagbahn.model.Unreachable} where
 * the call was certainly not sent, {@link io.tagbahn.model.OutcomeUnknown} where it may have been. They complete on any
 * thread, which what follows must not block.
 */
public interface Replica {

    String id();

    /** Whether it has failed to answer lately, so that calls to it are better not waited for. */
    boolean isStalled();

    CompletionStage<ReplicaStatus> hello(long deadlineNanos);

    /** Decides as a home of the instance, and changes what is held here; the others have to be told by the caller. */
    CompletionStage<WriteResponse> decide(WriteRequest decision, long deadlineNanos);

    /** Takes in changes, each by itself. */
    CompletionStage<ApplyResponse> apply(List<Change> changes, long deadlineNanos);

    CompletionStage<RenewResponse> renew(List<LeaseRef> leases, long deadlineNanos);

    /** What is left of leases that are about to be ended elsewhere. */
    CompletionStage<LeaseTtlResponse> leases(List<LeaseRef> leases, long deadlineNanos);

    CompletionStage<LookupResponse<InstanceView>> lookup(List<String> entries, long deadlineNanos);

    /** Entries in order, behind one of them, at most so many; those alone that the node holds for being their owner. */
    CompletionStage<EntryList> entries(String prefix, Optional<String> after, int limit, long deadlineNanos);

    /**
     * Records in the order of their buckets and ids, a page at a time: those of which the node is the first home among
     * these nodes.
     */
    CompletionStage<CopyPage> registrations(ScanCursor place, Set<String> among, int limit, long deadlineNanos);

    /** What a node should hold, as far as it is held here, a page at a time. */
    CompletionStage<CopyPage> copies(String asker, ScanCursor place, long deadlineNanos);

    /** What some node should hold of these instances, as far as it is held here. */
    CompletionStage<CopyPage> copiesOf(String node, List<InstanceId> ids, long deadlineNanos);

    /** Where what is held here of instances differs from what should be: of those whose home of this rank asks. */
    CompletionStage<CompareResponse> compare(String asker, int rank, long[] buckets, long deadlineNanos);

    /**
     * Reads the node's change log from a position. If there are no changes yet, waits for some (a long poll).
     *
     * @param since if empty, returns only the log's current position
     * @param limit maximum number of changes
     */
    CompletionStage<LoggedChanges> changes(
            ChangeLogs.Log log, Optional<LogPosition> since, int limit, Duration wait, long deadlineNanos);
}
