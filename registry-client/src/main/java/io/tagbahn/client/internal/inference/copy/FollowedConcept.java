// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticMatch;
import io.tagbahn.client.internal.cache.MissingHosts;
import io.tagbahn.client.internal.inference.mirror.Consulted;
import io.tagbahn.client.internal.inference.mirror.DeployOrder;
import io.tagbahn.client.internal.inference.mirror.ForeignFacts;
import io.tagbahn.client.internal.inference.mirror.HostWatches;
import io.tagbahn.client.internal.inference.mirror.Lag;
import io.tagbahn.client.internal.inference.mirror.Matches;
import io.tagbahn.client.internal.inference.mirror.NamespaceTags;
import io.tagbahn.client.internal.inference.mirror.OwnerThread;
import io.tagbahn.client.internal.inference.mirror.ReadBarrier;
import io.tagbahn.client.internal.transport.SemanticAnswers;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Match;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.matching.MatchResult;
import io.tagbahn.semantics.internal.matching.TagIndex;
import io.tagbahn.semantics.internal.rules.PredicateSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The tags of one namespace that match one query by concept, and their hosts. Only new tags are matched and explained,
 * unless the closure has changed or more tags match than the query's limit.  Confined to the copy's thread.
 */
final class FollowedConcept implements HostWatches.Subscriber {

    /** @param isService whether the tag is a name that stands for a service, and not for a tag of the same spelling */
    private record Row(Match match, boolean isService) {

        boolean admits(Instance instance) {
            return !isService || instance.serviceName().value().equals(match.tag());
        }
    }

    /** The last search of the whole index. */
    private record Search(Matches matches, TermClosure closure) {}

    private final MatchQuery query;
    private final NamespaceTags tags;
    private final OwnerThread thread;
    private final LongSupplier nanos;
    private final HostWatches watches;
    private final Runnable listener;
    private final DeployOrder order;
    private final MissingHosts.Subscription missing;
    private final ConceptHosts hosts;
    private final Optional<ForeignFacts> foreignFacts;
    private final Map<String, Row> rows = new HashMap<>();

    /** The tags whose hosts are on their way, with the time since which the answer has lacked them, oldest first. */
    private final Map<String, Long> pendingSinceNanos = new LinkedHashMap<>();

    /**
     * The pending tags that the first answer waits for. A later answer waits for them only if it would have no host to
     * call.
     */
    private final Set<String> awaited = new HashSet<>();

    /** The tags whose watches are failing or marked. */
    private final Map<String, HostWatches.Hosts> degraded = new HashMap<>();

    /**
     * Since when the tags had been behind at the last answer. New matches inherit this time, so a stale answer stays
     * stale until their hosts arrive.
     */
    private OptionalLong laggedSinceNanos = OptionalLong.empty();

    private volatile @Nullable Search search;
    private boolean needsSearch;
    private @Nullable SemanticAnswer lastAnswer;
    private boolean hasChanged;

    /** @param listener called if the answer may have changed */
    FollowedConcept(MatchQuery query, NamespaceTags tags, HostWatches watches, ReadBarrier barrier, Runnable listener) {
        this.query = query;
        this.tags = tags;
        this.thread = tags.thread();
        this.nanos = tags.client().nanos();
        this.watches = watches;
        this.listener = listener;
        this.order = new DeployOrder(tags.client().polling(), barrier, listener);
        this.missing = tags.client().missingHosts().subscribe(/* readsRecords= */ true, thread, this::settle);
        this.hosts = new ConceptHosts(tags, order);
        this.foreignFacts = tags.explainsFacts(query)
                ? Optional.of(new ForeignFacts(tags.entries(), watches, this::answerChanged))
                : Optional.empty();
        tags.runs().request(PredicateSet.NONE);
    }

