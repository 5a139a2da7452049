// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.replica;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.server.inference.InferencePeer;
import io.tagbahn.server.protocol.ApplyResponse;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.CheckResponse;
import io.tagbahn.server.protocol.CompareResponse;
import io.tagbahn.server.protocol.CopyPage;
import io.tagbahn.server.protocol.EntryList;
import io.tagbahn.server.protocol.LeaseTtlResponse;
import io.tagbahn.server.protocol.LookupResponse;
import io.tagbahn.server.protocol.RenewResponse;
import io.tagbahn.server.protocol.ReplicaStatus;
import io.tagbahn.server.protocol.ScanCursor;
import io.tagbahn.server.protocol.TokenPage;
import io.tagbahn.server.protocol.WriteRequest;
import io.tagbahn.server.protocol.WriteResponse;
import io.tagbahn.server.store.InstanceView;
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

    /** Draws on the accounts of callers that the node keeps: what is wanted of each, or less. */
    CompletionStage<List<Long>> draw(List<String> callers, List<Long> wanted, long deadlineNanos);

    /**
     * Tokens that the node knows, behind an id.
     *
     * @param digest of all that the asker knows
     */
    CompletionStage<TokenPage> tokens(String digest, String after, long deadlineNanos);

    /** Tells of tokens that are new or revoked; completes once the node has them for good. */
    CompletionStage<Void> tokensChanged(List<String> tokens, long deadlineNanos);

    /** Has the node check an instance once, as its own record of that says. */
    CompletionStage<CheckResponse> check(InstanceId id, long deadlineNanos);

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

    /** The same node, as to what tags mean. */
    InferencePeer meaning();
}
