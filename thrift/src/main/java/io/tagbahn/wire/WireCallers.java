// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.wire;

import io.tagbahn.model.CallerList;
import io.tagbahn.model.CallerRow;
import io.tagbahn.model.CallersQuery;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.description.JudgedDescriptions;
import io.tagbahn.semantics.internal.description.ReportedPatterns;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import io.tagbahn.thrift.CallerInfo;
import io.tagbahn.thrift.CallersResult;
import io.tagbahn.thrift.ReportSelectionQuery;
import io.tagbahn.thrift.ReportedSelection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Maps the listing of callers, and their reports, to and from the Thrift types. */
public final class WireCallers {

    private WireCallers() {}

    public static io.tagbahn.thrift.CallersQuery toWire(CallersQuery query) {
        var wire = new io.tagbahn.thrift.CallersQuery()
                .setUnmet(query.unmet())
                .setWithoutInstances(
                        query.without().stream().map(InstanceId::value).toList())
                .setLimit(query.limit());
        query.service().ifPresent(wire::setServiceName);
        query.concept().ifPresent(wire::setConceptName);
        query.sinceMillis().ifPresent(wire::setSinceMillis);
        return wire;
    }

    public static CallersQuery fromWire(io.tagbahn.thrift.CallersQuery wire) {
        return new CallersQuery(
                Optional.ofNullable(wire.getServiceName()),
                Optional.ofNullable(wire.getConceptName()),
                wire.isSetSinceMillis() ? OptionalLong.of(wire.getSinceMillis()) : OptionalLong.empty(),
                wire.isUnmet(),
                wire.isSetWithoutInstances()
                        ? wire.getWithoutInstances().stream()
                                .map(InstanceId::new)
                                .toList()
                        : List.of(),
                wire.isSetLimit() ? wire.getLimit() : CallersQuery.LIMIT_DEFAULT);
    }

    public static CallersResult toWire(CallerList list) {
        return new CallersResult(
                list.callers().stream().map(WireCallers::toWire).toList(),
                list.total(),
                list.knownSinceMillis(),
                list.incomplete());
    }

    public static CallerList fromWire(CallersResult wire) {
        return new CallerList(
                wire.getCallers().stream().map(WireCallers::fromWire).toList(),
                wire.getTotal(),
                wire.getKnownSinceMillis(),
                wire.getIncomplete());
    }

    static CallerInfo toWire(CallerRow row) {
        return new CallerInfo(
                        row.caller(),
                        row.namespace().name(),
                        row.api(),
                        row.query(),
                        row.services(),
                        row.unavailableServices(),
                        row.servicesOmitted(),
                        row.lastSeenMillis(),
                        row.watching(),
                        row.unmet(),
                        row.interactive())
                .setMonitor(row.monitor())
                .setInfers(row.infers());
    }

    static CallerRow fromWire(CallerInfo wire) {
        return new CallerRow(
                wire.getCaller(),
                new Namespace(wire.getNs()),
                wire.getApi(),
                wire.getQuery(),
                wire.getServices(),
                wire.getUnavailableServices(),
                wire.getServicesOmitted(),
                wire.getLastSeenMillis(),
                wire.isWatching(),
                wire.isUnmet(),
                wire.isInteractive(),
                wire.isMonitor(),
                wire.isInfers(),
                List.of());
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
                .setSemantic(question.concept().map(WireSemantics::toWire).orElse(null));
        ReportedPatterns patterns = report.patterns();
        return patterns.equals(ReportedPatterns.UNKNOWN)
                ? wire
                : wire.setPatterns(patterns.alternatives()).setPatternsComplete(patterns.isComplete());
    }

    /** Reads a report from a client, a peer or the disk, and drops the values that a node must not keep. */
    public static SelectionReport fromWire(ReportedSelection wire) {
        Optional<MatchQuery> concept = Optional.ofNullable(wire.getSemantic()).map(WireSemantics::fromWire);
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

    public static ReportSelectionQuery toWire(SelectionReport.Delivery delivery) {
        List<String> services =
                delivery.services().stream().map(ServiceName::value).toList();
        ReportSelectionQuery wire = new ReportSelectionQuery(toWire(delivery.report()), services);
        delivery.atMillis().ifPresent(wire::setAtMillis);
        return wire.setIdleMillis(delivery.idle().toMillis());
    }

    public static SelectionReport.Delivery fromWire(ReportSelectionQuery wire) {
        return new SelectionReport.Delivery(
                fromWire(wire.getSelection()),
                wire.getServices().stream().map(WireCallers::service).toList(),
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
}