    /**
     * Returns the answer, or empty if data is still on its way.
     *
     * @throws RegistryException if the hosts cannot be kept current
     */
    Optional<SemanticAnswer> answer(TagIndex index, DegradedReason catalogReason, Lag lag) {
        thread.assertCurrent();
        Matches matches = currentMatches(index);
        Lag ofTags = new Lag();
        tags.noteLag(ofTags);
        laggedSinceNanos = ofTags.sinceNanos();
        lag.consulted(new Consulted(tags, matches));
        DegradedReason reason = catalogReason.worst(reasonOfWatches());
        pendingSinceNanos.values().stream().findFirst().ifPresent(lag::lacksChange);
        if (pendingSinceNanos.isEmpty()) {
            order.advance(ofTags);
        }
        order.noteLag(lag);
        hasChanged |= hosts.dropDeparted();
        missing.ask(hosts.undecided());
        boolean mayWait = hosts.firstAbsenceNanos().isEmpty() && order.isSettled() && !hosts.canTakeCalls();
        if (!awaited.isEmpty() && (lastAnswer == null || mayWait)) {
            return Optional.empty();
        }
        if (lastAnswer == null || hasChanged || lastAnswer.degradedReason() != reason) {
            List<SemanticMatch> best = hosts.best(query.limit(), this::currentRank);
            if (foreignFacts.isPresent()) {
                best = foreignFacts.get().watchAndMark(best);
                if (foreignFacts.get().isLoading()) {
                    return Optional.empty();
                }
            }
            lastAnswer = matches.answer(best, reason);
            hasChanged = false;
        }
        hosts.firstAbsenceNanos().ifPresent(lag::lacksChange);
        return Optional.of(lastAnswer);
    }

    private Match currentRank(Match former) {
        Row row = rows.get(former.tag());
        return row == null ? former : row.match();
    }

    /**
     * Returns the worst degraded reason among the watches, or throws the failure of one of them. {@link NotReady} is
     * tolerated while the query has hosts, because a recovering node refuses any watch that finds nothing.
     */
    private DegradedReason reasonOfWatches() {
        DegradedReason reason = DegradedReason.NONE;
        for (HostWatches.Hosts each : degraded.values()) {
            if (each.failure().isPresent()
                    && (hosts.isEmpty() || !(each.failure().get() instanceof NotReady))) {
                throw each.failure().get();
            }
            reason = reason.worst(each.reason());
        }
        return reason;
    }

    private Matches currentMatches(TagIndex index) {
        Search last = search;
        Matches matches = last == null ? searchAndAwait(index, query.limit()) : last.matches();
        boolean isOutdated = last != null && !last.closure().equals(index.closure());
        if (needsSearch || isOutdated) {
            // New conclusions may replace all matches at once. New tags alone never delay an answer.
            boolean mayWait = isOutdated && lastAnswer != null && !hosts.isEmpty();
            matches = mayWait ? searchAndAwait(index, matches.tagsMax()) : search(index, matches.tagsMax());
        }
        while (rows.size() >= matches.tagsMax() && needsMoreTags()) {
            matches = searchAndAwait(index, matches.widerTagsMax());
        }
        return matches;
    }

    private boolean needsMoreTags() {
        return hosts.tags() + pendingSinceNanos.size() < query.limit()
                || (pendingSinceNanos.isEmpty() && !hosts.hasConfirmedHost());
    }

    private Matches searchAndAwait(TagIndex index, int tagsMax) {
        Matches matches = search(index, tagsMax);
        awaited.addAll(pendingSinceNanos.keySet());
        return matches;
    }

    private Matches search(TagIndex index, int tagsMax) {
        Matches matches = Matches.of(index, query, tagsMax);
        add(matches.result());
        Set<String> matching = new HashSet<>(matches.tags());
        rows.keySet().stream().filter(tag -> !matching.contains(tag)).toList().forEach(this::remove);
        Search last = search;
        if (last != null && !last.closure().version().equals(index.closure().version())) {
            hosts.disqualify(tag -> matches(tag, last.closure()) && !matches(tag, index.closure()));
        }
        search = new Search(matches, index.closure());
        needsSearch = false;
        hasChanged = true;
        return matches;
    }

