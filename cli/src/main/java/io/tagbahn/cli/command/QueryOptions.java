// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.HelpGroup;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.cli.terms.TermExpander;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Locality;
import io.tagbahn.model.MatchMode;
import io.tagbahn.model.Rank;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of a query over several terms, for {@code discover} and {@code watch}. */
@HelpGroup(HelpGroup.Section.QUERY)
final class QueryOptions {

    @Option(
            names = "--all",
            paramLabel = "TERM",
            description = "Require this concept, statement, tag or service name. Repeatable.")
    private List<String> all = new ArrayList<>();

    @Option(names = "--any", paramLabel = "TERM", description = "Require at least one of these terms. Repeatable.")
    private List<String> any = new ArrayList<>();

    @Option(names = "--not", paramLabel = "TERM", description = "Exclude instances that meet this term. Repeatable.")
    private List<String> not = new ArrayList<>();

    @Option(
            names = "--prefer",
            paramLabel = "TERM",
            description = "Rank instances that meet this term higher. Repeatable.")
    private List<String> prefer = new ArrayList<>();

    @Option(
            names = "--where",
            paramLabel = "KEY=VALUE",
            description = "Require this zone, region, node, service, tag or metadata.KEY. Repeatable.")
    private List<String> where = new ArrayList<>();

    @Option(
            names = "--substitutes",
            description = "If nothing matches, list the instances under the closest broader concept.")
    private boolean substitutes;

    @Option(
            names = "--rank",
            paramLabel = "ORDER",
            description =
                    "relevance: score each instance from 0 to 1, and sort by that. default: sort by --prefer, degree and distance.")
    private @Nullable String rank;

    @Option(names = "--limit", paramLabel = "N", description = "List only the best N instances. Default: 10000.")
    private @Nullable Integer limit;

    boolean isGiven() {
        return substitutes
                || rank != null
                || limit != null
                || !Stream.of(all, any, not, prefer, where).allMatch(List::isEmpty);
    }

    /** Adds the condition that {@code --name} implies, because a term alone also matches a tag of that spelling. */
    void requireService(String name) {
        String condition = "service=" + name;
        where.removeIf(condition::equals);
        if (where.stream().anyMatch(other -> other.startsWith("service="))) {
            throw new UsageError("--name and --where name different services: remove one of them");
        }
        where.add(condition);
    }

    /**
     * Builds the query.
     *
     * @param required the terms that the command's other options give, which count as {@code --all}
     */
    InstanceQuery query(
            List<String> required, TermExpander terms, MatchMode mode, boolean explain, Optional<Locality> near) {
        if (required.isEmpty() && all.isEmpty() && any.isEmpty()) {
            throw new UsageError("no term to find: give at least one --all or --any");
        }
        InstanceQuery.Builder query = InstanceQuery.builder()
                .all(expanded("--all", all, terms))
                .all(expanded("--all", required, terms))
                .any(expanded("--any", any, terms))
                .not(expanded("--not", not, terms))
                .prefer(expanded("--prefer", prefer, terms))
                .substitutes(substitutes)
                .mode(mode)
                .explain(explain)
                .limit(limit == null ? InstanceQuery.LIMIT_DEFAULT : limit);
        near.ifPresent(query::near);
        try {
            query.rank(rank == null ? Rank.DEFAULT : Rank.parse(rank));
            for (String condition : where) {
                int equals = condition.indexOf('=');
                if (equals < 0) {
                    throw new InvalidArgument("where", "expected KEY=VALUE, got '" + condition + "'");
                }
                query.where(condition.substring(0, equals), condition.substring(equals + 1));
            }
            return query.build();
        } catch (InvalidArgument e) {
            throw e.field().equals("query") ? e : e.at("--" + e.field().replaceAll("\\[\\d+]", ""));
        }
    }

    private static List<String> expanded(String option, List<String> texts, TermExpander terms) {
        try {
            return texts.stream().map(terms::term).toList();
        } catch (InvalidArgument e) {
            throw e.at(option);
        }
    }
}
