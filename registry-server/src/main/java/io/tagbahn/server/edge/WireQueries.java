// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.MatchMode;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPattern;
import io.tagbahn.semantics.Lookup;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.description.JudgedDescriptions;
import io.tagbahn.semantics.internal.description.ReportedPatterns;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import io.tagbahn.thrift.ExplainQuery;
import io.tagbahn.thrift.ExplainTarget;
import io.tagbahn.thrift.ReportSelectionQuery;
import io.tagbahn.thrift.ReportedSelection;
import io.tagbahn.thrift.SemanticQuery;
import io.tagbahn.wire.WireQuery;
import io.tagbahn.wire.WireSemantics;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Maps queries by concept, reports of selections and requests for explanations to and from their Thrift types. The module
 * {@code thrift} does not know these types, so the client has its own side in {@code ThriftQueries}.
 */
public final class WireQueries {

    private WireQueries() {}

    public static SemanticQuery toWire(MatchQuery query) {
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

    public static ReportedSelection toWire(SelectionReport report) {
        SelectionReport.Question question = report.question();
        ReportedSelection wire = new ReportedSelection(
                        question.id(),
                        question.valuesId(),
                        question.text(),
                        question.values(),
                        report.tags(),
                        report.terms(),
                        report.judged().words())
                .setSemantic(question.concept().map(WireQueries::toWire).orElse(null));
        ReportedPatterns patterns = report.patterns();
        return patterns.equals(ReportedPatterns.UNKNOWN)
                ? wire
                : wire.setPatterns(patterns.alternatives()).setPatternsComplete(patterns.isComplete());
    }

    /** Reads a report from a client, a peer or the disk, and drops the values that a node must not keep. */
    public static SelectionReport fromWire(ReportedSelection wire) {
        Optional<MatchQuery> concept = Optional.ofNullable(wire.getSemantic()).map(WireQueries::fromWire);
        var question = new SelectionReport.Question(
                wire.getQuestionId(), wire.getValuesId(), wire.getQuestion(), wire.getBoundValues(), concept);
        SelectionReport report = new SelectionReport(
                question,
                wire.getTags(),
                wire.getTerms(),
                new JudgedDescriptions(wire.getJudged()),
                wire.isSetPatterns()
                        ? new ReportedPatterns(wire.getPatterns(), wire.isPatternsComplete())
                        : ReportedPatterns.UNKNOWN);
        try {
            report.asLookup(); // the record of callers is saved with it
        } catch (InvalidArgument | InvalidServiceName e) {
            throw new InvalidArgument("tags", "has an invalid tag: " + e.getMessage());
        }
        return report.withNamesOnly();
    }

    public static SelectionReport.Delivery fromWire(ReportSelectionQuery wire) {
        return new SelectionReport.Delivery(
                fromWire(wire.getSelection()),
                wire.getServices().stream().map(WireQueries::service).toList(),
                Duration.ofMillis(wire.getIdleMillis()),
                wire.isSetAtMillis() ? OptionalLong.of(wire.getAtMillis()) : OptionalLong.empty());
    }

    private static ServiceName service(String name) {
        try {
            return new ServiceName(name);
        } catch (InvalidServiceName e) {
            throw new InvalidArgument("services", "has an invalid name: " + e.getMessage());
        }
    }

    /** @throws InvalidArgument if the target is missing or invalid */
    public static Lookup lookup(ExplainQuery wire) {
        ExplainTarget target = wire.getTarget();
        if (target.isSetServiceName()) {
            return new Lookup.ByName(serviceName("target.serviceName", target.getServiceName()));
        } else if (target.isSetServiceTags()) {
            return new Lookup.ByTags(Tag.parseAll("serviceTags", target.getServiceTags()));
        } else if (target.isSetSemantic()) {
            return new Lookup.ByPattern(fromWire(target.getSemantic()));
        } else if (target.isSetQuery()) {
            return new Lookup.ByQuery(WireQuery.fromWire(target.getQuery()));
        }
        throw new InvalidArgument("target", "must have serviceName, serviceTags, semantic or query");
    }

    /** @throws InvalidArgument if {@code why} is not a service name */
    public static Optional<ServiceName> service(ExplainQuery wire) {
        return Optional.ofNullable(wire.getWhy()).map(name -> serviceName("why", name));
    }

    private static ServiceName serviceName(String field, String text) {
        try {
            return new ServiceName(text);
        } catch (InvalidServiceName e) {
            throw new InvalidArgument(field, "is not a service name: " + e.getMessage());
        }
    }
}
