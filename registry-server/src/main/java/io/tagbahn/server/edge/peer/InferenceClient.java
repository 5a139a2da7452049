// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import io.tagbahn.server.changes.ChangeLogs;
import io.tagbahn.server.inference.InferencePeer;
import io.tagbahn.server.protocol.LogPosition;
import io.tagbahn.server.protocol.LoggedChanges;
import io.tagbahn.server.protocol.MatchRequest;
import io.tagbahn.server.protocol.MatchResponse;
import io.tagbahn.server.protocol.OntologyHead;
import io.tagbahn.server.protocol.OntologyHeads;
import io.tagbahn.server.store.InstanceView;
import io.tagbahn.thrift.peer.Peer.changes_args;
import io.tagbahn.thrift.peer.Peer.changes_result;
import io.tagbahn.thrift.peer.Peer.match_args;
import io.tagbahn.thrift.peer.Peer.match_result;
import io.tagbahn.thrift.peer.Peer.ontologies_args;
import io.tagbahn.thrift.peer.Peer.ontologies_result;
import io.tagbahn.thrift.peer.Peer.ontologyChanged_args;
import io.tagbahn.thrift.peer.Peer.ontologyChanged_result;
import io.tagbahn.thrift.peer.Peer.ontologyPart_args;
import io.tagbahn.thrift.peer.Peer.ontologyPart_result;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** What tags mean to another node, over its connection. */
final class InferenceClient implements InferencePeer {

    private final PeerClient client;

    InferenceClient(PeerClient client) {
        this.client = client;
    }

    @Override
    public CompletionStage<MatchResponse<InstanceView>> match(MatchRequest question, long deadlineNanos) {
        return client.call(
                "match",
                deadlineNanos,
                from -> new match_args(from, WireMatch.toWire(question)),
                match_result::new,
                result -> WireMatch.fromWire(result.getSuccess(), PeerClient::peer));
    }

    @Override
    public CompletionStage<LoggedChanges> changes(
            ChangeLogs.Log log, Optional<LogPosition> since, int limit, Duration wait, long deadlineNanos) {
        return client.call(
                "changes",
                deadlineNanos,
                from -> {
                    changes_args arguments = new changes_args()
                            .setCaller(from)
                            .setTouches(log == ChangeLogs.Log.TOUCHES)
                            .setLimit(limit)
                            .setWaitMillis(wait.toMillis());
                    since.ifPresent(position -> arguments.setSince(WireLog.toWire(position)));
                    return arguments;
                },
                changes_result::new,
                result -> WireLog.fromWire(result.getSuccess()));
    }

    @Override
    public CompletionStage<OntologyHeads> ontologies(String digest, long deadlineNanos) {
        return client.call(
                "ontologies",
                deadlineNanos,
                from -> new ontologies_args(from, digest),
                ontologies_result::new,
                result -> WireOntologyHead.fromWire(result.getSuccess()));
    }

    @Override
    public CompletionStage<byte[]> ontologyPart(OntologyHead head, int offset, long deadlineNanos) {
        return client.call(
                "ontologyPart",
                deadlineNanos,
                from -> new ontologyPart_args(from, WireOntologyHead.toWire(head), offset),
                ontologyPart_result::new,
                ontologyPart_result::getSuccess);
    }

    @Override
    public CompletionStage<Boolean> ontologyChanged(String asker, OntologyHead head, long deadlineNanos) {
        return client.call(
                "ontologyChanged",
                deadlineNanos,
                from -> new ontologyChanged_args(from, WireOntologyHead.toWire(head)),
                ontologyChanged_result::new,
                ontologyChanged_result::isSuccess);
    }
}
