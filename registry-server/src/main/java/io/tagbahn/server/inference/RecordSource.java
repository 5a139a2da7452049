// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Match;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.matching.MatchResult;
import io.tagbahn.semantics.internal.matching.TagIndex;
import io.tagbahn.server.cluster.read.LookupResult;
import io.tagbahn.server.store.InstanceView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A {@link TermSource} over whole records in memory. Its stages are complete when it returns them. Not thread-safe. */
final class RecordSource implements TermSource {

    private final TermClosure closure;
    private final Visibility visibility;
    private final Map<String, List<InstanceView>> byEntry = new LinkedHashMap<>();
    private final Function<String, List<InstanceView>> instances;
    private @Nullable TagIndex index;

    RecordSource(TermClosure closure, Visibility visibility) {
        this.closure = closure;
        this.visibility = visibility;
        this.instances = entry -> byEntry.getOrDefault(entry, List.of());
    }

    /** Creates a source over records that are already indexed, and already filtered to what the caller may see. */
    RecordSource(TagIndex index, Function<String, List<InstanceView>> instances) {
        this.closure = index.closure();
        this.visibility = Visibility.ALL;
        this.instances = instances;
        this.index = index;
    }

    /** Adds an instance with its plain entries. Call before the first read. */
    void add(InstanceView view, List<String> entries) {
        entries.forEach(entry ->
                byEntry.computeIfAbsent(entry, first -> new ArrayList<>(1)).add(view));
    }

    @Override
    public CompletionStage<LookupResult> find(String entry) {
        List<InstanceView> peers = instances.apply(entry);
        return CompletableFuture.completedFuture(
                new LookupResult(List.of(peers), Optional.empty(), false, true, Set.of()));
    }

    @Override
    public CompletionStage<PatternLookupResult> matchAll(MatchQuery query) {
        List<PatternLookupResult.Found> found = new ArrayList<>();
        if (!closure.concepts().resolveOrNothing(query.pattern()).isEmpty()) {
            MatchResult result = index().matchAll(query);
            for (Match match : result.matches()) {
                List<InstanceView> peers = instances.apply(match.tag()).stream()
                        .filter(peer -> result.admits(match, peer.instance()))
                        .toList();
                if (!peers.isEmpty()) {
                    found.add(new PatternLookupResult.Found(match, peers));
                }
            }
        }
        return CompletableFuture.completedFuture(visibility.visible(
                new PatternLookupResult(found, closure.version(), DegradedReason.NONE, List.of(), Set.of())));
    }

    private TagIndex index() {
        if (index == null) {
            index = TagIndex.of(
                    closure, byEntry.keySet().stream().map(Tag::parse).toList());
        }
        return index;
    }
}