    /** Returns whether an entry matches, even if no available host has it. Thread-safe. */
    boolean matches(String entry) {
        Search last = search;
        try {
            return last != null && matches(entry, last.closure());
        } catch (InvalidArgument e) {
            return false; // the query's name does not resolve
        }
    }

    /** Judges a type by its class alone, because the closure no longer has the facts of a host that has left. */
    private boolean matches(String entry, TermClosure closure) {
        List<Tag> alone = Matches.parse(entry).stream()
                .map(tag -> tag instanceof Statement type
                                && type.predicate().equals(Statement.RDF_TYPE)
                                && type.object() instanceof Iri concept
                        ? concept
                        : tag)
                .toList();
        return TagIndex.of(closure, alone).hasMatch(query);
    }

    /** @param added an index of only the new entries */
    void tagsChanged(TagIndex added, List<String> removed) {
        thread.assertCurrent();
        Search last = search;
        // The diagnostics of a query without matches name the tags that other modes would match.
        if (last == null || rows.isEmpty() || !last.closure().equals(added.closure())) {
            searchAgain();
            return;
        }
        List<String> gone = removed.stream().filter(rows::containsKey).toList();
        if (gone.isEmpty() && !added.hasMatch(query)) {
            return;
        }
        int room = last.matches().tagsMax() - rows.size();
        MatchResult fresh =
                added.tryMatch(query, Math.max(1, room), Integer.MAX_VALUE).orElseThrow();
        if (fresh.matches().size() >= room || gone.size() == rows.size()) {
            searchAgain();
        } else {
            gone.forEach(this::remove);
            add(fresh);
            listener.run();
        }
    }

    private void searchAgain() {
        needsSearch = true;
        listener.run();
    }

    private void add(MatchResult result) {
        for (Match match : result.matches()) {
            Row row = new Row(match, result.serviceNames().contains(match.tag()));
            Row before = rows.put(match.tag(), row);
            if (row.equals(before)) {
                continue;
            }
            if (before != null) {
                hosts.put(before.match(), List.of());
            }
            watches.subscribe(match.tag(), this)
                    .ifPresentOrElse(
                            known -> setHosts(row, known),
                            () -> pendingSinceNanos.putIfAbsent(match.tag(), laggedSinceNanos.orElseGet(nanos)));
        }
    }

    private void remove(String tag) {
        setHosts(Objects.requireNonNull(rows.remove(tag)), HostWatches.Hosts.NONE);
        watches.unsubscribe(tag, this);
    }

    @Override
    public void hostsChanged(String tag, HostWatches.Hosts found) {
        thread.assertCurrent();
        setHosts(Objects.requireNonNull(rows.get(tag)), found);
        listener.run();
    }

    private void setHosts(Row row, HostWatches.Hosts found) {
        String tag = row.match().tag();
        hosts.put(row.match(), found.instances().stream().filter(row::admits).toList());
        if (pendingSinceNanos.remove(tag) != null && found.instances().isEmpty()) {
            order.renewBarriers();
        }
        awaited.remove(tag);
        if (found.reason().isDegraded()) {
            degraded.put(tag, found);
        } else {
            degraded.remove(tag);
        }
        hasChanged = true;
    }

    private void settle(MissingHosts.Report report) {
        TermClosure closure = tags.index().orElseThrow().closure();
        Set<InstanceId> matching;
        try {
            matching = SemanticAnswers.ids(
                    Matches.amongRecords(report.records().available().values(), query, closure));
        } catch (InvalidArgument e) {
            matching = Set.of(); // the query's name no longer resolves
        }
        hasChanged |= hosts.settle(report, matching);
        listener.run();
    }

    /** See {@link ConceptHosts#disqualified}. */
    Set<InstanceId> disqualified() {
        return hosts.disqualified();
    }

    private void answerChanged() {
        hasChanged = true;
        listener.run();
    }

    void close() {
        thread.assertCurrent();
        foreignFacts.ifPresent(ForeignFacts::close);
        rows.keySet().forEach(tag -> watches.unsubscribe(tag, this));
    }
}
