// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.wire;

import io.tagbahn.model.Freshness;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.MatchMode;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.Rank;
import io.tagbahn.model.RankedInstance;
import io.tagbahn.model.TermMatch;
import io.tagbahn.model.Where;
import io.tagbahn.thrift.RankedPeer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import org.jspecify.annotations.Nullable;

/** Maps queries over several terms, and their results, to and from their Thrift types. */
public final class WireQuery {

    private WireQuery() {}

    public static io.tagbahn.thrift.InstanceQuery toWire(InstanceQuery query) {
        io.tagbahn.thrift.InstanceQuery wire = new io.tagbahn.thrift.InstanceQuery()
                .setAllOf(query.all())
                .setAnyOf(query.any())
                .setNoneOf(query.not())
                .setPrefer(query.prefer())
                .setWhere(query.where().conditions())
                .setSubstitutes(query.substitutes())
                .setExplain(query.explain())
                .setLimit(query.limit());
        if (query.hasModeOrRank()) {
            wire.setMode(WireSemantics.toWire(query.mode()))
                    .setRank(io.tagbahn.thrift.Rank.valueOf(query.rank().name()));
        }
        query.near().ifPresent(place -> wire.setNear(WireInstance.toWire(place)));
        return wire;
    }

    /** @throws InvalidArgument if the query is invalid */
    public static InstanceQuery fromWire(io.tagbahn.thrift.InstanceQuery wire) {
        return new InstanceQuery(
                orEmpty(wire.getAllOf()),
                orEmpty(wire.getAnyOf()),
                orEmpty(wire.getNoneOf()),
                orEmpty(wire.getPrefer()),
                wire.isSetWhere() ? new Where(wire.getWhere()) : Where.NONE,
                wire.isSubstitutes(),
                wire.isExplain(),
                wire.isSetLimit() ? wire.getLimit() : InstanceQuery.LIMIT_DEFAULT,
                Optional.ofNullable(wire.getNear()).map(WireInstance::fromWire),
                wire.isSetMode() ? WireSemantics.fromWire(wire.getMode()) : MatchMode.SPECIALISE,
                wire.isSetRank() ? Rank.valueOf(wire.getRank().name()) : Rank.DEFAULT);
    }

    public static io.tagbahn.thrift.QueryResult toWire(QueryResult result) {
        io.tagbahn.thrift.QueryResult wire = new io.tagbahn.thrift.QueryResult(
                result.instances().stream().map(WireQuery::toWire).toList(), result.total(), result.ontologyVersion());
        wire.setSupportsModeAndRank(true);
        if (result.degraded()) {
            wire.setDegraded(true).setDegradedReason(WireDiscovery.toWire(result.degradedReason()));
        }
        return result.diagnostics().isEmpty()
                ? wire
                : wire.setDiagnostics(result.diagnostics())
                        .setTermWarnings(WireDiagnostics.termWarnings(result.diagnostics()));
    }

    public static QueryResult fromWire(io.tagbahn.thrift.QueryResult wire) {
        return new QueryResult(
                wire.getInstances().stream().map(WireQuery::fromWire).toList(),
                wire.getTotal(),
                wire.getOntologyVersion(),
                WireDiagnostics.fromWire(wire.getDiagnostics(), wire.getTermWarnings()),
                WireDiscovery.fromWire(wire.isDegraded(), wire.getDegradedReason()),
                Freshness.NOW);
    }

    private static RankedPeer toWire(RankedInstance ranked) {
        RankedPeer wire = new RankedPeer(
                WireInstance.toPeer(ranked.instance()),
                ranked.matches().stream().map(WireQuery::toWire).toList(),
                ranked.preferred(),
                ranked.substitute());
        ranked.score().ifPresent(wire::setScore);
        return wire;
    }

    private static RankedInstance fromWire(RankedPeer wire) {
        return new RankedInstance(
                WireInstance.fromPeers(List.of(wire.getPeer())).get(0),
                wire.getMatches().stream().map(WireQuery::fromWire).toList(),
                wire.getPreferred(),
                wire.isSetScore() ? OptionalDouble.of(wire.getScore()) : OptionalDouble.empty());
    }

    private static io.tagbahn.thrift.TermMatch toWire(TermMatch match) {
        io.tagbahn.thrift.TermMatch wire = new io.tagbahn.thrift.TermMatch(
                match.term(), match.tag(), WireSemantics.toWire(match.degree()), match.distance());
        match.ancestor().ifPresent(wire::setAncestor);
        match.share().ifPresent(wire::setShare);
        return match.explanation().isEmpty() ? wire : wire.setExplanation(match.explanation());
    }

    private static TermMatch fromWire(io.tagbahn.thrift.TermMatch wire) {
        return new TermMatch(
                wire.getTerm(),
                wire.getTag(),
                WireSemantics.fromWire(wire.getDegree()),
                wire.getDistance(),
                orEmpty(wire.getExplanation()),
                Optional.ofNullable(wire.getAncestor()),
                wire.isSetShare() ? OptionalDouble.of(wire.getShare()) : OptionalDouble.empty());
    }

    private static List<String> orEmpty(@Nullable List<String> texts) {
        return texts == null ? List.of() : texts;
    }
}
