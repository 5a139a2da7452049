// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.server.cluster.table.TableRow;
import io.tagbahn.server.health.CheckKey;
import io.tagbahn.server.protocol.CheckStatus;
import io.tagbahn.thrift.peer.Peer;

/** Serves the methods of the {@code Peer} service that belong to features. {@link PeerEdge} has those of replication. */
final class FeatureEdge {

    private final PeerMethods methods;

    private FeatureEdge(PeerMethods methods) {
        this.methods = methods;
    }

    static void addTo(PeerMethods methods) {
        FeatureEdge edge = new FeatureEdge(methods);
        edge.addTables();
        edge.addSemantics();
        edge.addWatches();
        edge.addTokensAndQuotas();
        edge.addChecks();
    }

    private void addSemantics() {
        methods.add(
                "match",
                Peer.match_args::new,
                Peer.match_args::getCaller,
                Peer.match_result::new,
                Peer.match_result::setSuccess,
                (local, arguments, deadline) -> local.inference()
                        .match(WireMatch.fromWire(Namespace.DEFAULT, arguments.getQuestion()), deadline)
                        .thenApply(WireMatch::toWire));
        methods.add(
                "matchInNamespace",
                Peer.matchInNamespace_args::new,
                Peer.matchInNamespace_args::getCaller,
                Peer.matchInNamespace_result::new,
                Peer.matchInNamespace_result::setSuccess,
                (local, arguments, deadline) -> local.inference()
                        .match(WireMatch.fromWire(new Namespace(arguments.getNs()), arguments.getQuestion()), deadline)
                        .thenApply(WireMatch::toWire));
        methods.add(
                "ontologies",
                Peer.ontologies_args::new,
                Peer.ontologies_args::getCaller,
                Peer.ontologies_result::new,
                Peer.ontologies_result::setSuccess,
                (local, arguments, deadline) -> local.ontologies()
                        .ontologies(arguments.getDigest(), deadline)
                        .thenApply(WireOntologyHead::toWire));
        methods.add(
                "addConceptHistory",
                Peer.addConceptHistory_args::new,
                Peer.addConceptHistory_args::getCaller,
                Peer.addConceptHistory_result::new,
                (result, added) -> result.setSuccess(added),
                (local, arguments, deadline) -> local.ontologies().addHistory(arguments.getHistory(), deadline));
        methods.add(
                "ontologyPart",
                Peer.ontologyPart_args::new,
                Peer.ontologyPart_args::getCaller,
                Peer.ontologyPart_result::new,
                (result, bytes) -> result.setSuccess(bytes),
                (local, arguments, deadline) -> local.ontologies()
                        .ontologyPart(WireOntologyHead.fromWire(arguments.getHead()), arguments.getOffset(), deadline));
        methods.add(
                "ontologyChanged",
                Peer.ontologyChanged_args::new,
                Peer.ontologyChanged_args::getCaller,
                Peer.ontologyChanged_result::new,
                (result, active) -> result.setSuccess(active),
                (local, arguments, deadline) -> local.ontologies()
                        .ontologyChanged(
                                arguments.getCaller().getNode(),
                                WireOntologyHead.fromWire(arguments.getHead()),
                                deadline));
    }

    private void addWatches() {
        methods.add(
                "openWatches",
                Peer.openWatches_args::new,
                Peer.openWatches_args::getCaller,
                Peer.openWatches_result::new,
                Peer.openWatches_result::setSuccess,
                (local, arguments, deadline) ->
                        local.watches().openWatches(deadline).thenApply(WireWatches::toWire));
    }

    private void addTables() {
        methods.add(
                "tableRows",
                Peer.tableRows_args::new,
                Peer.tableRows_args::getCaller,
                Peer.tableRows_result::new,
                Peer.tableRows_result::setSuccess,
                (local, arguments, deadline) -> local.tables()
                        .tableRows(arguments.getTable(), arguments.getDigest(), arguments.getAfter(), deadline)
                        .thenApply(rows -> rows.stream().map(TableRow::line).toList()));
        methods.add(
                "storeTableRows",
                Peer.storeTableRows_args::new,
                Peer.storeTableRows_args::getCaller,
                Peer.storeTableRows_result::new,
                Peer.storeTableRows_result::setSuccess,
                (local, arguments, deadline) -> local.tables()
                        .storeTableRows(
                                arguments.getTable(),
                                arguments.getRows().stream()
                                        .map(TableRow::parse)
                                        .toList(),
                                deadline));
    }

    private void addTokensAndQuotas() {
        methods.add(
                "tokens",
                Peer.tokens_args::new,
                Peer.tokens_args::getCaller,
                Peer.tokens_result::new,
                Peer.tokens_result::setSuccess,
                (local, arguments, deadline) -> local.tokens()
                        .tokens(arguments.getDigest(), arguments.getAfter(), deadline)
                        .thenApply(WirePeer::toWire));
        methods.add(
                "tokenUses",
                Peer.tokenUses_args::new,
                Peer.tokenUses_args::getCaller,
                Peer.tokenUses_result::new,
                Peer.tokenUses_result::setSuccess,
                (local, arguments, deadline) ->
                        local.tokens().tokenUses(deadline).thenApply(WireTokenUses::toWire));
        methods.add(
                "tokensChanged",
                Peer.tokensChanged_args::new,
                Peer.tokensChanged_args::getCaller,
                Peer.tokensChanged_result::new,
                (result, done) -> {},
                (local, arguments, deadline) -> local.tokens().tokensChanged(arguments.getTokens(), deadline));
        methods.add(
                "draw",
                Peer.draw_args::new,
                Peer.draw_args::getCaller,
                Peer.draw_result::new,
                Peer.draw_result::setSuccess,
                (local, arguments, deadline) ->
                        local.quotas().draw(arguments.getNames(), arguments.getWanted(), deadline));
    }

    private void addChecks() {
        methods.add(
                "check",
                Peer.check_args::new,
                Peer.check_args::getCaller,
                Peer.check_result::new,
                Peer.check_result::setSuccess,
                (local, arguments, deadline) -> local.health()
                        .check(key(arguments.getInstanceId(), CheckKey.OWN), deadline)
                        .thenApply(WirePeer::toWire));
        methods.add(
                "checkNamed",
                Peer.checkNamed_args::new,
                Peer.checkNamed_args::getCaller,
                Peer.checkNamed_result::new,
                Peer.checkNamed_result::setSuccess,
                (local, arguments, deadline) -> local.health()
                        .check(key(arguments.getInstanceId(), arguments.getCheckId()), deadline)
                        .thenApply(WirePeer::toWire));
        methods.add(
                "reportCheck",
                Peer.reportCheck_args::new,
                Peer.reportCheck_args::getCaller,
                Peer.reportCheck_result::new,
                (result, accepted) -> result.setSuccess(accepted),
                (local, arguments, deadline) -> local.health()
                        .report(
                                key(arguments.getInstanceId(), arguments.getCheckId()),
                                CheckStatus.parse("status", arguments.getStatus()),
                                arguments.getOutput(),
                                deadline));
    }

    private static CheckKey key(String instanceId, String checkId) {
        return new CheckKey(new InstanceId(instanceId), checkId);
    }
}
