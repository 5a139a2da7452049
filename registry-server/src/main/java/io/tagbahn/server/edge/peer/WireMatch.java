// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Match;
import io.tagbahn.model.Namespace;
import io.tagbahn.server.edge.WireQueries;
import io.tagbahn.server.protocol.MatchRequest;
import io.tagbahn.server.protocol.MatchResponse;
import io.tagbahn.server.protocol.OntologyVersion;
import io.tagbahn.server.store.InstanceView;
import io.tagbahn.thrift.peer.TagMatch;
import io.tagbahn.wire.WireDiagnostics;
import io.tagbahn.wire.WireSemantics;
import java.util.ArrayList;
import java.util.List;

/** Maps semantic match requests and responses between nodes to and from their Thrift types. */
final class WireMatch {

    /** Every release takes a version with this suffix for another set of ontologies. */
    private static final String OUTDATED = "-outdated";

    private WireMatch() {}

    static String toWire(OntologyVersion version) {
        return version.isCurrent() ? version.closure() : version.closure() + OUTDATED;
    }

    static OntologyVersion ontologyVersion(String wire) {
        return wire.endsWith(OUTDATED)
                ? new OntologyVersion(wire.substring(0, wire.length() - OUTDATED.length()), false)
                : new OntologyVersion(wire, true);
    }

    static io.tagbahn.thrift.peer.MatchQuestion toWire(MatchRequest request) {
        return new io.tagbahn.thrift.peer.MatchQuestion(WireQueries.toWire(request.query()), request.ontologyVersion());
    }

    static MatchRequest fromWire(Namespace namespace, io.tagbahn.thrift.peer.MatchQuestion wire) {
        return new MatchRequest(namespace, WireQueries.fromWire(wire.getQuery()), wire.getOntologyVersion(), false);
    }

    static io.tagbahn.thrift.peer.Matched toWire(MatchResponse<InstanceView> response) {
        WireViews views = new WireViews();
        List<TagMatch> matches = new ArrayList<>(response.found().size());
        for (MatchResponse.Found<InstanceView> found : response.found()) {
            Match match = found.match();
            matches.add(new TagMatch(
                    match.tag(),
                    WireSemantics.toWire(match.degree()),
                    match.distance(),
                    match.explanation(),
                    views.add(found.peers()),
                    found.complete()));
        }
        return new io.tagbahn.thrift.peer.Matched(
                        WirePeer.toWire(response.node()),
                        toWire(response.ontologyVersion()),
                        views.peers(),
                        matches,
                        response.diagnostics(),
                        response.nearMisses())
                .setTermWarnings(WireDiagnostics.termWarnings(response.diagnostics()))
                .setFingerprints(views.fingerprints())
                .setRetagged(WireViews.toWire(response.retagged()))
                .setDrops(WireViews.details(response.retagged()));
    }

    /** @throws InvalidArgument if an index is outside the list of instances, or a distance is negative */
    static MatchResponse<InstanceView> fromWire(io.tagbahn.thrift.peer.Matched wire) {
        List<InstanceView> views = WireViews.fromWire(wire.getPeers(), wire.bufferForFingerprints());
        List<MatchResponse.Found<InstanceView>> found = new ArrayList<>(wire.getMatchesSize());
        for (TagMatch match : wire.getMatches()) {
            if (match.getDistance() < 0) {
                throw new InvalidArgument("distance", "must be at least 0, got " + match.getDistance());
            }
            found.add(new MatchResponse.Found<>(
                    new Match(
                            match.getTag(),
                            WireSemantics.fromWire(match.getDegree()),
                            match.getDistance(),
                            match.getExplanation()),
                    WireViews.select(views, match.getPlaces()),
                    match.isWhole()));
        }
        return new MatchResponse<>(
                WirePeer.fromWire(wire.getNode()),
                ontologyVersion(wire.getOntologyVersion()),
                found,
                WireDiagnostics.fromWire(wire.getDiagnostics(), wire.getTermWarnings()),
                wire.getNearMisses(),
                WireViews.retagged(wire.getRetagged(), wire.getDrops()));
    }
}
