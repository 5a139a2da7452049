// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import io.tagbahn.model.InstanceId;
import io.tagbahn.rpc.RpcCall;
import io.tagbahn.rpc.RpcService;
import io.tagbahn.server.changes.ChangeLogs;
import io.tagbahn.server.edge.ThriftResults;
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
        RpcService.Builder service = RpcService.builder();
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

    private void addWrites(RpcService.Builder service) {
        service.method(
                "hello",
                Peer.hello_args::new,
                (arguments, call) -> ThriftResults.of(
                        new Peer.hello_result(),
                        () -> admitted(
                                        arguments.getCaller(),
                                        call,
                                        (local, deadline) -> local.replica().hello(deadline))
                                .thenApply(WirePeer::toWire),
                        Peer.hello_result::setSuccess));
        service.method(
                "decide",
                Peer.decide_args::new,
                (arguments, call) -> ThriftResults.of(
                        new Peer.decide_result(),
                        () -> admitted(arguments.getCaller(), call, (local, deadline) -> {
                            WriteRequest decision = WirePeer.fromWire(arguments.getDecision());
                            return local.replica()
                                    .decide(decision, deadline)
                                    .thenApply(decided -> WirePeer.toWire(decided, decision, arguments.isBrief()));
                        }),
                        Peer.decide_result::setSuccess));
        service.method(
                "apply",
                Peer.apply_args::new,
                (arguments, call) -> ThriftResults.of(
                        new Peer.apply_result(),
                        () -> admitted(
                                        arguments.getCaller(),
                                        call,
                                        (local, deadline) -> local.replica()
                                                .apply(WireChange.fromWire(arguments.getChanges()), deadline))
                                .thenApply(WirePeer::toWire),
                        Peer.apply_result::setSuccess));
        service.method(
                "renew",
                Peer.renew_args::new,
                (arguments, call) -> ThriftResults.of(
                        new Peer.renew_result(),
                        () -> admitted(
                                        arguments.getCaller(),
                                        call,
                                        (local, deadline) -> local.replica()
                                                .renew(WireLease.leases("leases", arguments.getLeases()), deadline))
                                .thenApply(WirePeer::toWire),
                        Peer.renew_result::setSuccess));
        service.method(
                "leases",
                Peer.leases_args::new,
                (arguments, call) -> ThriftResults.of(
                        new Peer.leases_result(),
                        () -> admitted(
                                        arguments.getCaller(),
                                        call,
                                        (local, deadline) -> local.replica()
                                                .leases(WireLease.leases("leases", arguments.getLeases()), deadline))
                                .thenApply(WirePeer::toWire),
                        Peer.leases_result::setSuccess));
    }

    private void addReads(RpcService.Builder service) {
        service.method(
                "draw",
                Peer.draw_args::new,
                (arguments, call) -> ThriftResults.of(
                        new Peer.draw_result(),
                        () -> admitted(
                                arguments.getCaller(),
                                call,
                                (local, deadline) ->
                                        local.quotas().draw(arguments.getNames(), arguments.getWanted(), deadline)),
                        Peer.draw_result::setSuccess));
        service.method(
                "lookup",
                Peer.lookup_args::new,
                (arguments, call) -> ThriftResults.of(
                        new Peer.lookup_result(),
                        () -> admitted(
                                        arguments.getCaller(),
                                        call,
                                        (local, deadline) -> local.replica().lookup(arguments.getEntries(), deadline))
                                .thenApply(looked -> WirePeer.toWire(
                                        looked, peer -> peer.form(ServicePeer.class, EncodedServicePeer::new))),
                        Peer.lookup_result::setSuccess));
        service.method(
                "entries",
                Peer.entries_args::new,
                (arguments, call) -> ThriftResults.of(
                        new Peer.entries_result(),
                        () -> admitted(
                                        arguments.getCaller(),
                                        call,
                                        (local, deadline) -> local.replica()
                                                .entries(
                                                        arguments.getPrefix(),
                                                        Optional.ofNullable(arguments.getAfter()),
                                                        arguments.getLimit(),
                                                        deadline))
                                .thenApply(WirePeer::toWire),
                        Peer.entries_result::setSuccess));
    }

    private void addTokens(RpcService.Builder service) {
        service.method(
                "tokens",
                Peer.tokens_args::new,
                (arguments, call) -> ThriftResults.of(
                        new Peer.tokens_result(),
                        () -> admitted(
                                        arguments.getCaller(),
                                        call,
                                        (local, deadline) -> local.tokens()
                                                .tokens(arguments.getDigest(), arguments.getAfter(), deadline))
                                .thenApply(WirePeer::toWire),
                        Peer.tokens_result::setSuccess));
        service.method(
                "tokensChanged",
                Peer.tokensChanged_args::new,
                (arguments, call) -> ThriftResults.of(
                        new Peer.tokensChanged_result(),
                        () -> admitted(
                                arguments.getCaller(),
                                call,
                                (local, deadline) -> local.tokens().tokensChanged(arguments.getTokens(), deadline)),
                        (result, done) -> {}));
    }

    private void addChecks(RpcService.Builder service) {
        service.method(
                "check",
                Peer.check_args::new,
                (arguments, call) -> ThriftResults.of(
                        new Peer.check_result(),
                        () -> admitted(
                                        arguments.getCaller(),
                                        call,
                                        (local, deadline) -> local.health()
                                                .check(new InstanceId(arguments.getInstanceId()), deadline))
                                .thenApply(WirePeer::toWire),
                        Peer.check_result::setSuccess));
    }

    private void addRepair(RpcService.Builder service) {
        service.method(
                "registrations",
                Peer.registrations_args::new,
                (arguments, call) -> ThriftResults.of(
                        new Peer.registrations_result(),
                        () -> admitted(
                                        arguments.getCaller(),
                                        call,
                                        (local, deadline) -> local.replica()
                                                .registrations(
                                                        WirePeer.fromWire(arguments.getPlace()),
                                                        Set.copyOf(arguments.getAmong()),
                                                        arguments.getLimit(),
                                                        deadline))
                                .thenApply(WirePeer::toWire),
                        Peer.registrations_result::setSuccess));
        service.method(
                "copies",
                Peer.copies_args::new,
                (arguments, call) -> ThriftResults.of(
                        new Peer.copies_result(),
                        () -> admitted(
                                        arguments.getCaller(),
                                        call,
                                        (local, deadline) -> local.replica()
                                                .copies(
                                                        arguments.getCaller().getNode(),
                                                        WirePeer.fromWire(arguments.getPlace()),
                                                        deadline))
                                .thenApply(WirePeer::toWire),
                        Peer.copies_result::setSuccess));
        service.method(
                "copiesOf",
                Peer.copiesOf_args::new,
                (arguments, call) -> ThriftResults.of(
                        new Peer.copiesOf_result(),
                        () -> admitted(
                                        arguments.getCaller(),
                                        call,
                                        (local, deadline) -> local.replica()
                                                .copiesOf(
                                                        arguments.getNode(), ids(arguments.getInstanceIds()), deadline))
                                .thenApply(WirePeer::toWire),
                        Peer.copiesOf_result::setSuccess));
        service.method(
                "compare",
                Peer.compare_args::new,
                (arguments, call) -> ThriftResults.of(
                        new Peer.compare_result(),
                        () -> admitted(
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
                                .thenApply(WirePeer::toWire),
                        Peer.compare_result::setSuccess));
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

    private void addMeaning(RpcService.Builder service) {
        service.method(
                "changes",
                Peer.changes_args::new,
                (arguments, call) -> ThriftResults.of(
                        new Peer.changes_result(),
                        () -> admitted(
                                        arguments.getCaller(),
                                        call,
                                        (local, deadline) -> changes(local, arguments, deadline))
                                .thenApply(WireLog::toWire),
                        Peer.changes_result::setSuccess));
        service.method(
                "match",
                Peer.match_args::new,
                (arguments, call) -> ThriftResults.of(
                        new Peer.match_result(),
                        () -> admitted(
                                        arguments.getCaller(),
                                        call,
                                        (local, deadline) -> local.inference()
                                                .match(WireMatch.fromWire(arguments.getQuestion()), deadline))
                                .thenApply(matched -> WireMatch.toWire(
                                        matched, peer -> peer.form(ServicePeer.class, EncodedServicePeer::new))),
                        Peer.match_result::setSuccess));
        service.method(
                "ontologies",
                Peer.ontologies_args::new,
                (arguments, call) -> ThriftResults.of(
                        new Peer.ontologies_result(),
                        () -> admitted(
                                        arguments.getCaller(),
                                        call,
                                        (local, deadline) ->
                                                local.ontologies().ontologies(arguments.getDigest(), deadline))
                                .thenApply(WireOntologyHead::toWire),
                        Peer.ontologies_result::setSuccess));
        service.method(
                "ontologyPart",
                Peer.ontologyPart_args::new,
                (arguments, call) -> ThriftResults.of(
                        new Peer.ontologyPart_result(),
                        () -> admitted(
                                arguments.getCaller(),
                                call,
                                (local, deadline) -> local.ontologies()
                                        .ontologyPart(
                                                WireOntologyHead.fromWire(arguments.getHead()),
                                                arguments.getOffset(),
                                                deadline)),
                        (result, bytes) -> result.setSuccess(bytes)));
        service.method(
                "ontologyChanged",
                Peer.ontologyChanged_args::new,
                (arguments, call) -> ThriftResults.of(
                        new Peer.ontologyChanged_result(),
                        () -> admitted(
                                arguments.getCaller(),
                                call,
                                (local, deadline) -> local.ontologies()
                                        .ontologyChanged(
                                                arguments.getCaller().getNode(),
                                                WireOntologyHead.fromWire(arguments.getHead()),
                                                deadline)),
                        (result, has) -> result.setSuccess(has)));
    }

    private static List<InstanceId> ids(List<String> texts) {
        return texts.stream().map(InstanceId::new).toList();
    }
}
