// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.chaos.history;

import io.tagbahn.bench.chaos.history.Testbed.Host;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.WatchListener;
import io.tagbahn.history.Answer;
import io.tagbahn.history.History;
import io.tagbahn.history.Query;
import io.tagbahn.model.Degradable;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.RankedInstance;
import io.tagbahn.model.TagPeers;
import io.tagbahn.semantics.MatchQuery;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * One way to put some queries to a node, as a lookup or as a watch.
 *
 * @param type the name under which its lookups are counted
 * @param queries all in the same namespaces
 * @param answer extracts the answer to one of the queries from a result
 * @param <R> the type of the results
 */
record Question<R>(
        String type,
        List<Query> queries,
        Function<RegistryClient, R> lookup,
        BiFunction<RegistryClient, WatchListener<R>, io.tagbahn.client.Watch> watch,
        BiFunction<R, Query, Answer> answer) {

    static Question<TagPeers> entries(List<String> entries) {
        return new Question<>(
                "tagLookups",
                entries.stream().map(Query::of).toList(),
                client -> client.tagDiscover(entries),
                (client, listener) -> client.watch(entries, listener),
                (found, query) ->
                        answer(found.instances().getOrDefault(query.all().get(0), List.of()), found));
    }

    /** @param pattern spells the query's only term */
    static Question<SemanticAnswer> concept(Query query, String pattern) {
        return new Question<>(
                "conceptQueries",
                List.of(query),
                client -> client.semanticDiscover(pattern),
                (client, listener) -> client.watch(MatchQuery.parse(pattern), listener),
                (found, same) -> answer(
                        found.matches().stream()
                                .flatMap(match -> match.instances().stream())
                                .toList(),
                        found));
    }

    /** @param spelled the query with the names that the request uses */
    static Question<QueryResult> combination(Query query, Query spelled, int limit) {
        InstanceQuery request = InstanceQuery.builder()
                .all(spelled.all())
                .not(spelled.not())
                .limit(limit)
                .build();
        return new Question<>(
                "combinedQueries",
                List.of(query),
                client -> client.query(request),
                (client, listener) -> client.watch(request, listener),
                (found, same) -> {
                    Answer listed = answer(
                            found.instances().stream()
                                    .map(RankedInstance::instance)
                                    .toList(),
                            found);
                    return new Answer(listed.instances(), found.total(), listed.mark());
                });
    }

    /** Returns the client of a host for the namespace of the queries. */
    RegistryClient client(Host host) {
        return host.client.inNamespace(queries.get(0).namespaces().get(0));
    }

    /** The names are interned, because a long history holds each of them thousands of times. */
    static Answer answer(List<Instance> instances, Degradable result) {
        return Answer.of(
                instances.stream()
                        .map(instance -> History.inNamespace(
                                        instance.namespace().name(),
                                        instance.id().value())
                                .intern())
                        .toList(),
                Answer.Mark.valueOf(result.degradedReason().name()));
    }
}
