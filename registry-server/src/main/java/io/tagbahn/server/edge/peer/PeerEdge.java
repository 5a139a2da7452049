// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import io.tagbahn.model.InstanceId;
import io.tagbahn.rpc.RpcCall;
import io.tagbahn.rpc.RpcService;
import io.tagbahn.server.changes.ChangeLogs;
import io.tagbahn.server.edge.ThriftMethods;
import io.tagbahn.server.protocol.LoggedChanges;
import io.tagbahn.server.protocol.WriteRequest;
import io.tagbahn.thrift.ServicePeer;
import io.tagbahn.thrift.peer.Caller;
import io.tagbahn.thrift.peer.Peer;
import io.tagbahn.wire.EncodedServicePeer;
import io.tagbahn.wire.WireLease;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The methods by which other nodes reach this one's replica.
 *
 * <p>Nothing here knows any other node, so that a call can't be forwarded.
 */
public final class PeerEdge {

    private static final long CHANGES_WAIT_MILLIS_MAX = 60_000;
    /** Changes in one answer, which has to fit into a message. */
    private static final int CHANGES_MAX = 10_000;

    private final Supplier<LocalPeers> roles;
    private final PeerCaller here;
    private final LongSupplier ticker;

    private PeerEdge(Supplier<LocalPeers> roles, PeerCaller here, LongSupplier ticker) {
        this.roles = roles;
        this.here = here;
        this.ticker = ticker;
    }

    /**
     * The service of a node.
     *
     * @param roles what it holds; throws {@link io.tagbahn.model.NotReady} until there is something
     * @param cluster its name; calls from others are refused
     */
    public static RpcService serviceOf(Supplier<LocalPeers> roles, String cluster, String id, LongSupplier ticker) {
        PeerEdge edge = new PeerEdge(roles, new PeerCaller(cluster, id), ticker);
        ThriftMethods service = new ThriftMethods();
        edge.addWrites(service);
        edge.addReads(service);
        edge.addTokens(service);
        edge.addChecks(service);
        edge.addRepair(service);
        edge.addMeaning(service);
        return service.build();
    }

    private interface Question<V> {
        CompletionStage<V> ask(LocalPeers local, long deadlineNanos);
    }

    private <V> CompletionStage<V> admitted(Caller caller, RpcCall call, Question<V> question) {
        here.check(caller, call);
        return question.ask(roles.get(), PeerCaller.deadlineNanos(caller, ticker));
    }

    private void addWrites(ThriftMethods service) {
        service.method(
                "hello",
                Peer.hello_args::new,
                Peer.hello_result::new,
                Peer.hello_result::setSuccess,
                (arguments, call) -> admitted(
                                arguments.getCaller(),
                                call,
                                (local, deadline) -> local.replica().hello(deadline))
                        .thenApply(WirePeer::toWire));
        service.method(
                "decide",
                Peer.decide_args::new,
                Peer.decide_result::new,
                Peer.decide_result::setSuccess,
                (arguments, call) -> admitted(arguments.getCaller(), call, (local, deadline) -> {
                    WriteRequest decision = WirePeer.fromWire(arguments.getDecision());
                    return local.replica()
                            .decide(decision, deadline)
                            .thenApply(decided -> WirePeer.toWire(decided, decision, arguments.isBrief()));
                }));
        service.method(
                "apply",
                Peer.apply_args::new,
                Peer.apply_result::new,
                Peer.apply_result::setSuccess,
                (arguments, call) -> admitted(
                                arguments.getCaller(),
                                call,
                                (local, deadline) ->
                                        local.replica().apply(WireChange.fromWire(arguments.getChanges()), deadline))
                        .thenApply(WirePeer::toWire));
        service.method(
                "renew",
                Peer.renew_args::new,
                Peer.renew_result::new,
                Peer.renew_result::setSuccess,
                (arguments, call) -> admitted(
                                arguments.getCaller(),
                                call,
                                (local, deadline) -> local.replica()
                                        .renew(WireLease.leases("leases", arguments.getLeases()), deadline))
                        .thenApply(WirePeer::toWire));
        service.method(
                "leases",
                Peer.leases_args::new,
                Peer.leases_result::new,
                Peer.leases_result::setSuccess,
                (arguments, call) -> admitted(
                                arguments.getCaller(),
                                call,
                                (local, deadline) -> local.replica()
                                        .leases(WireLease.leases("leases", arguments.getLeases()), deadline))
                        .thenApply(WirePeer::toWire));
    }

