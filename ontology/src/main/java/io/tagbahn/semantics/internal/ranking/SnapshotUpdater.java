// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.ranking;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.description.FactCounts;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.local.PersistentMap;
import io.tagbahn.semantics.internal.matching.TagIndex;
import io.tagbahn.semantics.internal.reasoning.IncrementalReasoner;
import io.tagbahn.semantics.internal.reasoning.TagReasoner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a {@link HostSnapshot} up to date, and reasons only about the tags that have changed. Used by one thread at a
 * time. It needs no closing, because the reasoner's thread ends when it is idle.
 */
public final class SnapshotUpdater {

    private static final Duration IDLE_TIME = Duration.ofSeconds(5);

    /** @param tags canonical spellings, without the service name */
    public record Host(Instance instance, List<String> tags) {
        private Stream<String> entries() {
            return Stream.concat(Stream.of(instance.serviceName().value()), tags.stream())
                    .distinct();
        }
    }

    private final IncrementalReasoner incremental = new IncrementalReasoner(IDLE_TIME);
    private final FactCounts counts = new FactCounts();
    private final Map<InstanceId, Host> hosts = new HashMap<>();

    /** The facts that the reasoner has yet to read, and whether each exists now. */
    private Map<String, Boolean> changedFacts = new HashMap<>();

    /** Replaced with each change, because snapshots share it. */
    private PersistentMap<String, List<Instance>> hostsByEntry = PersistentMap.empty();

    private TagIndex index = TagIndex.empty(TermClosure.empty());
    private @Nullable TagReasoner concludedBy;
    private TagReasoner.@Nullable Conclusions conclusions;

    /** Removes some known hosts, and adds others. A host that may have changed is among both. */
    public void update(Collection<InstanceId> removed, Collection<Host> current) {
        Set<InstanceId> outdated = new HashSet<>(removed);
        Map<String, List<Instance>> added = new HashMap<>();
        List<Host> changed = new ArrayList<>();
        for (Host host : current) {
            if (host.equals(hosts.get(host.instance().id()))) {
                outdated.remove(host.instance().id());
            } else {
                changed.add(host);
            }
        }
        for (InstanceId id : outdated) {
            Objects.requireNonNull(hosts.remove(id))
                    .entries()
                    .forEach(entry -> added.computeIfAbsent(entry, _ -> new ArrayList<>()));
        }
        for (Host host : changed) {
            hosts.put(host.instance().id(), host);
            host.entries()
                    .forEach(entry ->
                            added.computeIfAbsent(entry, _ -> new ArrayList<>()).add(host.instance()));
        }
        if (!added.isEmpty()) {
            updateEntries(added, outdated);
        }
    }

    /** @param added has a key for each entry whose hosts change */
    private void updateEntries(Map<String, List<Instance>> added, Set<InstanceId> outdated) {
        PersistentMap.Editor<String, List<Instance>> next = hostsByEntry.edit();
        List<String> newTags = new ArrayList<>();
        List<String> goneTags = new ArrayList<>();
        added.forEach((entry, more) -> {
            List<Instance> before = hostsByEntry.getOrDefault(entry, List.of());
            List<Instance> after = Stream.concat(
                            before.stream().filter(host -> !outdated.contains(host.id())), more.stream())
                    .sorted(Comparator.comparing(Instance::id))
                    .toList();
            next.putOrRemove(entry, after, List::isEmpty);
            if (before.isEmpty() != after.isEmpty()) {
                Tag tag = Tag.parse(entry);
                if (!(tag instanceof ServiceName)) {
                    (before.isEmpty() ? newTags : goneTags).add(entry);
                }
                if (TagReasoner.isFact(tag)) {
                    noteFact(entry, before.isEmpty());
                }
            }
        });
        hostsByEntry = next.build();
        index = index.withSpellings(newTags, goneTags).withNames(hostsByEntry::containsKey);
    }

    private void noteFact(String fact, boolean exists) {
        if (changedFacts.remove(fact) == null) {
            changedFacts.put(fact, exists);
        }
        if (exists) {
            counts.add(fact);
        } else {
            counts.remove(fact);
        }
    }

    /**
     * Returns the current snapshot. If only hosts have changed and no fact, it keeps the graph with its stored rows.
     *
     * @param memory creates the budget of a run, given the bytes that earlier runs have left in memory
     * @throws InvalidArgument if the reasoner exceeds a limit
     */
    public HostSnapshot snapshot(TagReasoner reasoner, LongFunction<MemoryBudget> memory) {
        Map<String, Boolean> changes = changedFacts;
        changedFacts = new HashMap<>();
        List<String> awaited = incremental.attribute(reasoner, /* withGraph= */ true, changes);
        if (conclusions == null || !reasoner.equals(concludedBy) || !changes.isEmpty() || !awaited.isEmpty()) {
            conclusions = null;
            awaited.stream()
                    .flatMap(tag ->
                            hostsByEntry.getOrDefault(tag, List.of()).stream().limit(1))
                    .forEach(host -> incremental.learn(factsOf(host)));
            conclusions = incremental.conclude(reasoner, /* withGraph= */ true, Map.of(), memory);
            concludedBy = reasoner;
            index = index.on(conclusions.closure());
        }
        return new HostSnapshot(
                conclusions.graph().orElseThrow(),
                new ProviderTags(index, conclusions.descriptions()),
                hostsByEntry.asMap());
    }

    private List<String> factsOf(Instance host) {
        return Objects.requireNonNull(hosts.get(host.id())).tags().stream()
                .filter(tag -> TagReasoner.isFact(Tag.parse(tag)))
                .toList();
    }

    /** Returns a thread-safe view of the IRIs in the current facts. */
    public Set<String> factTerms() {
        return counts.terms();
    }
}
