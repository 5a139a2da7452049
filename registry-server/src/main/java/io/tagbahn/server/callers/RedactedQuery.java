// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers;

import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.Secrets;
import io.tagbahn.model.Selector;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPattern;
import io.tagbahn.model.Where;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.description.ReportedPatterns;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import io.tagbahn.semantics.internal.selection.SelectionReport.Question;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Removes the secret of a token that a caller has put into its query. The rest of the query stays, and still protects the caller. */
public final class RedactedQuery {

    private RedactedQuery() {}

    public static RecordedQuery of(RecordedQuery query) {
        return switch (query) {
            case RecordedQuery.Everything _ -> query;
            case RecordedQuery.Entries exact ->
                new RecordedQuery.Entries(redact(exact.entries()), redact(exact.where()));
            case RecordedQuery.Service service ->
                new RecordedQuery.Service(
                        Secrets.redact(service.name()), service.anyCase(), redact(service.selector()));
            case RecordedQuery.Semantic semantic ->
                new RecordedQuery.Semantic(redact(semantic.query()), redact(semantic.selector()));
            case RecordedQuery.Inferred inferred ->
                new RecordedQuery.Inferred(redact(inferred.report()), inferred.atMillis());
            case RecordedQuery.Compound compound -> new RecordedQuery.Compound(redact(compound.query()));
            case RecordedQuery.DnsLabel dns -> new RecordedQuery.DnsLabel(Secrets.redact(dns.label()));
            case RecordedQuery.ConsulName consul ->
                new RecordedQuery.ConsulName(
                        Secrets.redact(consul.name()),
                        redact(consul.tags()),
                        consul.filter().map(RedactedQuery::redact));
            case RecordedQuery.EurekaVip vip -> new RecordedQuery.EurekaVip(Secrets.redact(vip.name()), vip.kind());
            case RecordedQuery.AtPort named -> new RecordedQuery.AtPort(of(named.base()), Secrets.redact(named.port()));
        };
    }

    private static List<String> redact(List<String> texts) {
        return texts.stream().anyMatch(Secrets::hasToken)
                ? texts.stream().map(Secrets::redact).toList()
                : texts;
    }

    private static Where redact(Where where) {
        Map<String, String> conditions = new LinkedHashMap<>();
        where.conditions().forEach((key, value) -> conditions.put(Secrets.redact(key), Secrets.redact(value)));
        return conditions.equals(where.conditions()) ? where : new Where(conditions);
    }

    private static Selector redact(Selector selector) {
        return selector.isNone()
                ? selector
                : new Selector(
                        redact(selector.where()),
                        Tag.parseAll(
                                "tags",
                                redact(selector.tags().stream()
                                        .map(Tag::spelling)
                                        .toList())));
    }

    private static MatchQuery redact(MatchQuery query) {
        String pattern = query.pattern().spelling();
        return Secrets.hasToken(pattern) ? query.withPattern(TagPattern.parseQuery(Secrets.redact(pattern))) : query;
    }

    private static InstanceQuery redact(InstanceQuery query) {
        return new InstanceQuery(
                redact(query.all()),
                redact(query.any()),
                redact(query.not()),
                redact(query.prefer()),
                redact(query.where()),
                query.substitutes(),
                query.explain(),
                query.limit(),
                query.near().filter(near -> !Secrets.hasToken(near.toString())),
                query.mode(),
                query.rank());
    }

    private static ConsulFilter redact(ConsulFilter filter) {
        return new ConsulFilter(
                filter.document(), Secrets.redact(filter.expression()), redact(filter.nodeMeta()), filter.passing());
    }

    private static SelectionReport redact(SelectionReport report) {
        Question asked = report.question();
        Question shown = new Question(
                asked.id(),
                asked.valuesId(),
                Secrets.redact(asked.text()),
                Secrets.redact(asked.values()),
                asked.concept().map(RedactedQuery::redact));
        ReportedPatterns patterns =
                report.patterns().iris().anyMatch(Secrets::hasToken) ? ReportedPatterns.UNKNOWN : report.patterns();
        return new SelectionReport(shown, report.tags(), redact(report.terms()), report.judged(), patterns);
    }
}