    private void addReads(ThriftMethods service) {
        service.method(
                "draw",
                Peer.draw_args::new,
                Peer.draw_result::new,
                Peer.draw_result::setSuccess,
                (arguments, call) -> admitted(
                        arguments.getCaller(),
                        call,
                        (local, deadline) ->
                                local.quotas().draw(arguments.getNames(), arguments.getWanted(), deadline)));
        service.method(
                "lookup",
                Peer.lookup_args::new,
                Peer.lookup_result::new,
                Peer.lookup_result::setSuccess,
                (arguments, call) -> admitted(
                                arguments.getCaller(),
                                call,
                                (local, deadline) -> local.replica().lookup(arguments.getEntries(), deadline))
                        .thenApply(looked -> WirePeer.toWire(
                                looked, peer -> peer.form(ServicePeer.class, EncodedServicePeer::new))));
        service.method(
                "entries",
                Peer.entries_args::new,
                Peer.entries_result::new,
                Peer.entries_result::setSuccess,
                (arguments, call) -> admitted(
                                arguments.getCaller(),
                                call,
                                (local, deadline) -> local.replica()
                                        .entries(
                                                arguments.getPrefix(),
                                                Optional.ofNullable(arguments.getAfter()),
                                                arguments.getLimit(),
                                                deadline))
                        .thenApply(WirePeer::toWire));
    }

    private void addTokens(ThriftMethods service) {
        service.method(
                "tokens",
                Peer.tokens_args::new,
                Peer.tokens_result::new,
                Peer.tokens_result::setSuccess,
                (arguments, call) -> admitted(
                                arguments.getCaller(),
                                call,
                                (local, deadline) ->
                                        local.tokens().tokens(arguments.getDigest(), arguments.getAfter(), deadline))
                        .thenApply(WirePeer::toWire));
        service.method(
                "tokensChanged",
                Peer.tokensChanged_args::new,
                Peer.tokensChanged_result::new,
                (arguments, call) -> admitted(
                        arguments.getCaller(),
                        call,
                        (local, deadline) -> local.tokens().tokensChanged(arguments.getTokens(), deadline)));
    }

    private void addChecks(ThriftMethods service) {
        service.method(
                "check",
                Peer.check_args::new,
                Peer.check_result::new,
                Peer.check_result::setSuccess,
                (arguments, call) -> admitted(
                                arguments.getCaller(),
                                call,
                                (local, deadline) ->
                                        local.health().check(new InstanceId(arguments.getInstanceId()), deadline))
                        .thenApply(WirePeer::toWire));
    }

    private void addRepair(ThriftMethods service) {
        service.method(
                "registrations",
                Peer.registrations_args::new,
                Peer.registrations_result::new,
                Peer.registrations_result::setSuccess,
                (arguments, call) -> admitted(
                                arguments.getCaller(),
                                call,
                                (local, deadline) -> local.replica()
                                        .registrations(
                                                WirePeer.fromWire(arguments.getPlace()),
                                                Set.copyOf(arguments.getAmong()),
                                                arguments.getLimit(),
                                                deadline))
                        .thenApply(WirePeer::toWire));
        service.method(
                "copies",
                Peer.copies_args::new,
                Peer.copies_result::new,
                Peer.copies_result::setSuccess,
                (arguments, call) -> admitted(
                                arguments.getCaller(),
                                call,
                                (local, deadline) -> local.replica()
                                        .copies(
                                                arguments.getCaller().getNode(),
                                                WirePeer.fromWire(arguments.getPlace()),
                                                deadline))
                        .thenApply(WirePeer::toWire));
        service.method(
                "copiesOf",
                Peer.copiesOf_args::new,
                Peer.copiesOf_result::new,
                Peer.copiesOf_result::setSuccess,
                (arguments, call) -> admitted(
                                arguments.getCaller(),
                                call,
                                (local, deadline) -> local.replica()
                                        .copiesOf(arguments.getNode(), ids(arguments.getInstanceIds()), deadline))
                        .thenApply(WirePeer::toWire));
        service.method(
                "compare",
                Peer.compare_args::new,
                Peer.compare_result::new,
                Peer.compare_result::setSuccess,
                (arguments, call) -> admitted(
                                arguments.getCaller(),
                                call,
                                (local, deadline) -> local.replica()
                                        .compare(
                                                arguments.getCaller().getNode(),
                                                arguments.getRank(),
                                                arguments.getBuckets().stream()
                                                        .mapToLong(Long::longValue)
                                                        .toArray(),
                                                deadline))
                        .thenApply(WirePeer::toWire));
    }

