// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticMatch;
import io.tagbahn.client.internal.transport.SemanticAnswers;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Freshness;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.Match;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPeers;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.local.PersistentMap;
import io.tagbahn.semantics.internal.matching.MatchResult;
import io.tagbahn.semantics.internal.matching.TagIndex;
import io.tagbahn.semantics.internal.ranking.HostJoin;
import io.tagbahn.semantics.internal.ranking.ProviderTags;
import io.tagbahn.semantics.internal.ranking.RankedProvider;
import io.tagbahn.semantics.internal.selection.Providers;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The best tags of one namespace that match a query by concept. As in the registry, a tag without available instances
 * does not count toward the query's limit, so more tags than the limit may have to be examined.
 *
 * @param tagsMax how many tags were requested from the index
 */
public record Matches(MatchQuery query, MatchResult result, String ontologyVersion, int tagsMax) {

    private static final Logger log = LoggerFactory.getLogger(Matches.class);

    /** @throws InvalidArgument if the pattern is a short name that is unknown or ambiguous */
    public static Matches of(TagIndex index, MatchQuery query, int tagsMax) {
        MatchResult result = index.tryMatch(query, tagsMax, Integer.MAX_VALUE).orElseThrow();
        return new Matches(query, result, index.closure().version(), tagsMax);
    }

    /** Parses entries of the registry for a {@link TagIndex}. */
    public static List<Tag> parse(Collection<String> entries) {
        List<Tag> tags = new ArrayList<>(entries.size());
        entries.forEach(entry -> parse(entry).ifPresent(tags::add));
        return tags;
    }

    public static Optional<Tag> parse(String entry) {
        try {
            return Optional.of(Tag.parse(entry));
        } catch (InvalidArgument e) {
            // A newer registry may support kinds of tags that this client does not.
            log.debug("skipping an entry that is not a valid tag", e);
            return Optional.empty();
        }
    }

    /** Answers a query from a few entries and their instances. */
    static SemanticAnswer among(
            Map<String, List<Instance>> hosts, MatchQuery query, TermClosure closure, DegradedReason reason) {
        return of(TagIndex.of(closure, parse(hosts.keySet())), query, Math.max(query.limit(), hosts.size()))
                .answer(new TagPeers(hosts, false), reason);
    }

    public List<String> tags() {
        return result.matches().stream().map(Match::tag).toList();
    }

    /** Joins the tags with their instances, up to the query's limit. */
    public SemanticAnswer answer(TagPeers hosts, DegradedReason catalogReason) {
        List<SemanticMatch> matches = new ArrayList<>();
        for (Match match : result.matches()) {
            List<Instance> instances = hosts.instances().getOrDefault(match.tag(), List.of()).stream()
                    .filter(instance -> result.admits(match, instance))
                    .toList();
            if (!instances.isEmpty()) {
                matches.add(new SemanticMatch(
                        match.tag(), match.degree(), match.distance(), match.explanation(), instances));
            }
        }
        return answer(SemanticAnswers.limit(matches, query.limit()), catalogReason.worst(hosts.degradedReason()));
    }

    /** Returns an answer with the given matches, and with the diagnostics of this result. */
    public SemanticAnswer answer(List<SemanticMatch> matches, DegradedReason reason) {
        SemanticAnswer answer =
                new SemanticAnswer(matches, ontologyVersion, reason, result.diagnostics(), Freshness.NOW);
        Optional<String> cutOff = query.limitDiagnostic(matches.size());
        return cutOff.map(text -> SemanticAnswers.withDiagnostic(answer, text)).orElse(answer);
    }

    /** Returns how many tags to request next, if these are too few. */
    public int widerTagsMax() {
        return (int) Math.min(Integer.MAX_VALUE, 4L * tagsMax);
    }

    /**
     * Returns whether an answer needs tags that were not examined, because it is below its limit or has no confirmed
     * host that can take calls.
     */
    public boolean isTooNarrowFor(SemanticAnswer answer) {
        return result.matches().size() == tagsMax
                && (answer.matches().size() < query.limit()
                        || answer.matches().stream().noneMatch(SemanticAnswers::isConfirmed));
    }

    /** Answers a query from the records of some hosts alone. */
    public static SemanticAnswer amongRecords(Collection<ListedInstance> hosts, MatchQuery query, TermClosure closure) {
        return among(byEntry(hosts), query, closure, DegradedReason.NONE);
    }

    /**
     * Returns those of some hosts that a query matches, whatever its limit.
     *
     * @param providers the result of a selector's query
     */
    public static Set<InstanceId> matching(
            Collection<ListedInstance> hosts, HostQuery query, Providers providers, TermClosure closure) {
        return query instanceof SparqlSelector selector
                ? providersOf(hosts, selector, providers, closure).keySet()
                : SemanticAnswers.ids(amongRecords(hosts, (MatchQuery) query, closure));
    }

    /** Returns the best of some providers for each host that has one. */
    public static Map<InstanceId, RankedProvider> providersOf(
            Collection<ListedInstance> hosts, SparqlSelector selector, Providers providers, TermClosure closure) {
        Map<String, List<Instance>> byEntry = byEntry(hosts);
        ProviderTags tags = new ProviderTags(TagIndex.of(closure, parse(byEntry.keySet())), PersistentMap.empty());
        return new HostJoin(selector, providers, tags, (tag, _) -> byEntry.getOrDefault(tag, List.of())).byHost();
    }

    /** Groups hosts by their service names and their tags. */
    public static Map<String, List<Instance>> byEntry(Collection<ListedInstance> hosts) {
        Map<String, List<Instance>> byEntry = new HashMap<>();
        for (ListedInstance host : hosts) {
            entriesOf(host)
                    .forEach(entry -> byEntry.computeIfAbsent(entry, first -> new ArrayList<>())
                            .add(host.instance()));
        }
        return byEntry;
    }

    /** Returns a host's service name and its tags. */
    public static Stream<String> entriesOf(ListedInstance host) {
        return Stream.concat(Stream.of(host.instance().serviceName().value()), host.tags().stream())
                .distinct();
    }
}
