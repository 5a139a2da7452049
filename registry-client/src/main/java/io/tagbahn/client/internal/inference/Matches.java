// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticMatch;
import io.tagbahn.client.internal.transport.SemanticAnswers;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Freshness;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Match;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPeers;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.MatchResult;
import io.tagbahn.semantics.TagIndex;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The best tags of one namespace that match a query. As in the registry, a tag without available instances does not count
 * toward the query's limit, so more tags than the limit may have to be examined.
 *
 * @param tagsMax how many tags were requested from the index
 */
record Matches(MatchQuery query, MatchResult result, String ontologyVersion, int tagsMax) {

    private static final Logger log = LoggerFactory.getLogger(Matches.class);

    /** @throws InvalidArgument if the pattern is a short name that is unknown or ambiguous */
    static Matches of(TagIndex index, MatchQuery query, int tagsMax) {
        MatchResult result = index.tryMatch(query, tagsMax, Integer.MAX_VALUE).orElseThrow();
        return new Matches(query, result, index.closure().version(), tagsMax);
    }

    /** Parses entries of the registry for a {@link TagIndex}. */
    static List<Tag> parse(Collection<String> entries) {
        List<Tag> tags = new ArrayList<>(entries.size());
        entries.forEach(entry -> parse(entry).ifPresent(tags::add));
        return tags;
    }

    static Optional<Tag> parse(String entry) {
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
            Map<String, List<Instance>> hosts, MatchQuery query, Closure closure, DegradedReason reason) {
        return of(TagIndex.of(closure, parse(hosts.keySet())), query, Math.max(query.limit(), hosts.size()))
                .answer(new TagPeers(hosts, false), reason);
    }

    List<String> tags() {
        return result.matches().stream().map(Match::tag).toList();
    }

    /** Joins the tags with their instances, up to the query's limit. */
    SemanticAnswer answer(TagPeers hosts, DegradedReason catalogReason) {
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
    SemanticAnswer answer(List<SemanticMatch> matches, DegradedReason reason) {
        SemanticAnswer answer =
                new SemanticAnswer(matches, ontologyVersion, reason, result.diagnostics(), Freshness.NOW);
        return query.limitDiagnostic(matches.size())
                .map(text -> SemanticAnswers.withDiagnostic(answer, text))
                .orElse(answer);
    }

    /** Returns how many tags to request next, if these are too few. */
    int widerTagsMax() {
        return (int) Math.min(Integer.MAX_VALUE, 4L * tagsMax);
    }

    /** Returns whether an answer needs tags that were not examined, because it has room or no confirmed host that can take calls. */
    boolean isTooNarrowFor(SemanticAnswer answer) {
        return result.matches().size() == tagsMax
                && (answer.matches().size() < query.limit()
                        || answer.matches().stream().noneMatch(SemanticAnswers::isConfirmed));
    }
}