    private static CompletionStage<LoggedChanges> changes(
            LocalPeers local, Peer.changes_args arguments, long deadlineNanos) {
        long waitMillis = Math.max(0, Math.min(CHANGES_WAIT_MILLIS_MAX, arguments.getWaitMillis()));
        return local.replica()
                .changes(
                        arguments.isTouches() ? ChangeLogs.Log.TOUCHES : ChangeLogs.Log.ENTRIES,
                        Optional.ofNullable(arguments.getSince()).map(WireLog::fromWire),
                        Math.max(0, Math.min(CHANGES_MAX, arguments.getLimit())),
                        Duration.ofMillis(waitMillis),
                        deadlineNanos);
    }

    private void addMeaning(ThriftMethods service) {
        service.method(
                "changes",
                Peer.changes_args::new,
                Peer.changes_result::new,
                Peer.changes_result::setSuccess,
                (arguments, call) -> admitted(
                                arguments.getCaller(), call, (local, deadline) -> changes(local, arguments, deadline))
                        .thenApply(WireLog::toWire));
        service.method(
                "match",
                Peer.match_args::new,
                Peer.match_result::new,
                Peer.match_result::setSuccess,
                (arguments, call) -> admitted(
                                arguments.getCaller(),
                                call,
                                (local, deadline) ->
                                        local.inference().match(WireMatch.fromWire(arguments.getQuestion()), deadline))
                        .thenApply(matched -> WireMatch.toWire(
                                matched, peer -> peer.form(ServicePeer.class, EncodedServicePeer::new))));
        service.method(
                "ontologies",
                Peer.ontologies_args::new,
                Peer.ontologies_result::new,
                Peer.ontologies_result::setSuccess,
                (arguments, call) -> admitted(
                                arguments.getCaller(),
                                call,
                                (local, deadline) -> local.ontologies().ontologies(arguments.getDigest(), deadline))
                        .thenApply(WireOntologyHead::toWire));
        service.method(
                "ontologyPart",
                Peer.ontologyPart_args::new,
                Peer.ontologyPart_result::new,
                (result, bytes) -> result.setSuccess(bytes),
                (arguments, call) -> admitted(
                        arguments.getCaller(),
                        call,
                        (local, deadline) -> local.ontologies()
                                .ontologyPart(
                                        WireOntologyHead.fromWire(arguments.getHead()),
                                        arguments.getOffset(),
                                        deadline)));
        service.method(
                "ontologyChanged",
                Peer.ontologyChanged_args::new,
                Peer.ontologyChanged_result::new,
                (result, has) -> result.setSuccess(has),
                (arguments, call) -> admitted(
                        arguments.getCaller(),
                        call,
                        (local, deadline) -> local.ontologies()
                                .ontologyChanged(
                                        arguments.getCaller().getNode(),
                                        WireOntologyHead.fromWire(arguments.getHead()),
                                        deadline)));
    }

    private static List<InstanceId> ids(List<String> texts) {
        return texts.stream().map(InstanceId::new).toList();
    }
}
