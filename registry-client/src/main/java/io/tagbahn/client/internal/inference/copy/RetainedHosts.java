// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticMatch;
import io.tagbahn.client.internal.cache.MissingHosts;
import io.tagbahn.client.internal.inference.mirror.Matches;
import io.tagbahn.client.internal.inference.mirror.NamespaceTags;
import io.tagbahn.client.internal.inference.mirror.OwnerThread;
import io.tagbahn.client.internal.inference.mirror.SelectorEvaluator;
import io.tagbahn.client.internal.transport.SemanticAnswers;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.internal.selection.Providers;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Follows the hosts that a query of a copy has lost, but that its result or its callers still retain. Hosts are
 * retained in case the registry has merely lost them, so this class reads their records and rejects those that were
 * withdrawn or no longer match. That includes a host that stops and returns with other facts. Confined to the copy's
 * thread.
 */
final class RetainedHosts {

    /** @param tag the best tag under which the host was selected */
    private record Loss(Instance instance, String tag, long untilNanos) {}

    private final ClientContext client;
    private final HostQuery query;
    private final RegistryCopy data;
    private final OwnerThread thread;
    private final Runnable listener;
    private final MissingHosts.Subscription missing;
    private final Map<InstanceId, Loss> losses = new HashMap<>();
    private final Set<InstanceId> rejected = new HashSet<>();

    private volatile boolean isClosed;
    private boolean mayLackFacts;

    /** @param listener called after a host has been rejected */
    RetainedHosts(ClientContext client, HostQuery query, RegistryCopy data, OwnerThread thread, Runnable listener) {
        this.client = client;
        this.query = query;
        this.data = data;
        this.thread = thread;
        this.listener = listener;
        this.missing = client.missingHosts().subscribe(/* readsRecords= */ true, thread, this::judge);
    }

    /**
     * Follows the hosts of an earlier result for this long, except those that the next {@link #update} finds selected.
     */
    void retain(SemanticAnswer earlier, Duration time) {
        thread.assertCurrent();
        long untilNanos = client.nanos().getAsLong() + time.toNanos();
        for (SemanticMatch match : earlier.matches()) {
            match.instances().forEach(host -> losses.putIfAbsent(host.id(), new Loss(host, match.tag(), untilNanos)));
        }
    }

    /**
     * Applies a new result, and returns the hosts that must not be retained.
     *
     * @param candidates the result before a selector's limit; a host that only the limit excludes is not lost
     * @param isRecovering whether the registry may lack registrations
     */
    Set<InstanceId> update(SemanticAnswer fresh, SemanticAnswer candidates, boolean isRecovering) {
        thread.assertCurrent();
        mayLackFacts = isRecovering;
        if (!losses.isEmpty()) {
            losses.keySet().removeAll(SemanticAnswers.ids(fresh));
            rejected.addAll(SemanticAnswers.ids(candidates));
        }
        rejected.retainAll(losses.keySet());
        ask();
        return Set.copyOf(rejected);
    }

    /** Stops following all hosts, because nobody retains them. */
    void clear() {
        thread.assertCurrent();
        losses.clear();
    }

    private void ask() {
        long nowNanos = client.nanos().getAsLong();
        losses.values().removeIf(loss -> isClosed || nowNanos - loss.untilNanos() >= 0);
        missing.ask(losses.values().stream()
                .map(Loss::instance)
                .filter(host -> !rejected.contains(host.id()))
                .toList());
    }

    private void judge(MissingHosts.Report report) {
        report.withdrawn().forEach(this::reject);
        NamespaceTags tags = data.tagsOf(report.namespace());
        List<ListedInstance> unmatched = report.records().available().values().stream()
                .filter(host -> isRejected(host, tags))
                .toList();
        if (!unmatched.isEmpty()) {
            var _ = tags.refreshOntologies()
                    .thenRunAsync(
                            () -> unmatched.stream()
                                    .filter(host -> isRejected(host, tags))
                                    .forEach(host -> reject(host.instance().id())),
                            thread);
        }
        ask();
    }

    private void reject(InstanceId id) {
        if (losses.containsKey(id) && rejected.add(id)) {
            listener.run();
        }
    }

    private boolean isRejected(ListedInstance host, NamespaceTags tags) {
        Loss loss = losses.get(host.instance().id());
        if (loss == null || !loss.instance().namespace().equals(host.instance().namespace())) {
            return false;
        }
        if (!tags.usesLatestOntologies() || tags.hasUnreadFacts(host)) {
            return false;
        }
        if (mayLackFacts && Matches.entriesOf(host).anyMatch(loss.tag()::equals)) {
            return false; // the tag may match again once other hosts have registered their facts about it
        }
        Optional<Providers> providers = tags.selectors()
                .of(query)
                .map(SelectorEvaluator.Result::current)
                .orElse(Optional.of(Providers.NONE));
        return providers.isPresent()
                && tags.index()
                        .filter(index -> Matches.matching(List.of(host), query, providers.get(), index.closure())
                                .isEmpty())
                        .isPresent();
    }

    /** Thread-safe. */
    void close() {
        isClosed = true;
    }
}
