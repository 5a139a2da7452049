// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticMatch;
import io.tagbahn.model.Instance;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.TagPeers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Describes a watch's result in terms of the previous one. A row is an instance together with the tag, match or rank
 * under which a result lists it.
 *
 * @param base the token of the previous result
 * @param baseRows the number of rows in the previous result
 * @param ranges the new result, as parts of the previous rows followed by the rows of the response
 */
public record WatchDelta(String base, int baseRows, List<Range> ranges) {

    /** Consecutive rows. The first row has the position 0. */
    public record Range(int start, int count) {}

    /** Consecutive rows that are listed under the same tag or match. */
    private record Run<G, R>(G group, List<R> rows) {}

    /**
     * Assembles the whole result.
     *
     * @param changes the response that carries this delta
     * @return empty if this delta does not fit the previous result
     */
    public Optional<WatchUpdate> apply(LookupQuery<?> target, WatchUpdate previous, WatchUpdate changes) {
        if (!base.equals(previous.token())) {
            return Optional.empty();
        }
        WatchUpdate whole = new WatchUpdate(
                changes.token(),
                target instanceof LookupQuery.Tagged watched
                        ? previous.tags()
                                .flatMap(before -> changes.tags().flatMap(sent -> apply(watched.tags(), before, sent)))
                        : Optional.empty(),
                previous.semantic().flatMap(before -> changes.semantic().flatMap(sent -> apply(before, sent))),
                previous.query().flatMap(before -> changes.query().flatMap(sent -> apply(before, sent))),
                Optional.empty());
        return Optional.of(whole).filter(WatchUpdate::changed);
    }

    private Optional<TagPeers> apply(List<String> tags, TagPeers previous, TagPeers sent) {
        Function<TagPeers, List<Run<String, Instance>>> runsOf = peers -> tags.stream()
                .distinct()
                .map(tag -> new Run<>(tag, peers.instances().getOrDefault(tag, List.of())))
                .toList();
        return select(runsOf.apply(previous), runsOf.apply(sent)).map(groups -> {
            Map<String, List<Instance>> instances = new HashMap<>();
            groups.forEach((tag, rows) -> instances.put(tag, List.copyOf(rows)));
            return new TagPeers(instances, sent.degradedReason(), sent.freshness());
        });
    }

    private Optional<SemanticAnswer> apply(SemanticAnswer previous, SemanticAnswer sent) {
        Function<SemanticAnswer, List<Run<SemanticMatch, Instance>>> runsOf = answer -> answer.matches().stream()
                .map(match -> new Run<>(SemanticAnswers.withInstances(match, List.of()), match.instances()))
                .toList();
        return select(runsOf.apply(previous), runsOf.apply(sent)).map(groups -> {
            List<SemanticMatch> matches = new ArrayList<>();
            groups.forEach((match, rows) -> matches.add(SemanticAnswers.withInstances(match, rows)));
            return SemanticAnswers.withMatches(sent, matches);
        });
    }

    private Optional<QueryResult> apply(QueryResult previous, QueryResult sent) {
        String group = "all";
        return select(List.of(new Run<>(group, previous.instances())), List.of(new Run<>(group, sent.instances())))
                .map(groups -> sent.withInstances(groups.getOrDefault(group, List.of())));
    }

    /** Returns the rows in the ranges by group and in order, or empty if the ranges do not fit. */
    private <G, R> Optional<Map<G, List<R>>> select(List<Run<G, R>> previous, List<Run<G, R>> sent) {
        List<Run<G, R>> runs = new ArrayList<>(previous);
        runs.addAll(sent);
        NavigableMap<Integer, Run<G, R>> byStart = new TreeMap<>();
        int size = 0;
        for (Run<G, R> run : runs) {
            byStart.put(size, run); // replaces an empty run
            size += run.rows().size();
        }
        if (baseRows != previous.stream().mapToInt(run -> run.rows().size()).sum() || !fits(size)) {
            return Optional.empty();
        }
        Map<G, List<R>> groups = new LinkedHashMap<>();
        for (Range range : ranges) {
            int end = range.start() + range.count();
            byStart.subMap(byStart.floorKey(range.start()), end)
                    .forEach((start, run) -> groups.computeIfAbsent(run.group(), first -> new ArrayList<>())
                            .addAll(run.rows()
                                    .subList(
                                            Math.max(0, range.start() - start),
                                            Math.min(run.rows().size(), end - start))));
        }
        return Optional.of(groups);
    }

    /** No row is used twice, so a small response cannot describe a huge result. */
    private boolean fits(int rows) {
        return ranges.stream()
                        .allMatch(range ->
                                range.start() >= 0 && range.count() >= 1 && range.count() <= rows - range.start())
                && ranges.stream().mapToLong(Range::count).sum() <= rows;
    }
}
