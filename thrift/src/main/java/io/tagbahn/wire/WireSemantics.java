// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.wire;

import io.tagbahn.model.Degree;
import io.tagbahn.model.Locality;
import io.tagbahn.model.Match;
import io.tagbahn.model.MatchMode;
import io.tagbahn.thrift.SemanticMatch;
import io.tagbahn.thrift.SemanticQuery;
import io.tagbahn.thrift.ServicePeer;
import java.util.List;
import java.util.Optional;

/** Maps the modes, degrees and matches of semantic queries to and from their Thrift types. */
public final class WireSemantics {

    private WireSemantics() {}

    /** Returns the locality by which the query sorts instances, if any. */
    public static Optional<Locality> near(SemanticQuery wire) {
        return wire.isSetNear() ? Optional.of(WireInstance.fromWire(wire.getNear())) : Optional.empty();
    }

    public static io.tagbahn.thrift.MatchMode toWire(MatchMode mode) {
        return switch (mode) {
            case SPECIALISE -> io.tagbahn.thrift.MatchMode.SPECIALISE;
            case COVER -> io.tagbahn.thrift.MatchMode.COVER;
            case ANY -> io.tagbahn.thrift.MatchMode.ANY;
        };
    }

    public static MatchMode fromWire(io.tagbahn.thrift.MatchMode wire) {
        return switch (wire) {
            case SPECIALISE -> MatchMode.SPECIALISE;
            case COVER -> MatchMode.COVER;
            case ANY -> MatchMode.ANY;
        };
    }

    public static io.tagbahn.thrift.Degree toWire(Degree degree) {
        return switch (degree) {
            case EXACT -> io.tagbahn.thrift.Degree.EXACT;
            case SPECIALISES -> io.tagbahn.thrift.Degree.SPECIALISES;
            case GENERALISES -> io.tagbahn.thrift.Degree.GENERALISES;
            case OVERLAP -> io.tagbahn.thrift.Degree.OVERLAP;
        };
    }

    public static Degree fromWire(io.tagbahn.thrift.Degree wire) {
        return switch (wire) {
            case EXACT -> Degree.EXACT;
            case SPECIALISES -> Degree.SPECIALISES;
            case GENERALISES -> Degree.GENERALISES;
            case OVERLAP -> Degree.OVERLAP;
        };
    }

    /** @param explained whether an explanation was requested */
    public static SemanticMatch toWire(Match match, List<ServicePeer> peers, boolean explained) {
        SemanticMatch wire = new SemanticMatch(match.tag(), toWire(match.degree()), match.distance(), peers);
        return explained ? wire.setExplanation(match.explanation()) : wire;
    }

    public static Match fromWire(SemanticMatch wire) {
        return new Match(
                wire.getTag(),
                fromWire(wire.getDegree()),
                wire.getDistance(),
                wire.isSetExplanation() ? wire.getExplanation() : List.of());
    }
}
