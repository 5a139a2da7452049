// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticMatch;
import io.tagbahn.client.internal.transport.CoalescingTask;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.Namespace;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.Providers;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Follows the hosts that a query of a copy has lost, but that its result or its callers still retain. Hosts are retained in case
 * the registry has merely lost them, so this class reads their records and rejects those that are registered and do not match.
 * That includes a host that stops and returns with other facts. Confined to the copy's thread.
 */
final class RetainedHosts {

    private static final Duration RECHECK = Duration.ofMillis(250);

    /** @param tag the best tag under which the host was selected */
    private record Loss(Instance instance, String tag, long untilNanos) {}

    private final ClientContext client;
    private final HostQuery query;
    private final RegistryCopy data;
    private final OwnerThread thread;
    private final Runnable listener;
    private final CoalescingTask checkTask;
    private final Map<InstanceId, Loss> losses = new HashMap<>();
    private final Set<InstanceId> rejected = new HashSet<>();

    /** Whether records are being read, or the pause after that is running. */
    private volatile boolean isChecking;

    private boolean mayLackFacts;

    /** @param listener called after a host has been rejected */
    RetainedHosts(ClientContext client, HostQuery query, RegistryCopy data, OwnerThread thread, Runnable listener) {
        this.client = client;
        this.query = query;
        this.data = data;
        this.thread = thread;
        this.listener = listener;
        this.checkTask = new CoalescingTask(thread, client.timer(), this::check);
    }

    /** Follows the hosts of an earlier result for this long, except those that the next {@link #update} finds selected. */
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
            losses.keySet().removeAll(HostRecords.idsOf(fresh));
            rejected.addAll(HostRecords.idsOf(candidates));
            checkTask.request();
        }
        rejected.retainAll(losses.keySet());
        return Set.copyOf(rejected);
    }

    /** Stops following all hosts, because nobody retains them. */
    void clear() {
        thread.assertCurrent();
        losses.clear();
    }

    private void check() {
        long nowNanos = client.nanos().getAsLong();
        losses.values().removeIf(loss -> nowNanos - loss.untilNanos() >= 0);
        if (isChecking || rejected.containsAll(losses.keySet())) {
            return;
        }
        isChecking = true;
        Map<Namespace, List<InstanceId>> undecided = losses.values().stream()
                .map(Loss::instance)
                .filter(host -> !rejected.contains(host.id()))
                .collect(Collectors.groupingBy(
                        Instance::namespace, Collectors.mapping(Instance::id, Collectors.toList())));
        CompletionStage<Void> reads = CompletableFuture.allOf(undecided.entrySet().stream()
                .map(hosts -> read(data.tagsOf(hosts.getKey()), hosts.getValue()))
                .toArray(CompletableFuture<?>[]::new));
        reads.whenComplete((done, error) -> client.polling()
                .afterAbout(error == null ? RECHECK : NamespaceCopy.RETRY_DELAY, () -> {
                    isChecking = false;
                    checkTask.request();
                }));
    }

    private CompletableFuture<Void> read(NamespaceTags tags, List<InstanceId> ids) {
        Set<InstanceId> asked = Set.copyOf(ids);
        return tags.records().read(asked).thenAcceptAsync(records -> judge(records, asked, tags), thread);
    }

    private void judge(HostRecords records, Set<InstanceId> asked, NamespaceTags tags) {
        for (ListedInstance host : records.available()) {
            if (asked.contains(host.instance().id())
                    && isRejected(host, tags)
                    && rejected.add(host.instance().id())) {
                listener.run();
            }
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
        if (mayLackFacts && HostRecords.entriesOf(host).anyMatch(loss.tag()::equals)) {
            return false; // the tag may match again once other hosts have registered their facts about it
        }
        HostRecords record = new HostRecords(List.of(host), Set.of());
        Optional<Providers> providers =
                tags.selectors().of(query).map(SelectorRuns.Result::current).orElse(Optional.of(Providers.NONE));
        return providers.isPresent()
                && tags.index()
                        .filter(index -> record.answer(query, providers.get(), index.closure())
                                .matches()
                                .isEmpty())
                        .isPresent();
    }

    /** Thread-safe. */
    void close() {
        checkTask.end();
    }
}
