// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.MatchMode;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPattern;
import io.tagbahn.semantics.Lookup;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.description.ReportedPatterns;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import io.tagbahn.thrift.ExplainQuery;
import io.tagbahn.thrift.ExplainTarget;
import io.tagbahn.thrift.ReportSelectionQuery;
import io.tagbahn.thrift.ReportedSelection;
import io.tagbahn.thrift.SemanticQuery;
import io.tagbahn.wire.WireQuery;
import io.tagbahn.wire.WireSemantics;
import java.util.List;
import java.util.Optional;

/**
 * Maps queries by concept, reports of selections and requests for explanations to their Thrift types. The module
 * {@code thrift} does not know these types, so a node has its own side in {@code WireQueries}.
 */
public final class ThriftQueries {

    private ThriftQueries() {}

    static SemanticQuery toWire(MatchQuery query) {
        return new SemanticQuery(query.pattern().spelling())
                .setMode(WireSemantics.toWire(query.mode()))
                .setExplain(query.explain())
                .setLimit(query.limit())
                .setSubjects(query.subjects());
    }

    /** @throws InvalidArgument if the pattern is invalid or the limit is out of range */
    public static MatchQuery fromWire(SemanticQuery wire) {
        return new MatchQuery(
                TagPattern.parseQuery(wire.getPattern()),
                wire.isSetMode() ? WireSemantics.fromWire(wire.getMode()) : MatchMode.SPECIALISE,
                wire.isSetSubjects() && wire.isSubjects(),
                wire.isSetExplain() && wire.isExplain(),
                wire.isSetLimit() ? wire.getLimit() : MatchQuery.LIMIT_DEFAULT);
    }

    static ReportSelectionQuery toWire(SelectionReport.Delivery delivery) {
        List<String> services =
                delivery.services().stream().map(ServiceName::value).toList();
        ReportSelectionQuery wire = new ReportSelectionQuery(toWire(delivery.report()), services);
        delivery.atMillis().ifPresent(wire::setAtMillis);
        return wire.setIdleMillis(delivery.idle().toMillis());
    }

    private static ReportedSelection toWire(SelectionReport report) {
        SelectionReport.Question question = report.question();
        ReportedSelection wire = new ReportedSelection(
                        question.id(),
                        question.valuesId(),
                        question.text(),
                        question.values(),
                        report.tags(),
                        report.terms(),
                        report.judged().words())
                .setSemantic(question.concept().map(ThriftQueries::toWire).orElse(null));
        ReportedPatterns patterns = report.patterns();
        return patterns.equals(ReportedPatterns.UNKNOWN)
                ? wire
                : wire.setPatterns(patterns.alternatives()).setPatternsComplete(patterns.isComplete());
    }

    static ExplainQuery toWire(Lookup lookup, Optional<ServiceName> service) {
        ExplainQuery wire = new ExplainQuery(toWire(lookup));
        service.ifPresent(name -> wire.setWhy(name.value()));
        return wire;
    }

    private static ExplainTarget toWire(Lookup lookup) {
        return switch (lookup) {
            case Lookup.ByName byName ->
                ExplainTarget.serviceName(byName.service().value());
            case Lookup.ByTags byTags ->
                ExplainTarget.serviceTags(
                        byTags.tags().stream().map(Tag::spelling).toList());
            case Lookup.ByPattern byPattern -> ExplainTarget.semantic(toWire(byPattern.query()));
            default -> ExplainTarget.query(WireQuery.toWire(((Lookup.ByQuery) lookup).query()));
        };
    }
}
