// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.model.Instance;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.RankedInstance;
import io.tagbahn.model.TagPeers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The response to a long poll. One of the results is present if it changed, and none if it did not.
 *
 * @param token identifies the result that the caller now has
 * @param delta if present, the result has only the new and changed rows
 */
public record WatchUpdate(
        String token,
        Optional<TagPeers> tags,
        Optional<SemanticAnswer> semantic,
        Optional<QueryResult> query,
        Optional<WatchDelta> delta) {

    public boolean changed() {
        return tags.isPresent() || semantic.isPresent() || query.isPresent();
    }

    /** Returns the instances of each tag or match. */
    public List<List<Instance>> hosts() {
        List<List<Instance>> lists = new ArrayList<>();
        tags.ifPresent(peers -> lists.addAll(peers.instances().values()));
        semantic.ifPresent(answer -> answer.matches().forEach(match -> lists.add(match.instances())));
        query.ifPresent(result -> lists.add(
                result.instances().stream().map(RankedInstance::instance).toList()));
        return lists;
    }

    /** Returns an equal update that uses the known objects for unchanged hosts. An observer keeps those, and would hold each host twice. */
    public WatchUpdate sharing(List<List<Instance>> knownHosts) {
        Map<Instance, Instance> known = new HashMap<>();
        knownHosts.forEach(hosts -> hosts.forEach(host -> known.put(host, host)));
        if (known.isEmpty()) {
            return this;
        }
        UnaryOperator<List<Instance>> share = hosts ->
                hosts.stream().map(host -> known.getOrDefault(host, host)).toList();
        return new WatchUpdate(
                token,
                tags.map(peers -> {
                    Map<String, List<Instance>> shared = new HashMap<>(peers.instances());
                    shared.replaceAll((tag, hosts) -> share.apply(hosts));
                    return new TagPeers(shared, peers.degradedReason(), peers.freshness());
                }),
                semantic.map(answer -> SemanticAnswers.withMatches(
                        answer,
                        answer.matches().stream()
                                .map(match -> SemanticAnswers.withInstances(match, share.apply(match.instances())))
                                .toList())),
                query,
                delta);
    }
}
